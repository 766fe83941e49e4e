using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Availability;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Events;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Queries;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger;

/// <content>Read-only queries, as of the latest block.</content>
internal sealed partial class LedgerMachine
{
    /// <summary>The current epoch.</summary>
    public Epoch Epoch => _state.Now;

    /// <summary>The phase of the current epoch, and when it advances.</summary>
    public EpochStatus EpochStatus => EpochStatus.Of(_state.Epochs.Value, Genesis.EpochDurationMs);

    /// <summary>The committee of the previous epoch, or null in epoch 1.</summary>
    public Committee? PreviousCommittee => _state.Epochs.Value.Previous is { Members.Count: > 0 } committee ? committee : null;

    /// <summary>The committee of the current epoch.</summary>
    public Committee CurrentCommittee => _state.Epochs.Value.Current;

    /// <summary>The committee of the next epoch, once it has been selected.</summary>
    public Committee? NextCommittee => _state.Epochs.Value.Next;

    /// <summary>The prices of the current epoch.</summary>
    public LedgerPrices Prices => _state.System.Value.Prices;

    /// <summary>The number of encoded bytes that may be sold for each epoch.</summary>
    public ulong TotalCapacity => _state.System.Value.TotalCapacity;

    /// <summary>The number of encoded bytes sold for the current epoch.</summary>
    public ulong UsedCapacity => _state.System.Value.UsedCapacity;

    /// <summary>The total supply in FROST.</summary>
    public ulong Supply => _state.System.Value.InitialSupply - _state.System.Value.Burned;

    /// <summary>The FROST burned since genesis.</summary>
    public ulong Burned => _state.System.Value.Burned;

    /// <summary>The buckets of the current and future epochs.</summary>
    public FutureAccounting FutureAccounting => _state.System.Value.Ring;

    /// <summary>The position that the next event will have.</summary>
    public ulong NextEventPosition => _state.System.Value.NextEventPosition;

    /// <summary>The position of the oldest event that is kept in memory. Older events must be read from the blocks.</summary>
    public ulong FirstRetainedEvent => _events.First;

    /// <summary>Returns the account with this address, or null if nothing was ever sent to the address.</summary>
    public Account? FindAccount(Address address) => _state.Accounts.Find(address);

    /// <summary>Returns the ids of the objects that an account owns, in ascending order.</summary>
    public IEnumerable<ObjectId> OwnedObjects(Address owner) => _indexes.Owned.Of(owner);

    /// <summary>Returns the ids of the objects that an account owns, in ascending order, starting after <paramref name="after"/>.</summary>
    public IEnumerable<ObjectId> OwnedObjects(Address owner, ObjectId? after) => _indexes.Owned.Of(owner, after);

    /// <summary>Returns an account's unused storage reservations, ordered by id. Some of them may have expired.</summary>
    public IEnumerable<StorageReservation> OwnedReservations(Address owner) =>
        _indexes.Reservations.Of(owner).Select(id => (StorageReservation)_state.Objects.Find(id)!);

    /// <summary>Returns the object with this id, or null. An object that is wrapped in another object is not found.</summary>
    public LedgerObject? FindObject(ObjectId id) => _state.Objects.Find(id) switch
    {
        // A later block may change these attributes, so they are read now. Those of a shared blob never change.
        BlobObject { Attributes.Detached: not null } blob => blob with { Attributes = blob.Attributes.Load() },
        var other => other,
    };

    /// <summary>Like <see cref="FindObject"/>, but for surveys. Of large attributes, a blob may have only the labels.</summary>
    internal LedgerObject? PeekObject(ObjectId id) => _state.Objects.Find(id) switch
    {
        BlobObject { Attributes.Detached: not null } blob => blob with { Attributes = blob.Attributes.Labels },
        SharedBlob { Blob.Attributes.Detached: { } detached } shared =>
            shared with { Blob = shared.Blob with { Attributes = detached.Labels } },
        var other => other,
    };

    /// <summary>Returns the blob object for the id of an owned or shared blob, or null.</summary>
    public BlobObject? FindBlobObject(ObjectId id) => FindObject(id) switch
    {
        BlobObject blob => blob,
        SharedBlob shared => shared.Blob,
        _ => null,
    };

    /// <summary>
    /// Returns the size and attributes of each unexpired object of a blob, including objects inside shared blobs and storage pools.
    /// </summary>
    public IEnumerable<(ulong Size, BlobAttributes? Attributes)> RegistrationsOf(BlobId blob) => RegistrationsOf(blob, int.MaxValue);

    /// <summary>
    /// Returns the first <paramref name="limit"/> registrations of a blob. The limit matters because each registration costs a read, and
    /// anyone can register the blob again.
    /// </summary>
    internal IReadOnlyList<(ulong Size, BlobAttributes? Attributes)> RegistrationsOf(BlobId blob, int limit) =>
        FindBlob(blob) is { } info
            ? [.. BlobRegistry.Registrations(_state, info).Take(limit).Select(static copy => (copy.Size, copy.Attributes?.Load()))]
            : [];

    /// <summary>Returns a blob's unencoded size, or null if the ledger does not know the size.</summary>
    internal ulong? FindSize(BlobId blob) => FindBlob(blob) is { } info ? BlobRegistry.FindSize(_state, info) : null;

    /// <summary>Returns the storage node with this id, or null if there is none.</summary>
    public StorageNode? FindNode(ObjectId id) => _state.Nodes.Find(id);

