namespace Walrus.Storage.Journals;

/// <summary>Settings of a <see cref="PostgresLedgerJournal"/>.</summary>
public sealed record PostgresJournalOptions
{
    /// <summary>Schema of the journal's tables; one database can hold several journals. Letters, digits and underscores.</summary>
    public string Schema { get; init; } = "walrus_ledger";

    /// <summary>How long a reader that is not the writer trusts that it would have been told if the journal had grown.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a writer whose connection broke waits for the database to notice and to free its lock.</summary>
    public TimeSpan LockPatience { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long the writer may send nothing before another one may take its place: it is frozen or cut off, although its connection lives.
    /// The writer sends something three times as often.
    /// </summary>
    public TimeSpan SilenceLimit { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long a write may take before the database is asked, by another session, whether it still works on it.</summary>
    public TimeSpan AnswerPatience { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Clock of all these.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
