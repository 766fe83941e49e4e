namespace Walrus.Storage.Postgres.Journals;

/// <summary>Settings of a <see cref="PostgresLedgerJournal"/>.</summary>
internal sealed record PostgresJournalOptions
{
    /// <summary>
    /// The schema of the journal's tables, so that one database can hold several journals. It may contain only letters, digits and
    /// underscores.
    /// </summary>
    public string Schema { get; init; } = "walrus_ledger";

    /// <summary>How often a reader that is not the writer polls, in case it missed a notification.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a writer whose connection broke waits for the database to release its old lock.</summary>
    public TimeSpan LockPatience { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long the writer may be unresponsive before another process can replace it. The writer is then considered frozen or unreachable,
    /// even if its connection is still open. The writer sends three keepalives in this period.
    /// </summary>
    public TimeSpan SilenceLimit { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long a write may take before a second session checks whether the database is still working on it.</summary>
    public TimeSpan AnswerPatience { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a pruning waits for that of another process.</summary>
    public TimeSpan PruningPatience { get; init; } = TimeSpan.FromHours(1);

    /// <summary>The source and receiver of the remarks in notifications, or null if there are none.</summary>
    public IAppendRemarks? Remarks { get; init; }

    /// <summary>The clock for all of these intervals.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
