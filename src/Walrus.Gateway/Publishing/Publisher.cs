using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Committees;
using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Http;
using Walrus.Grains.Contracts.Blobs;
using Walrus.Grains.Ledger;
using Walrus.Grains.Placement;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// The way of a write (HTTP API 5.1, control plane 6.2): blob id, registration, slivers to the nodes, certificate. A registered
/// blob whose upload fails stays registered and paid for until its end, is never shown as certified, and serves the next store of the blob.
/// </summary>
internal sealed partial class Publisher(
    Func<BlobId, IBlobGrain> blobs, LedgerReplica replica, CommitteeDirectory committees, AccountSubmitter submitter, BlobUploader uploader,
    ConcurrencyLimiter places, TimeProvider time, ILogger<Publisher> logger, Blocklist? blocked = null, bool burnsAfterStore = false)
{
    private readonly StoresInProgress _stores = new();
    private readonly RecentStores _recent = new(time);
    private readonly CommitteeWork _committeeWork = new(replica, committees);
    private readonly OwnedResources _owned = new(replica, submitter.Address);

    /// <summary>The network's encoding.</summary>
    public RedStuffParameters Parameters => committees.Current.Parameters;

    /// <summary>
    /// Stores the bytes. The same store made at the same time is carried out once, for all who asked for it.
    /// </summary>
    /// <param name="source">The bytes; in use until the task has completed.</param>
    /// <param name="request">What was asked for.</param>
    /// <param name="begun">The clock's timestamp when the request came.</param>
    /// <param name="cancellation">The client has gone.</param>
    /// <exception cref="RefusalException">The ledger does not sell so many epochs; or the blob is blocked here.</exception>
    public Task<StoreOutcome> StoreAsync(IBlobSource source, StoreRequest request, long begun, CancellationToken cancellation) =>
        StoreAsync(() => Task.FromResult(source), request, begun, cancellation);

    /// <summary>As the other overload, of bytes that are put together when it is their turn.</summary>
    public async Task<StoreOutcome> StoreAsync(Func<Task<IBlobSource>> source, StoreRequest request, long begun, CancellationToken cancellation)
    {
        RequireLifetime(request.Epochs);
        SharedStore store;
        using (await places.AcquireAsync(1, cancellation))
        using (PreparedBlob prepared = await uploader.PrepareAsync(Parameters, await source(), cancellation))
        {
            if (blocked?.Contains(prepared.Metadata.BlobId) == true)
                throw Refusals.Blocked(prepared.Metadata.BlobId);
            StoreKey key = new(prepared.Metadata.BlobId, committees.Current.Epoch, request);
            store = _stores.Enter(key, out bool leads);
            if (leads)
                return await LeadAsync(store, key, prepared, begun, cancellation);
        }

        return await store.WaitAsync(cancellation);
    }

    /// <exception cref="RefusalException">The ledger does not sell so many epochs.</exception>
    public void RequireLifetime(uint epochs)
    {
        uint most = replica.Read(static machine => machine.Genesis.MaxEpochsAhead);
        if (epochs < 1 || epochs > most)
            throw new RefusalException(ErrorStatus.InvalidArgument, "INVALID_EPOCHS", $"epochs must be from 1 to {most}, not {epochs}");
    }

    private async Task<StoreOutcome> LeadAsync(SharedStore store, StoreKey key, PreparedBlob prepared, long begun, CancellationToken cancellation)
    {
        try
        {
            return await store.LeadAsync(stop => StoreOnceAsync(prepared, key, begun, stop), cancellation);
        }
        finally
        {
            _stores.End(key, store);
        }
    }

    private async Task<StoreOutcome> StoreOnceAsync(PreparedBlob prepared, StoreKey key, long begun, CancellationToken cancellation)
    {
        bool isBurned = burnsAfterStore && key.Request is { Share: false, Receiver: null, Key: null };
        // Its owner may have deleted it since.
        if (_recent.Find(key, begun) is { } same && (isBurned || replica.Read(machine => machine.FindBlobObject(same.SharedBlob ?? same.Blob.Id)) is not null))
            return same;
        if (key.Request.Key is { } idempotency && replica.Read(machine => idempotency.Find(machine, key.Blob)) is { } before)
            return new StoreOutcome.AlreadyCertified(key.Blob, null, before.Id, before.Blob.End);
        StoreOutcome outcome = await StoreAsync(prepared, key.Request, cancellation);
        if (outcome is not StoreOutcome.NewlyCreated created)
            return outcome;
        _recent.Add(key, created);
        if (isBurned)
            await BurnAsync(created.Blob);
        return outcome;
    }

    /// <summary>Destroys a blob object that nobody needs. The blob is stored all the same: if the ledger does not take this, the object stays.</summary>
    private async Task BurnAsync(LedgerBlob blob)
    {
        try
        {
            await submitter.SubmitAsync(new TransactionBuilder().Add(new BurnBlob(blob.Id)), CancellationToken.None);
        }
        catch (Exception kept) when (kept is LedgerRefusedException or LedgerSilentException)
        {
            Log.NotBurned(logger, blob.Id, kept.Message);
        }
    }

    private async Task<StoreOutcome> StoreAsync(PreparedBlob prepared, StoreRequest request, CancellationToken cancellation)
    {
        VerifiedBlobMetadata metadata = prepared.Metadata;
        IBlobGrain blob = blobs(metadata.BlobId);
        Guid operation = Guid.CreateVersion7();
        StoreIntent intent = new(operation, request.Epochs, request.Permanent, request.Force);
        StorePlan plan = await LostActor.RepeatAsync(() => blob.PlanAsync(intent), time, cancellation);
        if (plan.Invalid is { } invalid)
            return new StoreOutcome.MarkedInvalid(metadata.BlobId, new EventReference(invalid.TransactionDigest, invalid.Sequence));
        if (plan.Existing is { } existing)
            return new StoreOutcome.AlreadyCertified(metadata.BlobId, new EventReference(existing.Event.TransactionDigest, existing.Event.Sequence), null, existing.EndEpoch);
        ulong encoded = (ulong)metadata.Parameters.EncodedLength(metadata.UnencodedLength);
        OwnedBlob? owned = _owned.FindBlob(metadata.BlobId, request);
        if (owned is { Blob.CertifiedEpoch: not null })
            return await ExtendAsync(owned, encoded, request);
        Registration registration = owned is null ? await RegisterAsync(blob, operation, metadata, encoded, request) : Reuse(owned, encoded, request);
        try
        {
            return await UploadAndCertifyAsync(blob, operation, prepared, registration, request, cancellation);
        }
        catch (LifetimeOverException) when (registration.Operation is ResourceOperation.ReuseAndExtend)
        {
            // Only the old registration has ended: the client has asked for more.
            return await StoreAsync(prepared, request, cancellation);
        }
    }

    /// <summary>Has a certified object of the publisher last as long as was asked for. The nodes have its data.</summary>
    private async Task<StoreOutcome> ExtendAsync(OwnedBlob owned, ulong encoded, StoreRequest request)
    {
        BlobObject blob = owned.Blob;
        List<Command> commands = [.. request.Attributes.Pairs
            .Where(pair => blob.Attributes?.Find(pair.Key) != pair.Value)
            .Select(pair => new SetAttribute(blob.Id, pair.Key, pair.Value))];
        if (owned.MissingEpochs > 0)
            commands.Add(new ExtendBlob(blob.Id, owned.MissingEpochs));
        TransactionEffects? effects = commands.Count == 0 ? null
            : await submitter.SubmitAsync(commands.Aggregate(new TransactionBuilder(), static (all, command) => all.Add(command)), CancellationToken.None);
        return owned.MissingEpochs == 0
            ? new StoreOutcome.AlreadyCertified(blob.BlobId, null, blob.Id, blob.End)
            : Created(new Registration(blob.Id, new ResourceOperation.ReuseAndExtend(encoded, owned.MissingEpochs, WasCertified: true), 0), effects!, request);
    }

    private async Task<Registration> RegisterAsync(IBlobGrain blob, Guid operation, VerifiedBlobMetadata metadata, ulong encoded, StoreRequest request)
    {
        TransactionBuilder commands = new();
        StorageReservation? owned = _owned.FindSpace(encoded, request);
        ObjectArgument space = owned?.Id ?? default(ObjectArgument);
        if (owned is null)
            commands.Add(new ReserveSpace(encoded, request.Epochs), out space);
        commands.Add(new RegisterBlob(
            space, metadata.BlobId, metadata.Metadata.ComputeRoot(), (ulong)metadata.UnencodedLength, (byte)EncodingType.RS2, Deletable: !request.Permanent), out ObjectArgument registered);
        // A retry has to know the registration by its key, whatever became of the upload.
        if (request.Key is not null)
            commands.Add(new ReplaceAttributes(registered, request.Attributes));
        // Not to be cancelled: the next store of this blob has to find the registration, or know that there is none.
        TransactionEffects effects = await submitter.SubmitAsync(commands, submission => blob.RegisterAsync(operation, submission), CancellationToken.None);
        // The reservation is created first and wrapped by the blob, which is the last object created.
        return new Registration(
            effects.Created[^1],
            owned is null ? new ResourceOperation.FromScratch(encoded, request.Epochs) : new ResourceOperation.ReuseStorage(encoded),
            effects.Cost.Storage + effects.Cost.Write);
    }

    /// <summary>A registration that has been paid for. Only requests that allow reuse are told of it: other clients need not know the word.</summary>
    private static Registration Reuse(OwnedBlob owned, ulong encoded, StoreRequest request)
    {
        ResourceOperation operation = !request.ReuseResources ? new ResourceOperation.FromScratch(encoded, request.Epochs)
            : owned.MissingEpochs == 0 ? new ResourceOperation.ReuseRegistration(encoded)
            : new ResourceOperation.ReuseAndExtend(encoded, owned.MissingEpochs, WasCertified: false);
        return new Registration(owned.Blob.Id, operation, 0);
    }

    /// <summary>Uploads to the committee of the epoch, or of the next when it ends meanwhile; all within one deadline and for one registration.</summary>
    private Task<StoreOutcome> UploadAndCertifyAsync(
        IBlobGrain blob, Guid operation, PreparedBlob prepared, Registration registration, StoreRequest request, CancellationToken cancellation)
    {
        BlobPersistence persistence = new(request.Permanent ? null : registration.Object);
        long start = time.GetTimestamp();
        return _committeeWork.RunAsync<StoreOutcome>(
            async (committee, stop) =>
            {
                RequireAlive(registration.Object, committee.Epoch);
                UploadResult upload = await uploader.UploadAsync(prepared, committee, persistence, uploader.Deadline - time.GetElapsedTime(start), stop);
                TransactionEffects effects = await CertifyAsync(blob, operation, registration, upload, committee, request);
                return Created(registration, effects, request);
            },
            ended => Log.EpochChanged(logger, prepared.Metadata.BlobId, ended),
            cancellation);
    }

    private void RequireAlive(ObjectId blobObject, Epoch now)
    {
        if (replica.Read(machine => machine.FindBlobObject(blobObject)) is { } registered && registered.End <= now)
            throw new LifetimeOverException(registered.BlobId, registered.End);
    }

    private Task<TransactionEffects> CertifyAsync(
        IBlobGrain blob, Guid operation, Registration registration, UploadResult upload, CommitteeSnapshot committee, StoreRequest request)
    {
        ObjectId blobObject = registration.Object;
        Certificate certificate = upload.Certificate.ForLedger(committee.Members.Length);
        TransactionBuilder commands = new TransactionBuilder().Add(new CertifyBlob(blobObject, certificate));
        // The ledger prolongs only what is certified.
        if (registration.Operation is ResourceOperation.ReuseAndExtend extension)
            commands.Add(new ExtendBlob(blobObject, extension.EpochsExtended));
        if (!request.Attributes.Pairs.IsEmpty)
            commands.Add(new ReplaceAttributes(blobObject, request.Attributes));
        if (request.Share)
            commands.Add(new ShareBlob(blobObject));
        if (request.Receiver is { } receiver)
            commands.Add(new TransferObject(blobObject, receiver));
        string[] lagging = [.. upload.Nodes.Where(static node => node.State != NodeUploadState.Confirmed).Select(static node => node.Member.Name)];
        return submitter.SubmitAsync(commands, submission => blob.CertifyAsync(operation, submission, lagging), CancellationToken.None);
    }

    private StoreOutcome.NewlyCreated Created(Registration registration, TransactionEffects last, StoreRequest request)
    {
        ObjectId? shared = request.Share ? last.Created[^1] : null;
        BlobObject found = replica.Read(machine => machine.FindBlobObject(shared ?? registration.Object))
            ?? throw new InvalidOperationException($"The blob object {registration.Object} is certified, but not on the ledger.");
        LedgerBlob view = new(
            found.Id, found.BlobId, found.Size, found.RegisteredEpoch, found.CertifiedEpoch, found.Deletable,
            new LedgerStorage(found.Storage.Id, found.Storage.Start, found.Storage.End, found.Storage.Size), Attributes: []);
        return new StoreOutcome.NewlyCreated(view, registration.Operation, registration.Cost + last.Cost.Storage, shared);
    }

    /// <summary>A blob object to be certified, how it was come by, and what has been paid for it.</summary>
    private sealed record Registration(ObjectId Object, ResourceOperation Operation, ulong Cost);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Information, "Epoch {Epoch} ended before blob {Blob} was certified: asking the next committee to confirm it.")]
        public static partial void EpochChanged(ILogger logger, BlobId blob, Epoch epoch);

        [LoggerMessage(2, LogLevel.Warning, "Blob object {Blob} was to be destroyed after its store, and stays: {Cause}")]
        public static partial void NotBurned(ILogger logger, ObjectId blob, string cause);
    }
}
