using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Publishing;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard.Contents;

/// <summary>Describes how long a set of blobs remains complete.</summary>
/// <param name="Ends">The first epoch in which a blob is missing, after all funded renewals. Null if one is already missing.</param>
/// <param name="Funds">The renewal funds in FROST, or null unless all blobs are kept.</param>
/// <param name="IsRunningLow">Whether the blobs are kept but their funds will run out soon.</param>
/// <param name="Earliest">The blob that decides the end.</param>
internal sealed record Lifespan(uint? Ends, ulong? Funds, bool IsRunningLow, BlobId Earliest)
{
    private const int BlobsPerLock = 1000;

    /// <summary>Whether a collection's parts are unknown, so that it may end earlier than this.</summary>
    public bool IsOfRootOnly { get; init; }

    /// <summary>Whether the blobs are known to be those of a private collection.</summary>
    public bool IsPrivate { get; init; }

    public (Level Level, string Text) State => this switch
    {
        { Ends: null } => (Level.Alarm, "Incomplete: blobs have expired or were deleted"),
        { IsOfRootOnly: true } => (Level.Unknown, "Unknown: its list of parts cannot be read here"),
        { IsRunningLow: true } => (Level.Warning, "Funds are running low"),
        { Funds: not null } => (Level.Good, "Kept: every gateway renews it"),
        _ => (Level.Notice, "Not kept: only its owner extends it"),
    };

    public static Lifespan Read(LedgerReplica replica, IEnumerable<BlobId> blobs) => blobs.Chunk(BlobsPerLock)
        .Select(some => replica.Read(machine => Of(machine, some)))
        .Aggregate(static (all, some) => all.With(some));

    /// <summary>Whether to read a lifespan again. That of a large collection is read only once per epoch.</summary>
    public static bool IsOutdated(LedgerHead? seen, LedgerHead head, int blobs) =>
        !ReferenceEquals(seen, head) && (blobs <= BlobsPerLock || seen?.Header.Epoch != head.Header.Epoch);

    private static Lifespan Of(LedgerMachine machine, IEnumerable<BlobId> blobs)
    {
        var keeping = Keeping.Of(machine);
        return blobs.Select(blob => Of(machine, keeping, machine.FindHolding(blob, owner: null)))
            .Aggregate(static (all, one) => all.With(one));
    }

    private Lifespan With(Lifespan other) => new(
        Ends is { } own && other.Ends is { } theirs ? Math.Min(own, theirs) : null,
        Funds + other.Funds,
        IsRunningLow || other.IsRunningLow,
        (other.Ends ?? 0) < (Ends ?? 0) ? other.Earliest : Earliest);

    private static Lifespan Of(LedgerMachine machine, Keeping keeping, Holding holding)
    {
        if (holding is not { Kept: { } kept, End: { } end })
            return new Lifespan(holding.End?.Value, Funds: null, IsRunningLow: false, holding.Blob);
        Epoch until = new(Math.Max(keeping.FundedUntil(kept).Value, end.Value));
        return new Lifespan(until.Value, kept.Funds, keeping.IsRunningLow(until, machine.Epoch), holding.Blob);
    }
}
