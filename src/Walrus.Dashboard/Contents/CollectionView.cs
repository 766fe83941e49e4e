using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Ledger;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;

namespace Walrus.Dashboard.Contents;

/// <summary>Describes how long a set of blobs remains complete. Its methods are called under the replica's lock.</summary>
/// <param name="Ends">The first epoch in which a blob is missing, after all funded renewals. Null if one is already missing.</param>
/// <param name="Funds">The renewal funds in FROST, or null unless all blobs are kept.</param>
/// <param name="IsRunningLow">Whether the blobs are kept but their funds will run out soon.</param>
internal sealed record Lifespan(uint? Ends, ulong? Funds, bool IsRunningLow)
{
    public (Level Level, string Text) State => this switch
    {
        { Ends: null } => (Level.Alarm, "Incomplete: blobs have expired or were deleted"),
        { IsRunningLow: true } => (Level.Warning, "Funds are running low"),
        { Funds: not null } => (Level.Good, "Kept: every gateway renews it"),
        _ => (Level.Notice, "Not kept: only its owner extends it"),
    };

    public static Lifespan Of(LedgerMachine machine, IEnumerable<BlobId> blobs)
    {
        var keeping = Keeping.Of(machine);
        return blobs.Select(blob => Of(machine, keeping, machine.FindHolding(blob, owner: null)))
            .Aggregate(static (all, one) => all.With(one));
    }

    public Lifespan With(Lifespan other) => new(
        Ends is { } own && other.Ends is { } theirs ? Math.Min(own, theirs) : null,
        Funds + other.Funds,
        IsRunningLow || other.IsRunningLow);

    private static Lifespan Of(LedgerMachine machine, Keeping keeping, Holding holding)
    {
        if (holding is not { Kept: { } kept, End: { } end })
            return new Lifespan(holding.End?.Value, Funds: null, IsRunningLow: false);
        Epoch until = new(Math.Max(keeping.FundedUntil(kept).Value, end.Value));
        return new Lifespan(until.Value, kept.Funds, keeping.IsRunningLow(until, machine.Epoch));
    }
}

/// <summary>
/// A row in a list of collections or sites. Its lifespan is taken from the root blob, which is published and kept together with the other
/// blobs.
/// </summary>
/// <param name="Object">The id of the site, or of the root's blob object.</param>
/// <param name="Name">The display name, if there is one.</param>
/// <param name="Lifespan">How long the collection lasts.</param>
internal sealed record CollectionView(ObjectId Object, BlobId Collection, string? Name, Lifespan Lifespan)
{
    // The maximum number of objects to scan for one page. Expired objects stay on the ledger, and the scan holds the replica's lock.
    private const int MaxSkipped = 5000;

    /// <summary>Returns a page of the collections that have not expired, and the cursor for the next page.</summary>
    public static (CollectionView[] Rows, ObjectId? Next) ListCollections(LedgerMachine machine, ObjectId? after, int count)
    {
        List<CollectionView> rows = [];
        foreach ((int index, ObjectId id) in machine.Published.Collections.List(owner: null, after).Index())
        {
            if (rows.Count == count || index == MaxSkipped)
                return ([.. rows], after);
            if (machine.FindBlobObject(id) is { } root && root.End > machine.Epoch && !rows.Exists(row => row.Collection == root.BlobId))
                rows.Add(new CollectionView(id, root.BlobId, NameOf(root), Lifespan.Of(machine, [root.BlobId])));
            after = id;
        }

        return ([.. rows], null);
    }

    public static (CollectionView[] Rows, ObjectId? Next) ListSites(LedgerMachine machine, ObjectId? after, int count)
    {
        ObjectId[] ids = [.. machine.Published.Sites.List(owner: null, after).Take(count + 1)];
        return ([.. ids.Take(count).Select(id => OfSite(id, machine.FindSite(id)!))], ids.Length > count ? ids[count - 1] : null);

        CollectionView OfSite(ObjectId id, SitePointer site) =>
            new(id, site.Collection, site.Name, Lifespan.Of(machine, [site.Collection]));
    }

    private static string? NameOf(BlobObject root) => FileLabel.Of([root.Attributes]).Name?.Visible();
}
