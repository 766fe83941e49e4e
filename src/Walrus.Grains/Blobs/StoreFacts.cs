using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Events;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Contracts;

namespace Walrus.Grains.Blobs;

/// <summary>The ledger queries from which <see cref="BlobGrain"/> decides a step. Use an instance only under the replica's lock.</summary>
internal sealed class StoreFacts(LedgerMachine machine, StoreTerms terms)
{
    // Limits the search for a reservation, because the search holds the replica's lock and anyone can send reservations to the account.
    private const int MaxReservations = 1000;

    private readonly BlobInfo? _info = machine.FindBlob(terms.Blob);
    private readonly Epoch _end = machine.Epoch.Plus(terms.Epochs);

    public Epoch Epoch => machine.Epoch;

    /// <summary>Whether the ledger has no record of the blob, and lets one transaction register and certify it.</summary>
    public bool AllowsOneBlock => _info is null && !machine.OrdersByCommittee && machine.IsActive(Feature.OneBlockStores);

    public bool IsCertified(ObjectId blobObject) => _info?.Objects.GetValueOrDefault(blobObject)?.CertifiedEpoch is not null;

    /// <summary>Returns the epoch in which an object expired, or null if it has not expired.</summary>
    public Epoch? FindExpiry(ObjectId blobObject) =>
        machine.FindBlobObject(blobObject) is { } found && found.End <= Epoch ? found.End : null;

    /// <summary>Finds a registration for which the nodes would confirm the blob, or null if none is still active.</summary>
    public BlobPersistence? FindConfirmable()
    {
        if (_info is not { } info)
            return null;
        IEnumerable<ObjectId?> registrations = info.Objects.Keys.Select(static id => (ObjectId?)id).Prepend(null);
        return registrations.Where(id => info.IsConfirmable(id, machine.Epoch))
            .Select(static id => (BlobPersistence?)new BlobPersistence(id))
            .FirstOrDefault();
    }

    /// <summary>Finds the object that an earlier request with the same idempotency key stored.</summary>
    public StoreStep.ReportExisting? FindRetriedStore() =>
        terms.Key?.Find(machine, terms.Blob) is { } retried ? new(null, retried.Id, retried.Blob.End) : null;

    public StoreStep.ReportInvalid? FindInvalidation() => _info?.Invalid is { } invalid ? new(Reference(invalid.Event)) : null;

    /// <summary>Finds a permanent copy, of any owner, that makes this store unnecessary.</summary>
    public StoreStep.ReportExisting? FindPermanentCopy() =>
        terms is { Permanent: true, Force: false } && _info?.PermanentCertified is { } copy && copy.End >= _end
            ? new(Reference(copy.Event), null, copy.End)
            : null;

    /// <summary>
    /// Recovers the result of an identical store whose gateway failed after certifying but before reporting. The object must match the
    /// request exactly, be certified after this request arrived, and be unknown to the blob's grain.
    /// </summary>
    public StoreStep.ReportCreated? FindUnreportedResult() =>
        _info?.Objects.Values.Select(AsUnreportedResult).FirstOrDefault(static result => result is not null);

    private StoreStep.ReportCreated? AsUnreportedResult(BlobObjectInfo known)
    {
        if (known.CertifiedEpoch is null || known.Deletable == terms.Permanent || !IsRequestedEnd(known.End))
            return null;
        if (FindEffectsSinceArrival(known.Event) is not { } effects || terms.Taken.Contains(known.Id))
            return null;
        IEnumerable<BlobCertified> certifications = effects.Events.Select(static emitted => emitted.Body).OfType<BlobCertified>();
        if (!certifications.Any(certified => !certified.IsExtension && certified.ObjectId == known.Id))
            return null;

        ObjectId? shared = terms.Share && effects.Created is [.., ObjectId last] ? last : null;
        return machine.FindBlobObject(shared ?? known.Id) is { } found && found.Id == known.Id
            && (terms.Share ? shared is not null && shared != known.Id : found.Owner == (terms.Receiver ?? terms.Account))
            && terms.Attributes.SequenceEqual((found.Attributes ?? BlobAttributes.Empty).Pairs)
                ? new StoreStep.ReportCreated(found.Id, shared)
                : null;
    }

    /// <summary>
    /// Returns the effects of an event's transaction if it ran after this request arrived, and null otherwise. The height is checked before
    /// the effects are decoded, because a popular blob has thousands of objects and the replica is locked.
    /// </summary>
    private TransactionEffects? FindEffectsSinceArrival(EventId id)
    {
        ReadOnlySpan<byte> bytes = machine.FindEffectsBytes(id.TransactionDigest);
        if (bytes.IsEmpty)
            return null;
        BcsReader reader = new(bytes);
        _ = TransactionDigest.Read(ref reader);
        return reader.U64() > terms.ArrivalHeight ? machine.FindEffects(id.TransactionDigest) : null;
    }

    /// <summary>Finds the account's usable object that needs the fewest additional epochs. Ties go to a certified object.</summary>
    public BlobObject? FindOwned() => _info?.Objects.Values
        .Where(known => known.Deletable == !terms.Permanent)
        .Select(known => machine.FindObject(known.Id))
        .OfType<BlobObject>()
        .Where(found => found.Owner == terms.Account && (found.CertifiedEpoch is null ? MayCertify(found) : MayKeep(found)))
        .OrderBy(MissingEpochs).ThenBy(static found => found.CertifiedEpoch is null)
        .FirstOrDefault();

    /// <summary>Finds a reservation of the account that fits exactly, if the request allows reuse.</summary>
    public ObjectId? FindSpace() => !terms.ReuseResources ? null : machine.OwnedReservations(terms.Account).Take(MaxReservations)
        .FirstOrDefault(space => space.Covers(machine.Epoch) && space.End == _end && space.Size == terms.EncodedLength)?.Id;

    /// <summary>Whether the store may take over a registration whose client disconnected or whose gateway failed.</summary>
    private bool MayCertify(BlobObject found) => terms.ReuseResources || IsRequestedEnd(found.End) || terms.Key?.IsOn(found) == true;

    /// <summary>
    /// Whether the store may reuse a certified object. The original client still relies on the object, so it must not be transferred or
    /// lose its idempotency key.
    /// </summary>
    private bool MayKeep(BlobObject found) =>
        terms is { ReuseResources: true, Force: false, Share: false, Receiver: null }
        && (terms.Key is null || !IdempotencyKey.IsOnAny(found));

    /// <summary>
    /// Returns whether an end epoch matches the requested lifetime, counted from any epoch during which the store was waiting.
    /// </summary>
    private bool IsRequestedEnd(Epoch end) => end > machine.Epoch && end >= terms.Epoch.Plus(terms.Epochs) && end <= _end;

    /// <summary>Returns the number of epochs to add. A retry adds none, and keeps the lifetime that the first attempt paid for.</summary>
    public uint MissingEpochs(BlobObject found) =>
        found.End >= _end || terms.Key?.IsOn(found) == true ? 0 : _end.Value - found.End.Value;

    private static LedgerEventId Reference(EventId id) => new(id.TransactionDigest.ToString(), id.EventIndex);
}
