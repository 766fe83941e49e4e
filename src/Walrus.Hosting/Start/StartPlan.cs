using Walrus.Hosting.Files;
using Walrus.S3.Catalog;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Hosting.Start;

internal enum StartKind
{
    Refuse,

    /// <summary>The ledger is empty, and no data belongs to another one.</summary>
    Found,
    Continue,
    ContinueAfterRestore,
}

/// <summary>
/// What a start writes before it opens anything, in the order in which it does so. Each change can be repeated. One that erases a sign of
/// a restore comes after those that depend on that sign, so the next start finishes an interrupted one.
/// </summary>
internal enum StartChange
{
    RememberTakeover,
    AcceptNamesDatabase,
    DiscardCopies,
    NoteGrace,
    ForgetLostBlocks,
    RewindBookmarks,

    /// <summary>A restore excuses missing blocks only once. An old ledger that is put back later is refused again.</summary>
    RememberRestore,
    PauseMoves,
}

/// <summary>
/// The result of <see cref="StartDecision"/>. The nodes get its kind, the recovery copies its discards, and S3 its last restore.
/// </summary>
internal sealed record StartPlan(StartKind Kind)
{
    /// <summary>The message for the operator, if the start is refused.</summary>
    public string? Refusal { get; init; }

    /// <summary>What a cluster's database lacks, if that is why the start is refused. A recovery can then help.</summary>
    public string? LostByDatabase { get; init; }

    /// <summary>The last recovery of the cluster's database, or null if there has been none.</summary>
    public RecoveryState? Recovery { get; init; }

    public IReadOnlyList<StartChange> Changes { get; init; } = [];

    /// <summary>The lines to add to <see cref="DataFolder.DiscardedCopies"/>.</summary>
    public IReadOnlyList<string> Discards { get; init; } = [];

    /// <summary>
    /// The time of the last restore, or null if there has been none. It stays the same at later starts, so that S3 learns of the restore
    /// whenever its database is available.
    /// </summary>
    public DateTimeOffset? LastRestore { get; init; }

    /// <summary>The version that S3's database must have reached, if the start could not compare it with the recovery copies.</summary>
    public CatalogVersion? CopiedNames { get; init; }

    /// <summary>The number of the last run that has written one of the recovery copies, or 0.</summary>
    public long LastCopiedRun { get; init; }
}
