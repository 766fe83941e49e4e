using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Queries;

namespace Walrus.Ledger.Publishing;

/// <summary>Finds collections, sites and kept blobs by their attributes. No rule of the ledger reads it.</summary>
internal sealed class PublishedObjects
{
    /// <summary>The content types that mark the blob objects of a collection (collections 2).</summary>
    public const string RootType = "application/vnd.walrus.collection", PartType = "application/vnd.walrus.collection-part";

    public const string TypeAttribute = "content-type";

    /// <summary>Marks the blobs in which S3 saves its names.</summary>
    public const string SnapshotAttribute = "s3-snapshot";

    private readonly SortedSet<(Address Account, ObjectId Id)> _keptRoots = [];

    /// <summary>The roots of collections, shared ones included.</summary>
    public ObjectIndex Collections { get; } = new(IsRoot);

    public ObjectIndex Sites { get; } = new(IsSite);

    /// <summary>What is meant to last: sites, and the roots of kept collections.</summary>
    public ObjectIndex SitesAndKept { get; } = new(static item => IsSite(item) || IsKeptRoot(item));

    public ObjectIndex Snapshots { get; } = new(IsSnapshot);

    public RenewalQueue Renewals { get; } = new();

    /// <summary>The kept roots that name an account as the one that kept them, in ascending order.</summary>
    public IEnumerable<ObjectId> CollectionsKeptBy(Address account, ObjectId? after)
    {
        (Address, ObjectId) first = (account, after ?? default);
        if (_keptRoots.Count == 0 || _keptRoots.Max.CompareTo(first) < 0)
            return [];
        return _keptRoots.GetViewBetween(first, _keptRoots.Max)
            .TakeWhile(root => root.Account == account)
            .Select(static root => root.Id)
            .SkipWhile(id => id == after);
    }

    public void Follow(LedgerObject? before, LedgerObject? after)
    {
        Collections.Follow(before, after);
        Sites.Follow(before, after);
        SitesAndKept.Follow(before, after);
        Snapshots.Follow(before, after);
        if (FindKeptRoot(before) is { } formerRoot)
            _keptRoots.Remove(formerRoot);
        if (FindKeptRoot(after) is { } root)
            _keptRoots.Add(root);
        Renewals.Follow(before, after);
    }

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
internal sealed class ObjectIndex(Func<LedgerObject?, bool> belongs)
{
    private readonly SortedSet<ObjectId> _all = [];
    private readonly OwnedIds _owned = new();

    /// <summary>Those of one owner or of all, from behind <paramref name="after"/>.</summary>
    public IEnumerable<ObjectId> List(Address? owner, ObjectId? after)
    {
        if (owner is { } account)
            return _owned.Of(account, after);
        if (after is not { } last)
            return _all;
        return _all.Count == 0 || _all.Max.CompareTo(last) <= 0 ? [] : _all.GetViewBetween(last, _all.Max).SkipWhile(id => id == last);
    }

    public void Follow(LedgerObject? before, LedgerObject? after)
    {
        LedgerObject? former = belongs(before) ? before : null;
        LedgerObject? current = belongs(after) ? after : null;
        _owned.Follow(former, current);
        if (current is not null)
            _all.Add(current.Id);
        else if (former is not null)
            _all.Remove(former.Id);
    }
}
