using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Development;
using Walrus.Ledger.Committees;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Healing;
using Walrus.Node.Shards;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Scenario.Tests.Node.Support;
using Walrus.Storage.Slivers;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Healing;

/// <summary>Tests that a node reports its shards as complete only when a power failure can no longer take their slivers.</summary>
public sealed class UnsyncedSliverTests : IAsyncDisposable
{
    private static readonly WalrusNetworkOptions FourNodes =
        new() { Nodes = 4, Shards = 20, CreateStore = static () => new WatchedStore(new MemorySliverStore()) };

    private readonly TaskCompletionSource _syncBegan = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _syncEnds = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private WalrusNetwork? _network;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private WalrusNetwork Network => _network!;

    private WalrusTestNode Node => Network.Nodes[^1];

    private LocalNode Local => Node.Services.GetRequiredService<LocalNodes>().Get(Node.Name);

    private NodeHealer Healer => NodeMonitor.HealerOf(Node);

    private WatchedStore Disk => (WatchedStore)Node.Store;

    private ShardIndex[] Shards => [.. Healer.Repair.Cursor.Shards];

    public ValueTask DisposeAsync()
    {
        _syncEnds.TrySetResult();
        return _network?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_node_that_missed_a_blob_has_a_backlog_until_it_has_synced_it()
    {
        await StartAsync(FourNodes);
        await Node.StopAsync();
        BlobId blob = await StoreAsync();
        Healer.Repair.RecordAbsence();
        HoldSyncOf(blob);

        await Node.StartAsync();

        await AssertUntilSyncedAsync(() => Healer.Backlog > 0);
    }

    [Fact]
    public async Task A_wiped_node_is_in_recovery_until_it_has_synced_its_last_blob()
    {
        await StartAsync(FourNodes);
        BlobId blob = await StoreAsync();
        await NodeMonitor.EventuallyAllHoldAsync(Network, blob);
        await Until("the node has seen the blob", () => Healer.Repair.Cursor.Followed > 0 && Healer.Backlog == 0);
        Guid wiped = Disk.StoreId;
        HoldSyncOf(blob, when: () => Disk.StoreId != wiped);

        await Node.InjectAsync(new NodeFault(NodeFaultKind.Wipe));

        await AssertUntilSyncedAsync(() => !Healer.Repair.IsComplete && Healer.Backlog > 0);
    }

    [Fact]
    public async Task New_shards_are_in_transfer_until_they_are_synced()
    {
        await StartAsync(FourNodes with { Newcomers = 1 });
        HoldSyncOf(await StoreAsync());

        await Node.RegisterAsync(new NodeVotes(100, 2000, 0, 1UL << 36));
        await Network.Holder.StakeAsync(Node, 400_000_000_000_000_000);
        Task advancing = Network.Clock.AdvanceEpochsAsync(1, Test);

        await AssertUntilSyncedAsync(() => Shards.All(shard => Local.ReportOf(shard).Status == ShardStatus.InTransfer));
        await advancing;
    }

    [Fact]
    public async Task A_damaged_shard_stays_in_recovery_while_its_sync_fails()
    {
        await StartAsync(FourNodes);
        BlobId blob = await StoreAsync();
        await NodeMonitor.EventuallyAllHoldAsync(Network, blob);
        int failures = 0;
        Disk.BeforeFlush = () => Task.FromException(new IOException($"Sync {Interlocked.Increment(ref failures)} fails."));
        await Disk.DeleteSliverAsync(new SliverKey(blob, Shards[0], Axis.Primary), Test);

        Healer.Recheck(Shards[0], blob);

        await Until("the sliver is back", () => Disk.HoldsPair(blob, Shards[0]));
        int before = Volatile.Read(ref failures);
        await Until("the healer has tried again", () => Volatile.Read(ref failures) > before + 1);
        Assert.Equal(ShardStatus.InRecovery, Local.ReportOf(Shards[0]).Status);
        Disk.BeforeFlush = static () => Task.CompletedTask;
        await Until("the shard is ready", () => Local.ReportOf(Shards[0]).Status == ShardStatus.Ready);
    }

    [Fact]
    public async Task A_blob_that_was_certified_before_a_slow_disk_synced_it_is_in_the_backlog()
    {
        await using RestingNetwork resting = await RestingNetwork.StartAsync(new() { Nodes = 1, Shards = 4 });
        await resting.SettleAsync();
        NodeHealer healer = resting.Get<NodeHealers>().For(resting.Node);
        resting.OnCall = WaitIfSync;
        try
        {
            BlobId blob = (await resting.FillAsync(1, epochs: 5, syncs: false))[0].Blob;
            ulong position = resting.Network.Ledger.Read(machine => machine.FindBlob(blob)!.CertifiedPosition!.Value);
            await Until("the node has seen the blob", () => healer.Repair.Cursor.Followed > position);
            Assert.Equal(1, healer.Backlog);
        }
        finally
        {
            _syncEnds.SetResult();
        }

        await Until("the blob is synced", () => healer.Backlog == 0);
    }

    private async Task StartAsync(WalrusNetworkOptions options)
    {
        _network = await WalrusNetwork.StartAsync(options);
        await NodeMonitor.EventuallyAllAttestAsync(_network);
    }

    private async Task<BlobId> StoreAsync() => (await Network.Client.StoreAsync(Content.Of(1, 100), epochs: 20)).BlobId;

    /// <summary>Makes the syncs wait once the node has written all its slivers of the blob.</summary>
    private void HoldSyncOf(BlobId blob, Func<bool>? when = null) => Disk.BeforeFlush = () =>
    {
        if (when?.Invoke() == false || Shards is [] || !Shards.All(shard => Disk.HoldsPair(blob, shard)))
            return Task.CompletedTask;
        _syncBegan.TrySetResult();
        return _syncEnds.Task;
    };

    private void WaitIfSync(DeviceOperation call)
    {
        if (call.Kind == DeviceOperationKind.Sync)
            _syncEnds.Task.GetAwaiter().GetResult();
    }

    private async Task AssertUntilSyncedAsync(Func<bool> isIncomplete)
    {
        await Until("the node syncs the blob", () => _syncBegan.Task.IsCompleted);
        Assert.True(isIncomplete());
        _syncEnds.SetResult();
        await Until("the node is complete", () => Healer is { Backlog: 0, Repair.IsComplete: true });
    }
}
