using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Founding;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Checkpoints;
using Walrus.Support.Ledgers;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Runtime.Checkpoints;

public sealed class CheckpointGuardTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Checkpoint_check_is_retried_after_a_journal_read_failure()
    {
        await using HinderedJournal journal = new();
        LedgerFounding founding = new(SmallNetwork.Found(new KeyRing(folder: null, seed: 8)), new BlsAggregateVerifier());
        await founding.FoundAsync(journal, Cancel);
        using LedgerReplica replica = new(journal, founding, new NetworkClock(TimeProvider.System, DateTimeOffset.UtcNow));
        await replica.StartAsync(Cancel);
        await replica.WaitForPositionAsync(1, Cancel);
        BlockHeader signed = replica.Read(static machine => machine.Head.Header);
        MemoryCheckpointStore store = new();
        Certificate certificate = new(new byte[96], new byte[1], Checkpoint.MessageOf(signed).ToBytes());
        await store.PutCheckpointAsync(signed.Height, BcsFormat.ToBytes(new Checkpoint(signed, certificate)));
        CheckpointGuard guard = new(store, replica, new LedgerArchive(journal, replica));
        journal.BeforeRead = static () => throw new IOException("The database is away.");
        await Assert.ThrowsAsync<IOException>(guard.RequireAsync);
        journal.BeforeRead = static () => Task.CompletedTask;
        await guard.RequireAsync();
        await replica.StopAsync(Cancel);
    }
}
