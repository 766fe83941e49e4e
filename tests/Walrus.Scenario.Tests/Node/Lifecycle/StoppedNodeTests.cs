using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Recovery;
using Walrus.Ledger.Blocks;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Healing;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Lifecycle;

/// <summary>Tests that a stopped node signs nothing, even if it was stopped in the middle of its work.</summary>
public sealed class StoppedNodeTests : IAsyncLifetime
{
    private readonly TaskCompletionSource _diskAnswers = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _waitsForDisk;
    private WalrusNetwork _network = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private WalrusTestNode Node => _network.Nodes[0];

    private LocalNode Local => Node.Services.GetRequiredService<LocalNodes>().Get(Node.Name);

    private WatchedStore Disk => (WatchedStore)Node.Store;

    public async ValueTask InitializeAsync()
    {
        _network = await WalrusNetwork.StartAsync(
            new() { Nodes = 4, Shards = 4, Epoch = TimeSpan.FromHours(1), CreateStore = () => new WatchedStore(new MemorySliverStore()) });
        await FollowedAsync(epoch: 1);
    }

    public ValueTask DisposeAsync()
    {
        _diskAnswers.TrySetResult();
        return _network.DisposeAsync();
    }

    [Fact]
    public async Task A_stopped_node_attests_only_after_it_is_restarted()
    {
        ObjectId id = Node.Id;
        await StopBeforeAttestationAsync();
        _diskAnswers.SetResult();
        await FollowedAsync(epoch: 2);
        Assert.Equal(new Epoch(1), LastAttested());

        await Node.StartAsync();
        await Until("the node has attested", () => LastAttested() == new Epoch(2));

        Epoch LastAttested() => _network.Ledger.Read(machine => machine.FindNode(id)!.LastSyncDone);
    }

    [Fact]
    public async Task A_stopped_node_follows_the_ledger_only_after_it_is_restarted()
    {
        await StopBeforeAttestationAsync();
        WalrusBlob blob = await _network.Walrus.StoreAsync("missed"u8.ToArray(), cancellationToken: Cancel);
        await Node.Services.GetRequiredService<IGrainFactory>().GetGrain<INodeGrain>(Node.Name).WakeAsync();
        _diskAnswers.SetResult();
        await FollowedAsync(epoch: 2);
        Assert.Equal(0, (await Node.ReportAsync()).Backlog);

        await Node.StartAsync();
        await Until("the node has healed the blob", () => Node.Store.ListSlivers(blob.BlobId).Count == 2);
    }

    [Fact]
    public async Task A_stopped_node_does_not_commit_the_answers_that_it_was_computing()
    {
        WalrusBlob blob = await _network.Walrus.StoreAsync("challenged"u8.ToArray(), new() { Epochs = 3 }, Cancel);
        await Until("the node holds the blob", () => Node.Store.ListSlivers(blob.BlobId).Count == 2);
        Disk.Before = _ => WaitForDiskAsync();
        Task passing = _network.Clock.AdvanceAsync(TimeSpan.FromMinutes(59), Cancel);
        await StopAtDiskAsync();
        _diskAnswers.SetResult();
        await passing;
        Assert.Equal(
            _network.Nodes.Skip(1).Select(static node => node.Id).ToHashSet(),
            _network.Ledger.Read(static machine => machine.Challenge.Answered.Keys.ToHashSet()));
    }

    [Fact]
    public async Task A_stopped_node_does_not_report_an_inconsistent_blob()
    {
        await Node.StopAsync();
        await Assert.ThrowsAsync<NodeUnavailableException>(() => Node.Services.GetRequiredService<InconsistencyReporter>()
            .ReportAsync(Local, new BlobId(new byte[32]), new InconsistencyProof(Axis.Primary, new SliverIndex(1), []), Cancel));
    }

    /// <summary>Advances the epoch and stops the node during its second flush, which comes right before its attestation.</summary>
    private async Task StopBeforeAttestationAsync()
    {
        int flushes = 0;
        Disk.BeforeFlush = () => Interlocked.Increment(ref flushes) == 2 ? WaitForDiskAsync() : Task.CompletedTask;
        await _network.Clock.AdvanceEpochsAsync(1, Cancel);
        await StopAtDiskAsync();
    }

    private async Task StopAtDiskAsync()
    {
        await Until("the node waits for its disk", () => _waitsForDisk);
        await Node.StopAsync();
    }

    private Task WaitForDiskAsync()
    {
        _waitsForDisk = true;
        return _diskAnswers.Task;
    }

    /// <summary>Waits until the node has moved its bookmark to this epoch, which is its last step in entering an epoch.</summary>
    private Task FollowedAsync(uint epoch) => Until($"the node has followed the ledger into epoch {epoch}", async () =>
        await Local.Bookmark.ReadAsync(Cancel) is { } place && BcsFormat.FromBytes<BlockHeader>(place.Span).Epoch.Value == epoch);
}
