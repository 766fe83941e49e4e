using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Events;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;

namespace Walrus.Gateway.Publishing;

/// <summary>The work that is left for a store.</summary>
internal abstract record StoreStep
{
    /// <summary>No work is left, because the result is already on the ledger.</summary>
    public sealed record Done(PublishOutcome Outcome) : StoreStep;

    /// <summary>Extend a certified object of the account.</summary>
    public sealed record Extend(BlobObject Blob, uint Epochs) : StoreStep;

    /// <summary>Register an object in a reservation that the account owns or in a new one, and then certify it.</summary>
    public sealed record Register(ObjectId? Space) : StoreStep;

    /// <summary>Upload and certify a registered object, for which this store has paid <paramref name="Cost"/>.</summary>
    public sealed record Certify(ObjectId Object, ResourceOperation Operation, ulong Cost) : StoreStep;
}

/// <summary>
/// Determines the remaining work of a store from the ledger's state (HTTP API 5.1). The ledger is the only record of a store's progress, so
/// the same logic starts a new store and resumes the store of a failed gateway.
/// </summary>
internal sealed class StorePlanner(LedgerMachine machine, StoreTicket store)
{
    // Limits the search for a reservation, because the search holds the replica's lock and anyone can send reservations to the account.
    private const int MaxReservations = 1000;

    private readonly StoreRequest _request = store.Request;
    private readonly Epoch _end = machine.Epoch.Plus(store.Request.Epochs);

    private ResourceOperation FromScratch => new ResourceOperation.FromScratch(store.EncodedLength, _request.Epochs);

    public StoreStep Plan()
    {
        BlobInfo? info = machine.FindBlob(store.Blob);
        if (info is null)
            return new StoreStep.Register(FindSpace());
        if (FindOutcome(info) is { } outcome)
            return new StoreStep.Done(outcome);
        if (FindOwned(info) is not { } owned)
            return new StoreStep.Register(FindSpace());
        uint missing = MissingEpochs(owned);
        if (owned.CertifiedEpoch is not null)
            return new StoreStep.Extend(owned, missing);
        // Report a reuse operation only if the client requested reuse, because other clients do not expect these operation names.
        ResourceOperation operation = !_request.ReuseResources ? FromScratch
            : missing == 0 ? new ResourceOperation.ReuseRegistration(store.EncodedLength)
            : new ResourceOperation.ReuseAndExtend(store.EncodedLength, missing, WasCertified: false);
        return new StoreStep.Certify(owned.Id, operation, Cost: 0);
    }

    /// <summary>Finds a registration for which the nodes would confirm the blob, or null if none is still active.</summary>
    public BlobPersistence? FindConfirmable()
    {
        if (machine.FindBlob(store.Blob) is not { } info)
            return null;
        IEnumerable<ObjectId?> registrations = info.Objects.Keys.Select(static id => (ObjectId?)id).Prepend(null);
        return registrations.Where(id => info.IsConfirmable(id, machine.Epoch))
            .Select(static id => (BlobPersistence?)new BlobPersistence(id))
            .FirstOrDefault();
    }

    private PublishOutcome? FindOutcome(BlobInfo info)
    {
        if (_request.Key?.Find(machine, store.Blob) is { } retried)
            return new PublishOutcome.AlreadyCertified(store.Blob, null, retried.Id, retried.Blob.End);
        if (info.Invalid is { } invalid)
            return new PublishOutcome.MarkedInvalid(store.Blob, Reference(invalid.Event));
        if (info.Objects.Values.Select(AsUnreportedResult).FirstOrDefault(static result => result is not null) is { } unreported)
            return unreported;
        return _request is { Permanent: true, Force: false } && info.PermanentCertified is { } copy && copy.End >= _end
            ? new PublishOutcome.AlreadyCertified(store.Blob, Reference(copy.Event), null, copy.End)
            : null;
    }

    /// <summary>
    /// Recovers the result of an identical store whose gateway failed after certifying but before reporting. The object must match the
    /// request exactly, be certified after this request arrived, and be unknown to the blob's grain.
    /// </summary>
    private PublishOutcome.NewlyCreated? AsUnreportedResult(BlobObjectInfo known)
    {
        if (known.CertifiedEpoch is null || known.Deletable == _request.Permanent || !IsRequestedEnd(known.End))
            return null;
        if (FindEffectsSinceArrival(known.Event) is not { } effects || store.Taken.Contains(known.Id))
            return null;
        IEnumerable<BlobCertified> certifications = effects.Events.Select(static emitted => emitted.Body).OfType<BlobCertified>();
        if (!certifications.Any(certified => !certified.IsExtension && certified.ObjectId == known.Id))
            return null;

        ObjectId? shared = _request.Share && effects.Created is [.., ObjectId last] ? last : null;
        return machine.FindBlobObject(shared ?? known.Id) is { } found && found.Id == known.Id
            && (_request.Share ? shared is not null && shared != known.Id : found.Owner == (_request.Receiver ?? store.Account))
            && _request.Attributes.Equals(found.Attributes ?? BlobAttributes.Empty)
                ? PublishOutcome.NewlyCreated.Of(found, FromScratch, cost: 0, shared)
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
        return reader.U64() > store.Arrival.Height ? machine.FindEffects(id.TransactionDigest) : null;
    }

    /// <summary>Finds the account's usable object that needs the fewest additional epochs. Ties go to a certified object.</summary>
    private BlobObject? FindOwned(BlobInfo info) => info.Objects.Values
        .Where(known => known.Deletable == !_request.Permanent)
        .Select(known => machine.FindObject(known.Id))
        .OfType<BlobObject>()
        .Where(found => found.Owner == store.Account && (found.CertifiedEpoch is null ? MayCertify(found) : MayKeep(found)))
        .OrderBy(MissingEpochs).ThenBy(static found => found.CertifiedEpoch is null)
        .FirstOrDefault();

    private ObjectId? FindSpace() => !_request.ReuseResources ? null : machine.OwnedReservations(store.Account).Take(MaxReservations)
        .FirstOrDefault(space => space.Covers(machine.Epoch) && space.End == _end && space.Size == store.EncodedLength)?.Id;

    /// <summary>Whether the store may take over a registration whose client disconnected or whose gateway failed.</summary>
    private bool MayCertify(BlobObject found) => _request.ReuseResources || IsRequestedEnd(found.End) || _request.Key?.IsOn(found) == true;

    /// <summary>
    /// Whether the store may reuse a certified object. The original client still relies on the object, so it must not be transferred or
    /// lose its idempotency key.
    /// </summary>
    private bool MayKeep(BlobObject found) =>
        _request is { ReuseResources: true, Force: false, Share: false, Receiver: null }
        && (_request.Key is null || !IdempotencyKey.IsOnAny(found));

    /// <summary>
    /// Returns whether an end epoch matches the requested lifetime, counted from any epoch during which the store was waiting.
    /// </summary>
    private bool IsRequestedEnd(Epoch end) => end > machine.Epoch && end >= store.Epoch.Plus(_request.Epochs) && end <= _end;

    /// <summary>Returns the number of epochs to add. A retry adds none, and keeps the lifetime that the first attempt paid for.</summary>
    private uint MissingEpochs(BlobObject found) =>
        found.End >= _end || _request.Key?.IsOn(found) == true ? 0 : _end.Value - found.End.Value;

    private static EventReference Reference(EventId id) => new(id.TransactionDigest.ToString(), id.EventIndex);
}
