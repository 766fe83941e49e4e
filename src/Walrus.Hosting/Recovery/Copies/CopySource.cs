using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Stores;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>The original data that a process writes into its recovery copies.</summary>
internal sealed class CopySource(
    string data, ILedgerJournal journal, LedgerFounding founding, ICheckpointStore checkpoints, RecoveryLimits limits, TimeProvider time)
{
    public ILedgerJournal Journal => journal;

    /// <summary>The folder of the journal, or null if it is not local.</summary>
    public string? JournalFolder { get; init; }

    /// <summary>The settings of the copies' journals, whose segments must be as small as the original's.</summary>
    public LocalJournalOptions JournalOptions { get; init; } = new();

    public ICheckpointStore Checkpoints => checkpoints;

    public SnapshotFolders Snapshots { get; } = new(data);

    public DiscardedCopies Discarded { get; } = new(data);

    /// <summary>A cluster's genesis and imported keys, encrypted with the cluster's secret.</summary>
    public byte[]? Founding { get; init; }

    public string? Mode { get; } = ServerMode.Find(new DataFolder(data));

    public bool NoKeysOnDisks { get; init; }

    public RecoveryLimits Limits => limits;

    public TimeProvider Time => time;

    /// <summary>
    /// Verifies the journal's beginning from the genesis, and returns its first record. A copy drops its own blocks for that beginning,
    /// which anybody who can write to a cluster's database could have replaced.
    /// </summary>
    /// <exception cref="Core.ProtocolException">The beginning is not what the committees have signed.</exception>
    public async Task<JournalRecord> VerifyBeginningAsync(long first, CancellationToken cancellationToken)
    {
        JournalRecord record = await journal.FindAsync(first, cancellationToken)
            ?? throw new IOException($"The ledger's journal no longer has record {first}.");
        var beginning = await JournalBeginning.ReadAsync(record, journal.ReadBeginningAsync(first, cancellationToken), cancellationToken);

        // The frames are checked as they are read.
        await Task.Run(() => beginning.ReadVerified(founding, cancellationToken).Last(), cancellationToken);
        return record;
    }
}
