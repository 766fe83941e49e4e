namespace Walrus.Storage.Postgres.Recovery;

/// <summary>What a recovery has brought back, and what it has not.</summary>
/// <param name="Silent">The hosts that did not answer. They may know of more.</param>
/// <param name="Ledger">Null if the ledger is not in this database.</param>
internal sealed record RecoveryOutcome(string[] Silent, RecoveredLedger? Ledger)
{
    /// <summary>Null until an S3 process has recovered the names.</summary>
    public RecoveredCatalog? Names { get; init; }

    /// <summary>When an S3 process that had not answered last added to this report, or null.</summary>
    public DateTimeOffset? Amended { get; init; }

    /// <summary>Describes the losses without naming a host or an object, so that anyone may read it.</summary>
    public string Summarize() => string.Join(' ', new[] { Ledger?.DescribeLoss(), Names?.DescribeLoss() }.OfType<string>());
}

/// <param name="Block">The height of the last block.</param>
/// <param name="RestoredEntries">The number of journal entries that the database lacked, and the hosts had.</param>
/// <param name="LostBlocks">The number of later blocks that a host had executed, but no longer has.</param>
internal sealed record RecoveredLedger(ulong Block, long RestoredEntries, ulong LostBlocks)
{
    public string DescribeLoss() => LostBlocks == 0
        ? $"The ledger has every block that the hosts knew, up to block {Block}."
        : $"The ledger ends at block {Block}. Its blocks up to {Block + LostBlocks} were in no copy, so their transactions are lost.";
}

/// <summary>The commits of S3 that a database lacks.</summary>
/// <param name="Commits">Their number, or 0 if it is unknown. A commit has up to 60 writes, or only maintenance.</param>
/// <param name="From">A time before the first one, or null if nothing earlier has survived.</param>
/// <param name="Until">A time after the last one.</param>
internal sealed record LostCommits(long Commits, DateTimeOffset? From, DateTimeOffset Until)
{
    /// <summary>Returns the smallest description that covers both losses.</summary>
    public LostCommits With(LostCommits? other) => other is null ? this : new(
        Commits == 0 || other.Commits == 0 ? 0 : Commits + other.Commits,
        From is null || other.From is null ? null : From < other.From ? From : other.From,
        Until > other.Until ? Until : other.Until);

    public override string ToString()
    {
        string count = Commits switch { 0 => "an unknown number of commits", 1 => "1 commit", _ => $"{Commits} commits" };
        return From is { } from ? $"{count} made between {from:u} and {Until:u}" : $"{count} made before {Until:u}";
    }
}

/// <param name="Snapshot">The time of the snapshot that has replaced the database's names, or null if those were kept.</param>
/// <param name="SetAside">The schema to which the database's names were moved, or null.</param>
/// <param name="Lost">Null if no host knew of a commit that is missing.</param>
/// <param name="HeldBlobs">The number of blobs that no object uses, and that a newer database may need.</param>
internal sealed record RecoveredCatalog(
    DateTimeOffset? Snapshot, string? SetAside, LostCommits? Lost, long HeldBlobs, DateTimeOffset? HeldUntil)
{
    public const int MaxListed = 100;

    /// <summary>The number of objects, versions and uploads whose blobs the ledger no longer has.</summary>
    public long ObjectsWithoutBytes { get; init; }

    /// <summary>The first of them, each as its bucket and its key.</summary>
    public string[]? KeysWithoutBytes { get; init; }

    /// <summary>The mark of all commits that have survived or are in <see cref="Lost"/>.</summary>
    public string? Accounted { get; init; }

    public string DescribeLoss()
    {
        string commits = Lost is null
            ? "S3 has every commit that the hosts knew."
            : $"S3 has lost {Lost}. What was written then is gone, and what was deleted then is back.";
        return ObjectsWithoutBytes switch
        {
            0 => commits,
            1 => $"{commits} 1 object lacks its bytes.",
            _ => $"{commits} {ObjectsWithoutBytes} objects lack their bytes.",
        };
    }
}
