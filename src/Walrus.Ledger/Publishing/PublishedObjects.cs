using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Queries;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger.Publishing;

/// <summary>Indexes collections, sites and kept blobs by their attributes. No ledger rule depends on these indexes.</summary>
internal sealed class PublishedObjects(StoreSession? session)
{
    /// <summary>The content types that mark the blob objects of a collection (collections 2).</summary>
    public const string RootType = "application/vnd.walrus.collection", PartType = "application/vnd.walrus.collection-part";

    public const string TypeAttribute = "content-type";

    /// <summary>The attribute that marks the blobs in which S3 backs up its names database.</summary>
    public const string SnapshotAttribute = "s3-snapshot";

    /// <summary>The attributes on which the indexes depend. A store keeps them in the object's row, however large the others are.</summary>
    public static readonly ImmutableArray<string> Labels = [TypeAttribute, SnapshotAttribute, Keeping.Attribute, .. SitePointer.Keys];

    private readonly OwnedIds _keptRoots = new(session, Section.KeptRoots);

    /// <summary>The root blobs of collections, including shared blobs.</summary>
    public ObjectIndex Collections { get; } = new(session, Section.Collections, Section.CollectionsByOwner, IsRoot);

    public ObjectIndex Sites { get; } = new(session, Section.Sites, Section.SitesByOwner, IsSite);

    /// <summary>The sites and the root blobs of automatically renewed collections.</summary>
    public ObjectIndex SitesAndKept { get; } =
        new(session, Section.SitesAndKept, Section.SitesAndKeptByOwner, static item => IsSite(item) || IsKeptRoot(item));

    public ObjectIndex Snapshots { get; } = new(session, Section.Snapshots, Section.SnapshotsByOwner, IsSnapshot);

    /// <summary>The shared blobs that are marked for renewal.</summary>
    public IdsByEnd Renewals { get; } = new(session, Section.RenewalQueue, Section.RenewalQueueCounts);

    /// <summary>Returns the roots of the collections that are marked as kept by an account, in ascending order.</summary>
    public IEnumerable<ObjectId> CollectionsKeptBy(Address account, ObjectId? after) => _keptRoots.Of(account, after);

    public void Follow(LedgerObject? before, LedgerObject? after)
    {
        Collections.Follow(before, after);
        Sites.Follow(before, after);
        SitesAndKept.Follow(before, after);
        Snapshots.Follow(before, after);
        _keptRoots.Replace(FindKeptRoot(before), FindKeptRoot(after));
        if ((after ?? before) is SharedBlob shared)
            Renewals.Move(shared.Id, FindEndToRenew(before), FindEndToRenew(after));
    }

    private static Epoch? FindEndToRenew(LedgerObject? item) =>
        item is SharedBlob shared && Keeping.AsksForRenewal(shared) ? shared.Blob.End : null;

    private static bool IsRoot(LedgerObject? item) =>
        (item is SharedBlob shared ? shared.Blob : item) is BlobObject { CertifiedEpoch: not null } blob
        && blob.Attributes?.Labels.Find(TypeAttribute) == RootType;

    private static bool IsSite(LedgerObject? item) => item is BlobObject blob && SitePointer.Of(blob.Attributes?.Labels) is not null;

    private static bool IsSnapshot(LedgerObject? item) => (item as BlobObject)?.Attributes?.Labels.Find(SnapshotAttribute) is not null;

    private static bool IsKeptRoot(LedgerObject? item) => item is SharedBlob shared && Keeping.IsKept(shared) && IsRoot(shared);

    private static (Address Account, ObjectId Id)? FindKeptRoot(LedgerObject? item)
    {
        if (item is not SharedBlob shared || !IsKeptRoot(shared))
            return null;
        string? keeper = shared.Blob.Attributes?.Labels.Find(Keeping.Attribute);
        return Address.TryParse(keeper, out Address account) ? (account, shared.Id) : null;
    }
}

/// <summary>The ids of the objects of one kind, in ascending order.</summary>
internal sealed class ObjectIndex(StoreSession? session, Section all, Section byOwner, Func<LedgerObject?, bool> belongs)
{
    private readonly SortedKeys<ObjectId> _all = new(session, all, KeyFormats.ObjectId);
    private readonly OwnedIds _owned = new(session, byOwner);

    /// <summary>Returns the ids for one owner, or for all owners if it is null, starting after <paramref name="after"/>.</summary>
    public IEnumerable<ObjectId> List(Address? owner, ObjectId? after) =>
        owner is { } account ? _owned.Of(account, after) : _all.From(after ?? default).SkipWhile(id => id == after);

    public void Follow(LedgerObject? before, LedgerObject? after)
    {
        LedgerObject? former = belongs(before) ? before : null;
        LedgerObject? current = belongs(after) ? after : null;
        _owned.Follow(former, current);
        _all.Replace(former?.Id, current?.Id);
    }
}
