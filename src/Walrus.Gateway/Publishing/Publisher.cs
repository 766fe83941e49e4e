using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;
using Walrus.Client.Storing;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Authentication;
using Walrus.Gateway.Http;
using Walrus.Grains.Blobs;
using Walrus.Ledger.Accounts;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// Stores blobs (HTTP API 5.1, control plane 6.2). Each store encodes its blob and joins the <see cref="BlobGrain"/>. It then either shares
/// the result of an identical store, or leads and has a <see cref="StoreExecutor"/> execute the grain's steps.
/// </summary>
internal sealed partial class Publisher(
    Ed25519Account payer, Func<BlobId, IBlobStoreGrain> grains, LedgerReplica replica,
    ILedgerOrderer ledger, CommitteeDirectory committees,
    AccountSubmitters submitters, BlobUploader uploader, HolderProbe holders, ConcurrencyLimiter limiter,
    TimeProvider time, ILogger<Publisher> logger, Blocklist? blocked = null)
{
    private readonly AccountSubmitter _submitter = submitters.For(payer);
    private readonly CommitteeWork _committeeWork = new(replica, committees);
    private readonly UploadsFirst _uploadsFirst = new();

    /// <inheritdoc cref="GatewaySettings.BurnsAfterStore"/>
    public bool BurnsAfterStore { get; init; }

    /// <summary>Says when a store stops waiting for its blob's grain.</summary>
    public SilentProcesses Silent { get; init; } = submitters.Silent;

    /// <summary>The network's encoding.</summary>
    public RedStuffParameters Parameters => committees.Current.Parameters;

    /// <summary>Returns the lifetime of a store that names none. It is the same as in the clients, as far as the token allows.</summary>
    public uint DefaultEpochs(AdmittedToken? token)
    {
        uint usual = replica.Read(static machine =>
            StoreOrder.UsualEpochs(TimeSpan.FromMilliseconds(machine.Genesis.EpochDurationMs), machine.Genesis.MaxEpochsAhead));
        return token?.FitEpochs(usual) ?? usual;
    }

    /// <summary>Returns the arrival time and block height for a request that is received now.</summary>
    public Arrival Now() => new(time.GetTimestamp(), replica.Read(static machine => machine.Head.Header.Height));

    /// <summary>
    /// Stores the bytes, which must remain valid until the task completes. Identical concurrent operations run only once, even across
    /// gateways.
    /// </summary>
    /// <exception cref="RefusalException">
    /// The number of epochs exceeds the limit, the blob is blocked, or an identical operation failed.
    /// </exception>
    public Task<PublishOutcome> StoreAsync(
        IBlobSource source, StoreRequest request, Arrival arrival, CancellationToken cancellationToken) =>
        StoreAsync(() => Task.FromResult(source), request, arrival, cancellationToken);

    /// <summary>Stores a blob whose content is created only after the concurrency limiter has admitted the operation.</summary>
    public async Task<PublishOutcome> StoreAsync(
        Func<Task<IBlobSource>> assemble, StoreRequest request, Arrival arrival, CancellationToken cancellationToken)
    {
        RequireAllowed(request);
        IBlobSource source;
        StoreTicket store;
        using (await limiter.AcquireAsync(1, cancellationToken))
        {
            source = await assemble();
            using IDisposable admission = await uploader.AdmitAsync(source, cancellationToken);
            using PreparedBlob prepared = await uploader.PrepareAsync(Parameters, request.Encoding, source, cancellationToken);
            store = CreateTicket(prepared.Metadata, request, arrival);
            if (await store.JoinAsync(wait: false, cancellationToken) is { } shared)
                return shared;
            if (store.Leads)
                return await store.LeadAsync(() => RunAsync(store, prepared, cancellationToken));
        }

        return await WaitAsync(store, source, cancellationToken);
    }

    /// <summary>Stores a blob that the nodes probably already hold. The source is read only if some nodes lack it.</summary>
    public Task<PublishOutcome> StoreAgainAsync(
        VerifiedBlobMetadata metadata, IBlobSource source, StoreRequest request, CancellationToken cancellationToken) =>
        WaitAsync(CreateTicket(metadata, request, Now()), source, cancellationToken);

    /// <summary>Checks that the ledger allows the request's encoding and lifetime.</summary>
    /// <exception cref="RefusalException">The network does not allow the encoding, or the number of epochs is out of range.</exception>
    public void RequireAllowed(StoreRequest request)
    {
        if (replica.Read(machine => machine.ExplainMissing(request.Encoding)) is { } cause)
            throw new RefusalException(ErrorStatus.FailedPrecondition, "UNSUPPORTED_ENCODING_TYPE", cause);
        if (request.Receiver is { } receiver)
            replica.RequireNoObjectAt(receiver);
        uint epochs = request.Epochs;
        uint max = replica.Read(static machine => machine.Genesis.MaxEpochsAhead);
        if (epochs < 1 || epochs > max)
            throw new RefusalException(ErrorStatus.InvalidArgument, "INVALID_EPOCHS", $"epochs must be from 1 to {max}, not {epochs}");
    }

    private StoreTicket CreateTicket(VerifiedBlobMetadata metadata, StoreRequest request, Arrival arrival)
    {
        if (blocked?.Contains(metadata.BlobId) == true)
            throw Refusals.Blocked(metadata.BlobId);
        return new StoreTicket(grains(metadata.BlobId), replica, Silent, time, logger)
        {
            Metadata = metadata,
            Request = request,
            Account = _submitter.Address,
            Epoch = committees.Current.Epoch,
            Arrival = arrival,
            Burns = BurnsAfterStore && request is { Share: false, Receiver: null, Key: null },
        };
    }

    /// <summary>
    /// Waits for the leader to finish, without keeping any slivers in memory. If this operation becomes the leader instead, it encodes the
    /// slivers that the nodes are still missing.
    /// </summary>
    private async Task<PublishOutcome> WaitAsync(StoreTicket store, IBlobSource source, CancellationToken cancellationToken)
    {
        while (!store.Leads)
        {
            if (await store.JoinAsync(wait: true, cancellationToken) is { } shared)
                return shared;
        }

        return await store.LeadAsync(async () =>
        {
            using RateLimitLease lease = await limiter.AcquireAsync(1, cancellationToken);
            using IDisposable admission = await uploader.AdmitAsync(source, cancellationToken);
            using PreparedBlob withoutSlivers = new(store.Metadata, source);
            return await RunAsync(store, withoutSlivers, cancellationToken);
        });
    }

    private Task<PublishOutcome> RunAsync(StoreTicket store, PreparedBlob blob, CancellationToken cancellationToken)
    {
        StoreTransactions transactions = new(store, _submitter, ledger, replica, _uploadsFirst, logger);
        StoreExecutor executor = new(store, blob, transactions, uploader, holders, _committeeWork, replica, time, logger);
        bool mayUploadFirst = store.Request is { IsFresh: true, FailsFast: true, Share: false, Receiver: null }
            && _uploadsFirst.IsAllowed && uploader.CanUploadUnregistered(blob, committees.Current);
        return executor.RunAsync(new StoreProgress(MayUploadFirst: mayUploadFirst), cancellationToken);
    }
}
