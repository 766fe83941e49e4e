using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Development;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Queries;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Node.Challenges;
using Walrus.Node.Healing;
using Walrus.Node.Lifecycle;
using Walrus.Node.Shards;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Healing;

public sealed class NodeRepairTests : IAsyncDisposable
{
    private static readonly WalrusNetworkOptions FourNodes = new() { Nodes = 4, Shards = 12, CreateStore = GatedStore.CreateStore };

    private readonly TaskCompletionSource _open = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private WalrusNetwork _network = null!;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private WalrusTestNode Node => _network.Nodes[^1];

    private LocalNode Local => Node.Services.GetRequiredService<LocalNodes>().Get(Node.Name);

    private NodeHealer Healer => Node.Services.GetRequiredService<NodeHealers>().For(Local);

    private GatedStore Disk => (GatedStore)Node.Store;

    private StorageNode Record => _network.Ledger.Read(machine => machine.Nodes().Single(node => node.Name == Node.Name));

    public ValueTask DisposeAsync()
    {
        _open.TrySetResult();
        return _network.DisposeAsync();
    }

    [Theory]
    [InlineData(RepairPass.Window / 10 + 1)]
    [InlineData(RepairPass.Window + 10)]
    public async Task Health_probe_cost_and_repair_state_do_not_grow_with_the_blob_count(int count)
    {
        await StartAsync(FourNodes, count);
        await WipeAsync(_ => _open.Task);
        int started = Math.Min(count, RepairPass.Window);
        await Until("the repair waits for the disk", () => Disk.Count(nameof(ISliverStore.PutMetadataAsync)) >= started);

        // The node's audit may run concurrently with one of the probes.
        List<int> lookups = [];
        while (lookups.Count < 3)
        {
            int before = Disk.Calls.Count;
            NodeHealth health = await NodeMonitor.Client(_network, Node.Index).GetHealthAsync(detailed: true, Test);
            lookups.Add(Disk.Calls.Count - before);
            Assert.Equal(((ulong)count, 3), (health.EventProgress.Pending, health.ShardSummary.InRecovery));
        }

        Assert.Equal(0, lookups.Min());
        Assert.Equal(started, Disk.Count(nameof(ISliverStore.PutMetadataAsync)));
        Assert.Empty(Healer.ListQueued());
        Assert.InRange(Healer.Save()!.Length, 1, 100);
        _open.SetResult();
        await Until("the node has healed", () => Healer.Backlog == 0);
        Assert.Equal(count * 2 * 3, Node.Store.GetStatistics().Slivers);
    }

    [Fact]
    public async Task A_repair_shows_its_progress_and_resumes_at_its_cursor()
    {
        BlobId[] blobs = await StartAsync(FourNodes, 10);
        await WipeAsync(blob => blobs.Take(6).Contains(blob) ? Task.CompletedTask : _open.Task);
        await Until("six blobs are done", () => Healer.Backlog == 4 && Disk.Count(nameof(ISliverStore.PutMetadataAsync)) == 10);
        Assert.Matches(@"^60% done, 4 blobs to go; about \d+ seconds? left\.$", Assert.Single(await ReadOutlookAsync()).State);

        NodeHealer healer = ActivatorUtilities.CreateInstance<NodeHealer>(Node.Services, Local);
        NodeRepair resumed = healer.Repair;
        resumed.Resume(Healer.Save());
        Assert.False(resumed.IsComplete);
        Disk.Gate = static _ => Task.CompletedTask;
        Disk.Calls.Clear();
        await healer.FollowAsync();

        await Until("the repair is complete", () => resumed.IsComplete);
        Assert.Equal(blobs[6..].ToHashSet(), Disk.Calls.Select(static call => call.Blob).ToHashSet());
    }

    [Fact]
    public async Task A_failing_blob_delays_the_attestation_but_not_other_blobs()
    {
        BlobId[] blobs = await StartAsync(FourNodes, 5);
        await WipeAsync(blob => blob == blobs[1] ? Task.FromException(new IOException("Not now.")) : Task.CompletedTask);
        await Until("the others are healed", () => Healer.Backlog == 1 && Node.Store.GetStatistics().Slivers == 4 * 2 * 3);
        await _network.Clock.AdvanceEpochsAsync(1, Test);
        await Until("the node is in the next epoch", () => Healer.Repair.Cursor.Epoch.Value == 2);
        Assert.False(Healer.Repair.IsComplete);
        Assert.Equal(new Epoch(1), Record.LastSyncDone);

        Disk.Gate = static _ => Task.CompletedTask;

        await Until("the node has attested", () => Record.LastSyncDone.Value == 2);
        await NodeMonitor.AssertServesAsync(_network, Node.Index, blobs[1]);
    }

