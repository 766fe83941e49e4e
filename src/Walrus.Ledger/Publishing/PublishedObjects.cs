using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Queries;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger.Publishing;

/// <summary>Finds collections, sites and kept blobs by their attributes. No rule of the ledger reads it.</summary>
internal sealed class PublishedObjects(StoreSession? session)
{
    /// <summary>The content types that mark the blob objects of a collection (collections 2).</summary>
    public const string RootType = "application/vnd.walrus.collection", PartType = "application/vnd.walrus.collection-part";

    public const string TypeAttribute = "content-type";

    /// <summary>Marks the blobs in which S3 saves its names.</summary>
    public const string SnapshotAttribute = "s3-snapshot";

    private readonly OwnedIds _keptRoots = new(session, Section.KeptRoots);

    /// <summary>The roots of collections, shared ones included.</summary>
    public ObjectIndex Collections { get; } = new(session, Section.Collections, Section.CollectionsByOwner, IsRoot);

    public ObjectIndex Sites { get; } = new(session, Section.Sites, Section.SitesByOwner, IsSite);

    /// <summary>What is meant to last: sites, and the roots of kept collections.</summary>
    public ObjectIndex SitesAndKept { get; } =
        new(session, Section.SitesAndKept, Section.SitesAndKeptByOwner, static item => IsSite(item) || IsKeptRoot(item));

    public ObjectIndex Snapshots { get; } = new(session, Section.Snapshots, Section.SnapshotsByOwner, IsSnapshot);

    /// <summary>The shared blobs that ask to be renewed.</summary>
    public IdsByEnd Renewals { get; } = new(session, Section.RenewalQueue, Section.RenewalQueueCounts);

    /// <summary>The kept roots that name an account as the one that kept them, in ascending order.</summary>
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
        && blob.Attributes?.Find(TypeAttribute) == RootType;

    private static bool IsSite(LedgerObject? item) => item is BlobObject blob && SitePointer.Of(blob.Attributes) is not null;

    private static bool IsSnapshot(LedgerObject? item) => (item as BlobObject)?.Attributes?.Find(SnapshotAttribute) is not null;

    private static bool IsKeptRoot(LedgerObject? item) => item is SharedBlob shared && Keeping.IsKept(shared) && IsRoot(shared);

    private static (Address Account, ObjectId Id)? FindKeptRoot(LedgerObject? item)
    {
        if (item is not SharedBlob shared || !IsKeptRoot(shared))
            return null;
        return Address.TryParse(shared.Blob.Attributes?.Find(Keeping.Attribute), out Address account) ? (account, shared.Id) : null;
    }
}

/// <summary>The ids of the objects of one kind, in ascending order.</summary>
internal sealed class ObjectIndex(StoreSession? session, Section all, Section byOwner, Func<LedgerObject?, bool> belongs)
{
    private readonly SortedKeys<ObjectId> _all = new(session, all, KeyFormats.ObjectId);
    private readonly OwnedIds _owned = new(session, byOwner);

    /// <summary>Those of one owner or of all, from behind <paramref name="after"/>.</summary>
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
