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

    private readonly SortedSet<(Epoch End, ObjectId Id)> _kept = [];

    /// <summary>The roots of collections, shared ones included.</summary>
    public ObjectIndex Collections { get; } = new(static item =>
        (item is SharedBlob shared ? shared.Blob : item) is BlobObject { CertifiedEpoch: not null } blob
        && blob.Attributes?.Find(TypeAttribute) == RootType);

    public ObjectIndex Sites { get; } = new(static item => item is BlobObject blob && SitePointer.Of(blob.Attributes) is not null);

    /// <summary>The kept blobs that have not ended and have at most so many epochs left, the most urgent first.</summary>
    public IEnumerable<ObjectId> KeptEndingWithin(Epoch now, uint epochs) =>
        _kept.GetViewBetween((now.Plus(1), default), (now.Plus(epochs + 1), default)).Select(static kept => kept.Id);

    public void Follow(LedgerObject? before, LedgerObject? after)
    {
        Collections.Follow(before, after);
        Sites.Follow(before, after);
        if (before is SharedBlob former)
            _kept.Remove((former.Blob.End, former.Id));
        if (after is SharedBlob shared && Keeping.IsKept(shared))
            _kept.Add((shared.Blob.End, shared.Id));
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
