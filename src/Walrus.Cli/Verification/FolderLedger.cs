using System.Runtime.CompilerServices;
using Walrus.Cli.Output;
using Walrus.Client.Auditing;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Snapshots;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;

namespace Walrus.Cli.Verification;

/// <summary>Verifies a ledger in a server's data folder. It takes no lock and changes nothing, so the server may be running.</summary>
/// <remarks>
/// The command reads the journal itself, because a check by the server proves nothing to a user who distrusts it. It uses the server's
/// reader, so that the format is defined only once.
/// </remarks>
internal static class FolderLedger
{
    private const string JournalFolder = "ledger";
    private const string CheckpointFolder = "checkpoints";

    public static async Task<LedgerAuditReport> VerifyAsync(
        string folder, Genesis? expected, CommandConsole console, CancellationToken cancellationToken)
    {
        string journalFolder = Path.Combine(folder, JournalFolder) is var inner && Directory.Exists(inner) ? inner : folder;
        if (!Directory.Exists(journalFolder) || !Directory.EnumerateFiles(journalFolder, "*.journal").Any())
            throw new CommandFailedException(
                $"There is no ledger in '{folder}'.", "Expected the data folder of a server, or the URL of a gateway.");
        string checkpointFolder = Path.Combine(Path.GetDirectoryName(Path.GetFullPath(journalFolder))!, CheckpointFolder);
        await using ICheckpointStore checkpoints = Directory.Exists(checkpointFolder)
            ? new LocalCheckpointStore(checkpointFolder)
            : new MemoryCheckpointStore();
        // Read the checkpoint before the journal, because a running server keeps appending and signing new blocks.
        byte[]? newest = await checkpoints.FindNewestAsync(cancellationToken);
        await using ILedgerJournal journal = new LocalLedgerJournal(journalFolder);
        if (await journal.FindAsync(0, cancellationToken) is not { } first
            || BcsFormat.FromBytes<JournalEntry>(first.Bytes.Span) is not JournalEntry.Founding founding)
            throw new CommandFailedException(
                $"The journal in '{journalFolder}' does not begin with a genesis.",
                "The folder holds another kind of journal, or the journal is damaged.");
        GenesisChoice.Require(founding.Genesis, expected);
        using AuditStore store = new(console);
        long kept = await journal.GetFirstAsync(cancellationToken);
        (LedgerAudit audit, long next) = kept == ILedgerJournal.Whole
            ? (store.Begin(founding.Genesis), kept)
            : (await BeginAtSnapshotAsync(store, founding.Genesis, journal, kept, cancellationToken), kept + 1);
        if (newest is not null)
            audit.Expect(BcsFormat.FromBytes<Checkpoint>(newest));
        using ProgressLine? progress =
            ProgressLine.StartCount(console, AuditRun.Label, await journal.GetHeadAsync(cancellationToken), "record");
        return await new AuditRun(audit, FindHandoverAsync).FinishAsync(ReadBlocksAsync(journal, next, progress, cancellationToken));

        async Task<CommitteeHandover?> FindHandoverAsync(EpochTurn turn) =>
            await checkpoints.FindHandoverAsync(turn.Header.Epoch, cancellationToken) is { } bytes
                ? BcsFormat.FromBytes<CommitteeHandover>(bytes)
                : null;
    }

    private static async Task<LedgerAudit> BeginAtSnapshotAsync(
        AuditStore store, Genesis genesis, ILedgerJournal journal, long first, CancellationToken cancellationToken)
    {
        JournalRecord record = (await journal.FindAsync(first, cancellationToken))!.Value;
        if (BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is not JournalEntry.Appended { Block: var block })
            throw new InvalidSnapshotException($"record {first} of the journal is not its block");
        IAsyncEnumerable<ReadOnlyMemory<byte>> frames = journal.ReadBeginningAsync(first, cancellationToken);
        ReadOnlyMemory<byte> certificate = await frames.Part(BeginningPart.Certificate).FirstOrDefaultAsync(cancellationToken);
        List<CommitteeHandover> handovers = await frames.Part(BeginningPart.Handovers)
            .Select(static frame => BcsFormat.FromBytes<CommitteeHandover>(frame.Span))
            .ToListAsync(cancellationToken);
        SignedSnapshot signed = new(block, BcsFormat.FromBytes<Certificate>(certificate.Span), handovers);
        return store.Begin(genesis, signed, frames.Part(BeginningPart.Snapshot).ToBlockingEnumerable(cancellationToken));
    }

    private static async IAsyncEnumerable<Block> ReadBlocksAsync(
        ILedgerJournal journal, long from, ProgressLine? progress, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        bool isFirst = from == ILedgerJournal.Whole;
        await foreach (JournalRecord record in journal.ReadAsync(from, cancellationToken))
        {
            if (BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is JournalEntry.Appended { Block: var block })
            {
                if (isFirst && block.Header.Height > 1)
                {
                    throw new CommandFailedException(
                        $"Cannot verify this journal: it starts at block {block.Header.Height}, as after a join from a snapshot.",
                        "Pass the URL of a gateway, or the data folder of a process that has not joined that way.");
                }

                isFirst = false;
                yield return block;
            }

            progress?.Report(record.Position);
        }
    }
}