    [Fact]
    public async Task After_a_restore_a_lost_blob_is_reported_and_does_not_block_attestation()
    {
        BlobId[] blobs = await StartAsync(FourNodes, 3);
        foreach (WalrusTestNode node in _network.Nodes)
            await node.Store.DeleteBlobAsync(blobs[1], Test);
        Healer.Repair.Restored = new Epoch(1);
        await WipeAsync(static _ => Task.CompletedTask);

        await _network.Clock.AdvanceEpochsAsync(1, Test);

        await Until("the node has attested", () => Record.LastSyncDone.Value == 2);
        await NodeMonitor.AssertServesAsync(_network, Node.Index, blobs[2]);
        string expected = $"The restored ledger lists 1 blob that too many nodes lack, such as {blobs[1]}.";
        await Until("the outlook names it", async () => (await ReadOutlookAsync()).Any(entry => entry.State == expected));
    }

    [Fact]
    public async Task After_a_restore_the_nodes_of_a_process_report_their_lost_blobs_once()
    {
        BlobId[] blobs = await StartAsync(FourNodes, 3);
        foreach (WalrusTestNode node in _network.Nodes)
        {
            await node.Store.DeleteBlobAsync(blobs[0], Test);
            await node.Store.DeleteBlobAsync(blobs[2], Test);
        }

        IReadOnlyList<LocalNode> nodes = Node.Services.GetRequiredService<LocalNodes>().All;
        foreach (NodeHealer healer in nodes.Select(Node.Services.GetRequiredService<NodeHealers>().For))
        {
            healer.Repair.Restored = new Epoch(1);
            healer.Repair.Recheck();
            await healer.FollowAsync();
        }

        await Until("one entry names the loss", async () =>
            await ReadOutlookAsync() is [{ Title: "The repair of node-0 and 3 other nodes", IsAtRisk: true }]);
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(2, false)]
    public async Task A_blob_counts_as_lost_only_after_a_restore_and_if_a_quorum_lacks_it(int running, bool isLost)
    {
        BlobId blob = (await StartAsync(FourNodes, 1))[0];
        foreach (WalrusTestNode node in _network.Nodes.SkipLast(running))
            await node.StopAsync();
        foreach (WalrusTestNode node in _network.Nodes.TakeLast(running))
            await node.Store.DeleteBlobAsync(blob, Test);
        BlobRebuilder rebuilder = Node.Services.GetRequiredService<BlobRebuilder>();

        Exception failure = await Assert.ThrowsAsync<BlobUnavailableException>(() => rebuilder.RebuildAsync(Local, blob, Test));

        Assert.Equal(isLost, rebuilder.ShowsLoss(failure, restored: new Epoch(1)));
        Assert.False(rebuilder.ShowsLoss(failure, restored: default));
    }

    [Fact]
    public async Task A_rehearsal_heals_the_missing_blobs_that_it_finds()
    {
        BlobId blob = (await StartAsync(FourNodes, 1))[0];
        await Node.Store.DeleteBlobAsync(blob, Test);

        await Node.Services.GetRequiredService<ChallengeMembers>().For(Local).Answers.RehearseAsync(Test);

        await NodeMonitor.EventuallyHoldsAsync(_network, Node.Index, blob);
    }

    [Fact]
    public async Task Damaged_blobs_are_saved_with_the_cursor_and_healed_even_if_the_queue_is_full()
    {
        BlobId[] blobs = await StartAsync(FourNodes, 2);
        await Node.StopAsync();
        await Node.Store.DeleteBlobAsync(blobs[0], Test);
        await Node.Store.DeleteBlobAsync(blobs[1], Test);
        Healer.Add(blobs[0]);
        for (int i = 0; i < 2 * NodeHealer.Capacity; i++)
            Healer.Add(new BlobId(System.Security.Cryptography.SHA256.HashData(BitConverter.GetBytes(i))));

        Assert.False(Healer.TryQueue(blobs[1]));
        Assert.Equal(NodeHealer.Capacity + 1, Healer.Backlog);
        IEnumerable<BlobId> saved =
            from range in RepairCursor.FromBytes(Healer.Save())!.Later
            from blob in _network.Ledger.ListCertified(range.From, range.Until)
            select blob.BlobId;
        Assert.Equal(blobs.ToHashSet(), saved.ToHashSet());

        await Node.StartAsync();
        await NodeMonitor.EventuallyHoldsAsync(_network, Node.Index, blobs[1]);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(3, false)]
    public async Task A_node_without_a_repair_cursor_attests_unless_it_lacks_most_blobs(int erased, bool attests)
    {
        BlobId[] blobs = await StartAsync(FourNodes, 3);
        await Node.StopAsync();
        foreach (BlobId blob in blobs[..erased])
            await Node.Store.DeleteBlobAsync(blob, Test);

        NodeRepair repair = EnterWithoutCursor();

        Assert.Equal((attests, 3L), (repair.IsComplete, repair.Cursor.Left));
    }

    [Fact]
    public Task A_ten_epoch_transfer_keeps_the_shard_assignment_and_the_old_copies() => TransferForTenEpochsAsync(isOpen: false);

    [Fact]
    [Suite(Suite.Epochs)]
    public Task A_node_is_not_marked_absent_during_a_transfer_that_lasts_ten_epochs() => TransferForTenEpochsAsync(isOpen: true);