    /// <summary>Returns all storage nodes, ordered by id.</summary>
    public IReadOnlyList<StorageNode> Nodes() => [.. _state.Nodes.Sorted().Select(static entry => entry.Value)];

    /// <summary>Returns a node's stake for the next selection, in FROST.</summary>
    public ulong StakeOf(ObjectId node) => _state.ActiveSet.Value.StakeOf(node);

    /// <summary>Returns the effects of a transaction that has not expired, or null.</summary>
    public TransactionEffects? FindEffects(TransactionDigest digest) =>
        _recent.Find(digest) is { IsEmpty: false } bytes ? BcsFormat.FromBytes<TransactionEffects>(bytes) : null;

    /// <summary>Returns the BCS-encoded effects of a transaction that has not expired, or an empty span.</summary>
    public ReadOnlySpan<byte> FindEffectsBytes(TransactionDigest digest) => _recent.Find(digest);

    /// <summary>Returns up to <paramref name="limit"/> retained events, starting at <paramref name="position"/>.</summary>
    public IReadOnlyList<LedgerEvent> Events(ulong position, int limit) => _events.From(position, limit);

    /// <summary>Returns the ledger's record of a blob id, or null if there is none.</summary>
    public BlobInfo? FindBlob(BlobId blob)
    {
        BlobLookups++;
        return BlobRegistry.Find(_state, blob);
    }

    /// <summary>Whether the blob has an unexpired object, and is neither invalid nor denied.</summary>
    public bool IsRegistered(BlobId blob) => FindBlob(blob)?.IsRegistered(Epoch) ?? false;

    /// <summary>Whether the network must hold the blob now.</summary>
    public bool IsCertified(BlobId blob) => FindBlob(blob)?.IsCertified(Epoch) ?? false;

    /// <summary>
    /// Returns the epoch at whose start the blob's last object expires, or null if it has no objects or is invalid or denied.
    /// </summary>
    public Epoch? FindEnd(BlobId blob)
    {
        if (FindBlob(blob) is not { } info || !info.IsRegistered(Epoch))
            return null;
        IEnumerable<Epoch> pools =
            info.Pooled.Values.Select(item => FindStoragePool(item.Pool)).OfType<StoragePool>().Select(static pool => pool.End);
        return info.Objects.Values.Select(static item => item.End).Concat(pools).Max();
    }

    /// <summary>Whether blocks are still removing ended blobs. Until then, the counts and lists of certified blobs include them.</summary>
    internal bool IsExpiring => _state.IsExpiring;

    /// <summary>The time at which the ledger needs a block even if there are no transactions, or null if it needs none.</summary>
    internal ulong? BlockDueMs => IsExpiring ? Head.Header.TimestampMs : ChallengeBlockDueMs;

    /// <summary>Counts the blobs that end with the current epoch, but stops at the limit.</summary>
    internal int CountEndingBlobs(int limit)
    {
        Epoch end = Epoch.Plus(1);
        IEnumerable<BlobId> pooled = PoolSchedule.EndingAt(_state, end).SelectMany(pool => FindStoragePool(pool)!.Blobs.Keys);
        return _indexes.EndingAt(end).Concat(pooled).Take(limit).Count();
    }

    /// <summary>The number of certified blobs.</summary>
    public long CertifiedCount => _state.Certified.Value.Count;

    /// <summary>The total unencoded size of the certified blobs. A blob whose objects were burned may count as 0.</summary>
    internal ulong CertifiedBytes => _indexes.CertifiedBytes;

    /// <summary>The number of blobs that queries have looked up or listed. The count is exact only if queries run one at a time.</summary>
    internal long BlobLookups { get; private set; }

    /// <summary>
    /// Returns up to <paramref name="limit"/> certified blobs, ordered by id and starting after <paramref name="after"/>.
    /// </summary>
    public IReadOnlyList<BlobId> CertifiedBlobs(BlobId? after, int limit) => ListBlobs(_indexes.CertifiedAfter(after), limit);

    /// <summary>
    /// Returns up to <paramref name="limit"/> certified blobs in certification order, starting at the event <paramref name="position"/>. To
    /// get the next page, continue after the position of the last result.
    /// </summary>
    public IReadOnlyList<CertifiedBlob> CertifiedBlobs(ulong position, int limit) =>
        ListBlobs(_indexes.CertifiedFrom(position).Select(static entry => new CertifiedBlob(entry.Position, entry.Blob)), limit);

    /// <summary>Returns up to <paramref name="limit"/> certified blobs, starting with the most recently certified.</summary>
    public IReadOnlyList<BlobId> NewestBlobs(int limit) => ListBlobs(_indexes.NewestCertified(), limit);

    /// <summary>Returns the most recently certified blobs among those certified before the event <paramref name="position"/>.</summary>
    public IReadOnlyList<CertifiedBlob> NewestBlobs(ulong position, int limit) =>
        ListBlobs(_indexes.CertifiedBefore(position).Select(static entry => new CertifiedBlob(entry.Position, entry.Blob)), limit);

    /// <summary>Returns a blob's entry in the availability map, with its Merkle path to the root in the latest block.</summary>
    public AvailabilityEvidence ProveAvailability(BlobId blob) =>
        new(blob, AvailabilityValue.Of(_state, _state.Blobs.Find(blob)), _availability.Prove(blob.Bytes));

    private T[] ListBlobs<T>(IEnumerable<T> blobs, int limit)
    {
        T[] page = [.. blobs.Take(limit)];
        BlobLookups += page.Length;
        return page;
    }
}
