namespace Walrus.Runtime.Replication.History;

/// <summary>Controls when a process with an in-memory ledger takes snapshots. It also takes one at shutdown.</summary>
internal sealed record LedgerSnapshotOptions
{
    /// <summary>The number of blocks between snapshots.</summary>
    public long Blocks { get; init; } = 10_000;

    /// <summary>
    /// The number of journal bytes between snapshots. The size of the last snapshot is used if it is larger, so that writing snapshots
    /// never costs more than writing the journal.
    /// </summary>
    public long JournalBytes { get; init; } = 64 << 20;

    /// <summary>
    /// How long a process waits for its final snapshot at shutdown. Without that snapshot, the next startup replays more blocks.
    /// </summary>
    public TimeSpan StopWait { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How often a process whose ledger is on disk checks that the epoch has a snapshot.</summary>
    internal long BlocksBetweenChecks { get; init; } = 1000;
}