    [Fact]
    public async Task The_status_lists_a_former_member_until_its_shards_have_been_transferred()
    {
        await StartAsync(FourNodes with { Newcomers = 2, Shards = 20 }, 1);
        WalrusTestNode leaving = _network.Nodes[4];
        ObjectId stake = await JoinAsync(leaving);
        await Until("it has attested", () => _network.Ledger.Read(machine => machine.Nodes().All(node => node.LastSyncDone.Value == 2)));
        await _network.Holder.RequestWithdrawalAsync(stake);
        Disk.Gate = _ => _open.Task;
        await JoinAsync(Node);
        await _network.Clock.AdvanceEpochsAsync(2, Test);
        Assert.Equal(0, leaving.Weight);
        Assert.True(await IsListedAsync());

        _open.SetResult();

        await Until("the status no longer lists it", async () => !await IsListedAsync());

        async Task<bool> IsListedAsync() => (await _network.Gateway.GetStringAsync(new Uri("/v1/network/status", UriKind.Relative), Test))
            .Contains($"{leaving.Id}", StringComparison.Ordinal);
    }

    private async Task<ObjectId> JoinAsync(WalrusTestNode node)
    {
        await node.RegisterAsync(new NodeVotes(100, 2000, 0, 1UL << 36));
        ObjectId stake = await _network.Holder.StakeAsync(node, 400_000_000_000_000_000);
        await _network.Clock.AdvanceEpochsAsync(1, Test);
        return stake;
    }

    private async Task TransferForTenEpochsAsync(bool isOpen)
    {
        BlobId[] blobs = await StartAsync(FourNodes with { Newcomers = 1, Shards = 20, OpenNetwork = isOpen }, 3);
        Disk.Gate = _ => _open.Task;
        await JoinAsync(Node);
        ShardIndex[] gained = [.. NodeMonitor.Member(_network, Node.Index).Shards];
        Assert.InRange(gained.Length, 2, 6);

        for (int epoch = 0; epoch < 10; epoch++)
        {
            await _network.Clock.AdvanceEpochsAsync(1, Test);
            Assert.Equal(gained, NodeMonitor.Member(_network, Node.Index).Shards);
            Assert.Equal(gained.Length, CountOldCopies());
        }

        Assert.Equal((new Epoch(0), new Epoch(11)), (Record.LastSyncDone, Record.Repair?.Last));
        IReadOnlyList<OutlookEntry> outlook = await ReadOutlookAsync();
        Assert.Contains(outlook, static entry => entry.State.Contains("It is declared", StringComparison.Ordinal));
        Assert.Contains(outlook, static entry => entry.Kind == OutlookKind.Handover);
        Assert.Equal(gained, EnterWithoutCursor().Cursor.Incoming.ToArray());

        _open.SetResult();
        await Until("the node has attested", () => Record.LastSyncDone.Value == 12);
        Assert.True(Node.Services.GetRequiredService<RecoveryTally>().TransferSlivers >= 2 * gained.Length * blobs.Length);
        Assert.Equal(0, Disk.Count(nameof(ISliverStore.PutSliverAsync)));
        await _network.Clock.AdvanceEpochsAsync(2, Test);
        await Until("the old copies are gone", () => CountOldCopies() == 0);
        Assert.Equal((gained.Length, new Epoch(11)), (Node.Weight, Record.Repair?.Last));

        int CountOldCopies() => _network.Nodes.SkipLast(1).Sum(node => gained.Count(shard => node.Store.HoldsPair(blobs[0], shard)));
    }

    /// <summary>Returns the blobs in the order of their certification.</summary>
    private async Task<BlobId[]> StartAsync(WalrusNetworkOptions options, int count)
    {
        _network = await WalrusNetwork.StartAsync(options);
        await NodeMonitor.EventuallyAllAttestAsync(_network);
        ParallelOptions eight = new() { MaxDegreeOfParallelism = 8, CancellationToken = Test };
        await Parallel.ForAsync(0, count, eight, async (i, _) => await _network.Client.StoreAsync(Content.Of(i, 100), epochs: 20));
        var blobs = _network.Ledger.ListCertified(0, ulong.MaxValue).ToArray();
        foreach (CertifiedBlob blob in blobs)
            await NodeMonitor.EventuallyAllHoldAsync(_network, blob.BlobId);
        await Until("the node has every blob", () => Healer.Repair.Cursor.Followed > blobs[^1].Position && Healer.Backlog == 0);
        return [.. blobs.Select(static blob => blob.BlobId)];
    }

    private NodeRepair EnterWithoutCursor()
    {
        NodeRepair repair = ActivatorUtilities.CreateInstance<NodeHealer>(Node.Services, Local).Repair;
        repair.Enter(_network.Ledger.Read(machine => NodeEpoch.Of(machine, Node.Name, stored: [])), isRecovering: false);
        return repair;
    }

    private Task WipeAsync(Func<BlobId, Task> gate)
    {
        Disk.Gate = gate;
        Disk.Calls.Clear();
        return Node.InjectAsync(new NodeFault(NodeFaultKind.Wipe));
    }

    private ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync() =>
        Node.Services.GetServices<IOutlookSource>().OfType<RepairOutlook>().Single().ReadOutlookAsync(Test);
}
