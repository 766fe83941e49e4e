using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Snapshots;
using Walrus.Ledger.Stores;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Joining;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.Pruning;

/// <summary>The two snapshots that a pruning relies on.</summary>
/// <param name="First">The record of the older snapshot's block, at which the journal would begin.</param>
/// <param name="Certificate">The committee's signatures for the older snapshot.</param>
internal sealed record PruningPlan(JournalRecord First, Block Block, Certificate Certificate, SavedSnapshot Older, SavedSnapshot Newer);

/// <summary>
/// Moves the journal's beginning to the older of the last two epochs' snapshots. Both are first loaded in a trial, as a start would load
/// them, because the blocks from which they could be computed again are about to go.
/// </summary>
internal sealed class BeginningMover(
    ILedgerJournal journal, EpochSnapshots snapshots, ICheckpointStore checkpoints, ILockEvidence evidence, LedgerFounding founding,
    LedgerReplica replica)
{
    /// <summary>Returns null unless there are two snapshots after the journal's first block, of which the older is signed.</summary>
    public async Task<PruningPlan?> PlanAsync(CancellationToken cancellationToken)
    {
        if ((await SavedSnapshot.ListAsync([snapshots.Stores.States], cancellationToken)).ToList() is not [var newer, var older, ..]
            || older.Position - 1 <= await journal.GetFirstAsync(cancellationToken)
            || await snapshots.FindCertificateAsync(older.Position, cancellationToken) is not { } certificate
            || await journal.FindKeptAsync(older.Position - 1, cancellationToken) is not { } first
            || BcsFormat.FromBytes<JournalEntry>(first.Bytes.Span) is not JournalEntry.Appended appended)
            return null;
        return new PruningPlan(first, appended.Block, certificate, older, newer);
    }

    /// <exception cref="Core.ProtocolException">A snapshot or a signature is not this ledger's. Nothing was dropped.</exception>
    /// <exception cref="Storage.StorageException">A snapshot or the journal is damaged. Nothing was dropped.</exception>
    public async Task MoveAsync(PruningPlan plan, CancellationToken cancellationToken)
    {
        SignedSnapshot signed = new(plan.Block, plan.Certificate, await ListHandoversAsync(plan.Block.Header.Epoch, cancellationToken));
        JournalBeginning beginning = new(plan.First, signed, plan.Older.Folder.ReadAsync(plan.Older.Position, cancellationToken));
        await TryLoadingAsync(beginning.ReadVerified(founding, cancellationToken), plan.Older, cancellationToken);
        await TryLoadingAsync(plan.Newer.ReadFrames(cancellationToken), plan.Newer, cancellationToken);

        long first = await journal.GetFirstAsync(cancellationToken);
        IAsyncEnumerable<ReadOnlyMemory<byte>> locks = evidence.CollectAsync(
            journal.ReadBeginningAsync(first, cancellationToken).Part(BeginningPart.Evidence),
            journal.ReadAsync(first, cancellationToken).TakeWhile(record => record.Position < plan.First.Position),
            cancellationToken);
        await journal.BeginAtAsync(plan.First, beginning.WriteAsync(locks, cancellationToken), cancellationToken);
    }

    /// <summary>Lists the hand-overs up to an epoch. One that this process has lost is taken from the present beginning.</summary>
    private async Task<List<CommitteeHandover>> ListHandoversAsync(Epoch last, CancellationToken cancellationToken)
    {
        List<CommitteeHandover> handovers = [];
        JournalBeginning? present = null;
        for (Epoch epoch = new(1); epoch <= last; epoch = epoch.Plus(1))
        {
            if (await checkpoints.FindHandoverAsync(epoch, cancellationToken) is { } bytes)
            {
                handovers.Add(BcsFormat.FromBytes<CommitteeHandover>(bytes));
                continue;
            }

            present ??= await JournalBeginning.FindAsync(journal, cancellationToken);
            handovers.Add(present?.Signed.Handovers.ElementAtOrDefault(handovers.Count)
                ?? throw new InvalidSnapshotException($"this process lacks the hand-over out of epoch {epoch}"));
        }

        return handovers;
    }

    /// <summary>Loads a snapshot into a scratch store, and requires that it ends with the journal's block at its position.</summary>
    private async Task TryLoadingAsync(IEnumerable<ReadOnlyMemory<byte>> frames, SavedSnapshot saved, CancellationToken cancellationToken)
    {
        BlockHeader head = await Task.Run(() => replica.StateFolder?.WithScratchAsync(LoadAsync) ?? LoadAsync(null), cancellationToken);
        if ((await JournalBlocks.LocateAsync(journal, head.Height, cancellationToken)) is not (long position, Block block)
            || position != saved.Position - 1 || block.Header != head)
            throw new InvalidSnapshotException($"the journal does not have its block at entry {saved.Position - 1}");

        Task<BlockHeader> LoadAsync(StoreOptions? store) => Task.FromResult(founding.RestoreMachine(frames, store).Head.Header);
    }
}
