using Microsoft.Extensions.Logging;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Snapshots;
using Walrus.Storage;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Finds the newest snapshot that is whole and fits the journal. One that does not is passed over with a warning: the one before
/// it, or the journal from its beginning, gives the same state. So is one that skips a change of epoch for which this process lacks the
/// hand-over, nor what it takes to gather it.
/// </summary>
internal sealed partial class SnapshotLoader(
    ILedgerSnapshots store, ILedgerJournal journal, LedgerFounding founding, ICheckpointStore? checkpoints, ILogger logger)
{
    /// <summary>The ledger to resume from, or null when no snapshot helps.</summary>
    /// <exception cref="WrongNetworkException">The journal belongs to another network.</exception>
    public async Task<RestoredLedger?> FindAsync(CancellationToken cancellationToken)
    {
        if (await LedgerFounding.FindAsync(journal, cancellationToken) is not { } found)
            return null;
        founding.RequireSame(found);
        foreach (long position in await store.ListAsync(cancellationToken))
        {
            try
            {
                return await LoadAsync(position, cancellationToken);
            }
            catch (Exception bad) when (bad is ProtocolException or StorageException or IOException)
            {
                Log.PassedOver(logger, position, bad.Message);
            }
        }

        return null;
    }

    private async Task<RestoredLedger> LoadAsync(long position, CancellationToken cancellationToken)
    {
        // Reading back a state is computation from beginning to end; it may as well wait for the disk.
        LedgerMachine machine = LedgerMachine.Restore(
            founding.Genesis, founding.Certificates, store.ReadAsync(position, cancellationToken).ToBlockingEnumerable(cancellationToken),
            out SnapshotHeader header);
        if (header.JournalPosition != (ulong)position)
            throw new InvalidSnapshotException($"it covers {header.JournalPosition} entries, and not {position} as its name says");
        RequireHandovers(machine, header);
        if (await journal.FindAsync(position - 1, cancellationToken) is not { } record)
            throw new InvalidSnapshotException($"it covers {position} entries, and the journal has fewer");
        return BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is JournalEntry.Appended last && last.Block.Header == header.Head
            ? new RestoredLedger(machine, header)
            : throw new InvalidSnapshotException($"the journal does not have its head block at entry {position - 1}");
    }

    private void RequireHandovers(LedgerMachine machine, SnapshotHeader header)
    {
        if (checkpoints is null)
            return;
        HashSet<Epoch> known = [.. checkpoints.ListHandovers(), .. header.OpenTurns.Select(static turn => turn.Header.Epoch)];
        for (Epoch epoch = new(1); epoch < machine.Epoch; epoch = epoch.Plus(1))
        {
            if (!known.Contains(epoch))
                throw new InvalidSnapshotException($"the hand-over out of epoch {epoch} was not kept, and it lacks the data to rebuild it");
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            1, LogLevel.Warning,
            "The ledger's snapshot of {Position} entries is skipped, and its blocks are replayed instead: {What}")]
        public static partial void PassedOver(ILogger logger, long position, string what);
    }
}

/// <summary>The ledger as a snapshot has it.</summary>
/// <param name="Machine">The state.</param>
/// <param name="Header">What the snapshot is of.</param>
internal sealed record RestoredLedger(LedgerMachine Machine, SnapshotHeader Header);
