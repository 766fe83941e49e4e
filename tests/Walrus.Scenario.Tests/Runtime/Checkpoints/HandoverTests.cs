using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Checkpoints;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Checkpoints.Sources;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Checkpoints;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Checkpoints;

public sealed class HandoverTests
{
    private const int Turns = 3;
    private static readonly Epoch[] Ended = [.. Enumerable.Range(1, Turns).Select(static epoch => new Epoch((uint)epoch))];

    [Fact]
    public async Task Pending_handovers_are_collected_after_a_restart()
    {
        await using WalrusNetwork network = await StartAsync(seed: 41);
        MemoryLedgerSnapshots snapshots = new();
        MemoryCheckpointStore store = new();
        await using (FollowingProcess first = await FollowingProcess.StartAsync(network, snapshots, store))
            Assert.Equal(Ended, first.Replica.Headers.OpenTurns().Select(static turn => turn.Header.Epoch));
        Assert.Empty(store.ListHandovers());

        await using FollowingProcess second = await FollowingProcess.StartAsync(network, snapshots, store);
        Assert.True(second.Replica.Executed < second.Replica.Position);
        Assert.Equal(Ended, second.Replica.Headers.OpenTurns().Select(static turn => turn.Header.Epoch));
        await second.KeepAsync(network.Services(0).GetRequiredService<ICheckpointSource>());
        await second.SettleAsync();
        await RequireChainAsync(network, store);
    }

    [Fact]
    public async Task Snapshot_is_ignored_if_it_skips_a_missing_handover()
    {
        await using WalrusNetwork network = await StartAsync(seed: 42);
        MemoryLedgerSnapshots snapshots = new();
        await using (FollowingProcess first = await FollowingProcess.StartAsync(network, snapshots, new MemoryCheckpointStore()))
        {
            await first.KeepAsync(network.Services(0).GetRequiredService<ICheckpointSource>());
            await first.SettleAsync();
        }

        // Simulate the loss of the signatures folder.
        await using FollowingProcess second = await FollowingProcess.StartAsync(network, snapshots, new MemoryCheckpointStore());
        Assert.Equal(Ended, second.Replica.Headers.OpenTurns().Select(static turn => turn.Header.Epoch));
        Assert.Equal(second.Replica.Position, second.Replica.Executed);
    }

    [Fact]
    public async Task Restarted_node_signs_an_old_block_only_if_it_has_its_handover()
    {
        await using WalrusNetwork network = await StartAsync(seed: 43);
        MemoryLedgerSnapshots snapshots = new();
        MemoryCheckpointStore store = new();
        EpochTurn turn;
        await using (FollowingProcess first = await FollowingProcess.StartAsync(network, snapshots, store))
        {
            turn = first.Replica.Headers.FindOpenTurn(new Epoch(2))!;
            await first.KeepAsync(network.Services(0).GetRequiredService<ICheckpointSource>());
            await first.SettleAsync();
        }

        await using FollowingProcess second = await FollowingProcess.StartAsync(network, snapshots, store);
        CheckpointSigner signer = new(second.Replica, second.Archive, store, second.Guard, second.Clock);
        LocalNode node = network.Services(0).GetRequiredService<LocalNodes>().All[0];
        byte[] signed = (await signer.SignAsync(node, turn.Header.Height))!;
        Assert.Equal(Checkpoint.MessageOf(turn.Header).ToBytes(), BcsFormat.FromBytes<SignedMessage>(signed).SerializedMessage.ToArray());
        Assert.Null(second.Replica.Headers.Find(turn.Header.Height - 1));
        Assert.Null(await signer.SignAsync(node, turn.Header.Height - 1));
    }

    [Fact]
    public async Task Waiting_times_out_for_an_unsigned_handover_and_returns_immediately_for_a_future_epoch()
    {
        await using WalrusNetwork network = await StartAsync(seed: 45);
        await using FollowingProcess follower =
            await FollowingProcess.StartAsync(network, new MemoryLedgerSnapshots(), new MemoryCheckpointStore());
        CheckpointKeeper keeper = await follower.KeepAsync(new SilentSource());
        Assert.Null(await keeper.WaitForHandoverAsync(new Epoch(1), TimeSpan.FromMilliseconds(100)));
        Assert.Null(await keeper.WaitForHandoverAsync(new Epoch(Turns + 1), Timeout.InfiniteTimeSpan));
        Assert.False(follower.Replica.Headers.WhenSettled(new Epoch(1)).IsCompleted);
    }

    [Fact]
    public async Task A_stored_checkpoint_that_cannot_be_verified_stops_the_process()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 4 });
        await using FollowingProcess follower =
            await FollowingProcess.StartAsync(network, new MemoryLedgerSnapshots(), new MemoryCheckpointStore());
        await follower.Store.PutCheckpointAsync(height: 1, new byte[3]);
        CheckpointKeeper keeper = await follower.KeepAsync(new SilentSource());
        await Assert.ThrowsAnyAsync<Exception>(() => follower.Completion);
        Assert.True(keeper.HasFailed);
    }

    private sealed class SilentSource : ICheckpointSource
    {
        public Task<Checkpoint?> CertifyAsync(ulong height) => Task.FromResult<Checkpoint?>(null);

        public Task<Checkpoint?> LatestAsync() => Task.FromResult<Checkpoint?>(null);

        public Task<CommitteeHandover?> FindHandoverAsync(Epoch epoch) => Task.FromResult<CommitteeHandover?>(null);
    }

    private static async Task<WalrusNetwork> StartAsync(ulong seed)
    {
        WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 4, Seed = seed });
        await network.Clock.AdvanceEpochsAsync(Turns);
        return network;
    }

    private static async Task RequireChainAsync(WalrusNetwork network, MemoryCheckpointStore store)
    {
        CommitteeRoster roster = CommitteeRoster.First(network.LedgerGenesis);
        foreach (Epoch epoch in Ended)
        {
            CommitteeHandover handover = BcsFormat.FromBytes<CommitteeHandover>((await store.FindHandoverAsync(epoch))!);
            handover.Verify(roster, new CertificateVerifier());
            roster = handover.Next;
        }
    }
}
