using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;
using Walrus.Ledger.State;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger.Queries;

/// <summary>The indexes that queries, expiry and challenges need. They are derived from the state and updated with each block.</summary>
internal sealed class LedgerIndexes
{
    // The certified blobs. Each key includes the blob's size, because the objects that store the size may be removed before the blob is.
    private readonly SortedKeys<(BlobId Blob, ulong Size)> _certified;
    private readonly SortedKeys<(ulong Position, BlobId Blob)> _certifiedByPosition;
    private readonly SortedKeys<(Epoch End, BlobId Blob)> _byFirstEnd;
    private readonly Cell<Total> _certifiedBytes = new(new Total(0));

    /// <summary>Creates the indexes in a store, or in memory if <paramref name="session"/> is null.</summary>
    public LedgerIndexes(StoreSession? session)
    {
        _certified = new(session, Section.Certified, KeyFormats.BlobId.Then(KeyFormats.U64));
        _certifiedByPosition = new(session, Section.CertifiedByPosition, KeyFormats.U64.Then(KeyFormats.BlobId));
        _byFirstEnd = new(session, Section.Expiry, KeyFormats.Epoch.Then(KeyFormats.BlobId));
        Owned = new(session, Section.Owned);
        Reservations = new(session, Section.Reservations);
        Published = new(session);
        Marks = new(session);
        Columns = new(session);
        session?.Mirror(Section.CertifiedBytes, _certifiedBytes, Total.Format);
    }

    /// <summary>All objects that have an owner.</summary>
    public OwnedIds Owned { get; }

    /// <summary>The storage reservations that have an owner.</summary>
    public OwnedIds Reservations { get; }

    public PublishedObjects Published { get; }

    public MarkSweeper Marks { get; }

    public ColumnIndex Columns { get; }

    public ulong CertifiedBytes => _certifiedBytes.Value.Value;

    /// <summary>Enumerates the blobs whose earliest copy outside pools has this end, by id from <paramref name="first"/>.</summary>
    public IEnumerable<BlobId> EndingAt(Epoch end, BlobId first = default) =>
        _byFirstEnd.Between((end, first), (end, KeyFormats.BlobId.Last)).Select(static entry => entry.Blob);

    /// <summary>Enumerates the certified blobs after <paramref name="after"/>, ordered by id.</summary>
    public IEnumerable<BlobId> CertifiedAfter(BlobId? after) =>
        CertifiedBetween(after ?? default, KeyFormats.BlobId.Last).SkipWhile(blob => blob == after);

    /// <summary>Enumerates the certified blobs in a window of a storage challenge.</summary>
    public IEnumerable<BlobId> CertifiedWithin(ChallengeWindow window)
    {
        (BlobId first, BlobId last) = (new BlobId(window.First), new BlobId(window.Last));
        return window.RunsOver
            ? CertifiedBetween(default, last).Concat(CertifiedBetween(first, KeyFormats.BlobId.Last))
            : CertifiedBetween(first, last);
    }

    /// <summary>Enumerates the certified blobs in certification order, starting at the event <paramref name="position"/>.</summary>
    public IEnumerable<(ulong Position, BlobId Blob)> CertifiedFrom(ulong position) => _certifiedByPosition.From((position, default));

    /// <summary>Enumerates the certified blobs, newest first.</summary>
    public IEnumerable<BlobId> NewestCertified() => CertifiedBefore(ulong.MaxValue).Select(static entry => entry.Blob);

    /// <summary>Enumerates the blobs that were certified by an event before <paramref name="position"/>, newest first.</summary>
    public IEnumerable<(ulong Position, BlobId Blob)> CertifiedBefore(ulong position) =>
        _certifiedByPosition.Between(default, (position, default), descending: true);

    /// <summary>
    /// Updates the indexes with the changes that <paramref name="next"/> makes to <paramref name="head"/>, before they are committed.
    /// </summary>
    public void Follow(LedgerState head, LedgerState next)
    {
        foreach (ObjectId id in next.Objects.ChangedKeys)
            Follow(head.Objects.Find(id), next.Objects.Find(id));
        foreach (BlobId blob in next.Blobs.ChangedKeys)
            Follow(next, head.Blobs.Find(blob), next.Blobs.Find(blob));
    }

    /// <summary>Builds the indexes for an entire state.</summary>
    public static LedgerIndexes Build(LedgerState state, StoreSession? session)
    {
        LedgerIndexes indexes = new(session);
        foreach ((_, LedgerObject item) in state.Objects.Ascending())
            indexes.Follow(null, item);
        foreach ((_, BlobInfo info) in state.Blobs.Ascending())
            indexes.Follow(state, null, info);
        foreach ((ObjectId id, RenewalMark mark) in state.Fees.Renewed.Unordered())
            indexes.Marks.Add(id, mark);
        return indexes;
    }

    private static (Epoch, BlobId)? FindFirstEnd(BlobInfo? blob) =>
        blob is { Objects.IsEmpty: false } ? (blob.Objects.Values.Min(static copy => copy.End), blob.BlobId) : null;

    private IEnumerable<BlobId> CertifiedBetween(BlobId first, BlobId last) =>
        _certified.Between((first, 0), (last, ulong.MaxValue)).Select(static entry => entry.Blob);

    private void Follow(LedgerObject? before, LedgerObject? after)
    {
        Owned.Follow(before, after);
        Reservations.Follow(before as StorageReservation, after as StorageReservation);
        Published.Follow(before, after);
    }

    private void Follow(LedgerState state, BlobInfo? before, BlobInfo? after)
    {
        _byFirstEnd.Replace(FindFirstEnd(before), FindFirstEnd(after));
        if (before?.CertifiedPosition == after?.CertifiedPosition)
            return;
        if (before is { CertifiedPosition: { } former, BlobId: var blob })
        {
            ulong size = _certified.Between((blob, 0), (blob, ulong.MaxValue)).FirstOrDefault().Size;
            _certified.Replace((blob, size), null);
            _certifiedByPosition.Replace((former, blob), null);
            _certifiedBytes.Value = new Total(unchecked(CertifiedBytes - size));
            if (before.HasColumns)
                Columns.Remove(state.Rules, before, former, size);
        }

        if (after?.CertifiedPosition is { } position)
        {
            ulong size = BlobRegistry.FindSize(state, after) ?? 0;
            _certified.Replace(null, (after.BlobId, size));
            _certifiedByPosition.Replace(null, (position, after.BlobId));
            _certifiedBytes.Value = new Total(unchecked(CertifiedBytes + size));
            if (after.HasColumns)
                Columns.Add(state.Rules, after, position, size);
        }
    }
}
