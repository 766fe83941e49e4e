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
    /// <summary>None: the ledger has the answer.</summary>
    public sealed record Done(PublishOutcome Outcome) : StoreStep;

    /// <summary>Extend a certified object of the account.</summary>
    public sealed record Extend(BlobObject Blob, uint Epochs) : StoreStep;

    /// <summary>Register an object, in space of the account or in new space, then certify it.</summary>
    public sealed record Register(ObjectId? Space) : StoreStep;

    /// <summary>Upload and certify a registered object, for which this store has paid <paramref name="Cost"/>.</summary>
    public sealed record Certify(ObjectId Object, ResourceOperation Operation, ulong Cost) : StoreStep;
}

/// <summary>
/// Decides from one state of the ledger what a store still has to do (HTTP API 5.1). The ledger is the only record of a store's progress,
/// so the same decision starts a new store and resumes that of a dead gateway.
/// </summary>
internal sealed class StorePlanner(LedgerMachine machine, StoreTicket store)
{
    // The replica is locked during the search, and anyone can send the account reservations.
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
        // Only a client that asked for reuse expects its names in the answer.
        ResourceOperation operation = !_request.ReuseResources ? FromScratch
            : missing == 0 ? new ResourceOperation.ReuseRegistration(store.EncodedLength)
            : new ResourceOperation.ReuseAndExtend(store.EncodedLength, missing, WasCertified: false);
        return new StoreStep.Certify(owned.Id, operation, Cost: 0);
    }

    /// <summary>A registration for which the nodes confirm the blob; null if it has none that is still running.</summary>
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
    /// The result of an equal store whose gateway died between the certificate and its report: an object exactly as requested, certified
    /// after this request arrived, that the blob's grain does not know.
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

    /// <summary>Reads the height before it decodes the rest: a popular blob has thousands of objects, and the replica is locked.</summary>
    private TransactionEffects? FindEffectsSinceArrival(EventId id)
    {
        ReadOnlySpan<byte> bytes = machine.FindEffectsBytes(id.TransactionDigest);
        if (bytes.IsEmpty)
            return null;
        BcsReader reader = new(bytes);
        _ = TransactionDigest.Read(ref reader);
        return reader.U64() > store.Arrival.Height ? machine.FindEffects(id.TransactionDigest) : null;
    }

    /// <summary>The usable object of the account that needs the fewest extra epochs, a certified one first.</summary>
    private BlobObject? FindOwned(BlobInfo info) => info.Objects.Values
        .Where(known => known.Deletable == !_request.Permanent)
        .Select(known => machine.FindObject(known.Id))
        .OfType<BlobObject>()
        .Where(found => found.Owner == store.Account && (found.CertifiedEpoch is null ? MayCertify(found) : MayKeep(found)))
        .OrderBy(MissingEpochs).ThenBy(static found => found.CertifiedEpoch is null)
        .FirstOrDefault();

    private ObjectId? FindSpace() => !_request.ReuseResources ? null : machine.OwnedReservations(store.Account).Take(MaxReservations)
        .FirstOrDefault(space => space.Covers(machine.Epoch) && space.End == _end && space.Size == store.EncodedLength)?.Id;

    /// <summary>Whether the store may take over a registration whose client left or whose gateway died.</summary>
    private bool MayCertify(BlobObject found) => _request.ReuseResources || IsRequestedEnd(found.End) || _request.Key?.IsOn(found) == true;

    /// <summary>
    /// Whether the store may share a certified object. Its first client still relies on it, so it is not given away and keeps its key.
    /// </summary>
    private bool MayKeep(BlobObject found) =>
        _request is { ReuseResources: true, Force: false, Share: false, Receiver: null }
        && (_request.Key is null || !IdempotencyKey.IsOnAny(found));

    /// <summary>The lifetime may count from any epoch in which the store has waited.</summary>
    private bool IsRequestedEnd(Epoch end) => end > machine.Epoch && end >= store.Epoch.Plus(_request.Epochs) && end <= _end;

    /// <summary>A retry gets what the first attempt paid for.</summary>
    private uint MissingEpochs(BlobObject found) =>
        found.End >= _end || _request.Key?.IsOn(found) == true ? 0 : _end.Value - found.End.Value;

    private static EventReference Reference(EventId id) => new(id.TransactionDigest.ToString(), id.EventIndex);
}
