using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Queries;

/// <summary>Orders that queries need and rules do not; derived from the state, block by block.</summary>
internal sealed class LedgerIndexes
{
    private static readonly BlobId LastOfAll = new(new Bytes32(Enumerable.Repeat(byte.MaxValue, Bytes32.Length).ToArray()));

    private readonly SortedSet<BlobId> _certified = [];
    private readonly SortedSet<(ulong Position, BlobId Blob)> _certifiedByPosition = [];
    private readonly Dictionary<ObjectId, ObjectId> _shared = [];

    /// <summary>All objects that have an owner.</summary>
    public OwnedIds Owned { get; } = new();

    /// <summary>The reservations of storage among them.</summary>
    public OwnedIds Reservations { get; } = new();

    public PublishedObjects Published { get; private set; } = new();

    /// <summary>Certified blobs after <paramref name="after"/>, by id.</summary>
    public IEnumerable<BlobId> CertifiedAfter(BlobId? after)
    {
        if (after is not { } last)
            return _certified;
        return _certified.Count == 0 || _certified.Max <= last
            ? []
            : _certified.GetViewBetween(last, _certified.Max).SkipWhile(blob => blob == last);
    }

    /// <summary>Certified blobs in a window of a storage challenge.</summary>
    public IEnumerable<BlobId> CertifiedWithin(ChallengeWindow window)
    {
        (BlobId first, BlobId last) = (new BlobId(window.First), new BlobId(window.Last));
        if (!window.RunsOver)
            return _certified.GetViewBetween(first, last);
        return _certified.GetViewBetween(default, last).Concat(_certified.GetViewBetween(first, LastOfAll));
    }

    /// <summary>Certified blobs by the position of the event that certified them, from <paramref name="position"/> on.</summary>
    public IEnumerable<(ulong Position, BlobId Blob)> CertifiedFrom(ulong position)
    {
        (ulong, BlobId) from = (position, default);
        return _certifiedByPosition.Count == 0 || _certifiedByPosition.Max.CompareTo(from) < 0
            ? []
            : _certifiedByPosition.GetViewBetween(from, _certifiedByPosition.Max);
    }

    /// <summary>Certified blobs, from the last event that certified one back.</summary>
    public IEnumerable<BlobId> NewestCertified() => _certifiedByPosition.Reverse().Select(static entry => entry.Blob);

    /// <summary>
    /// Certified blobs by the position of the event that certified them, from the last before <paramref name="position"/> back.
    /// </summary>
    public IEnumerable<(ulong Position, BlobId Blob)> CertifiedBefore(ulong position)
    {
        (ulong, BlobId) end = (position, default);
        return _certifiedByPosition.Count == 0 || _certifiedByPosition.Min.CompareTo(end) > 0
            ? []
            : _certifiedByPosition.GetViewBetween(_certifiedByPosition.Min, end).Reverse();
    }

    /// <summary>The shared blob that wraps a blob object, or null.</summary>
    public ObjectId? FindShared(ObjectId wrapped) => _shared.TryGetValue(wrapped, out ObjectId shared) ? shared : null;

    /// <summary>Follows what the layer <paramref name="next"/> changes over <paramref name="head"/>, before it is committed.</summary>
    public void Follow(LedgerState head, LedgerState next)
    {
        foreach (ObjectId id in next.Objects.ChangedKeys)
            Follow(head.Objects.Find(id), next.Objects.Find(id));
        foreach (BlobId blob in next.Blobs.ChangedKeys)
            Follow(blob, head.Blobs.Find(blob), next.Blobs.Find(blob));
    }

    /// <summary>Takes up everything in the bottom layer.</summary>
    public void Build(LedgerState state)
    {
        Owned.Clear();
        Reservations.Clear();
        _shared.Clear();
        Published = new PublishedObjects();
        foreach ((_, LedgerObject item) in state.Objects.Sorted())
            Follow(null, item);
        foreach ((BlobId blob, BlobInfo info) in state.Blobs.Sorted())
            Follow(blob, null, info);
    }

    private void Follow(LedgerObject? before, LedgerObject? after)
    {
        Owned.Follow(before, after);
        Reservations.Follow(before as StorageReservation, after as StorageReservation);
        Published.Follow(before, after);
        if (before is SharedBlob former)
            _shared.Remove(former.Blob.Id);
        if (after is SharedBlob shared)
            _shared.Add(shared.Blob.Id, shared.Id);
    }

    private void Follow(BlobId blob, BlobInfo? before, BlobInfo? after)
    {
        if (before?.CertifiedPosition == after?.CertifiedPosition)
            return;
        if (before?.CertifiedPosition is { } former)
        {
            _certified.Remove(blob);
            _certifiedByPosition.Remove((former, blob));
        }

        if (after?.CertifiedPosition is not { } position)
            return;
        _certified.Add(blob);
        _certifiedByPosition.Add((position, blob));
    }
}

/// <summary>Ids of objects by the account that owns them, each account's in ascending order.</summary>
internal sealed class OwnedIds
{
    private readonly Dictionary<Address, SortedSet<ObjectId>> _byOwner = [];

    public IEnumerable<ObjectId> Of(Address owner) => _byOwner.TryGetValue(owner, out SortedSet<ObjectId>? ids) ? ids : [];

    /// <summary>Those after <paramref name="after"/>.</summary>
    public IEnumerable<ObjectId> Of(Address owner, ObjectId? after)
    {
        if (!_byOwner.TryGetValue(owner, out SortedSet<ObjectId>? ids) || after is not { } last)
            return Of(owner);
        return ids.Max.CompareTo(last) <= 0 ? [] : ids.GetViewBetween(last, ids.Max).SkipWhile(id => id == last);
    }

    /// <summary>Follows an object as it comes, goes or changes hands.</summary>
    public void Follow(LedgerObject? before, LedgerObject? after)
    {
        if (before?.Owner == after?.Owner)
            return;
        if (before?.Owner is { } former && _byOwner.TryGetValue(former, out SortedSet<ObjectId>? ids))
        {
            ids.Remove(before.Id);
            if (ids.Count == 0)
                _byOwner.Remove(former);
        }

        if (after?.Owner is not { } owner)
            return;
        if (!_byOwner.TryGetValue(owner, out SortedSet<ObjectId>? owned))
            _byOwner.Add(owner, owned = []);
        owned.Add(after.Id);
    }

    public void Clear() => _byOwner.Clear();
}
