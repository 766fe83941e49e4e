using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Committees;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Http;
using Walrus.Grains.Contracts.Blobs;
using Walrus.Grains.Contracts.Ledger;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// Stores blobs (HTTP API 5.1, control plane 6.2). Each store encodes its blob and asks the blob's grain to elect a leader among concurrent
/// stores. The leader registers, uploads and certifies the blob. If the upload fails, the next store of the blob reuses the paid
/// registration.
/// </summary>
internal sealed partial class Publisher(
    Ed25519Account payer, Func<BlobId, IBlobStoreGrain> grains, LedgerReplica replica,
    ILedgerOrderer ledger, CommitteeDirectory committees,
    AccountSubmitters submitters, BlobUploader uploader, HolderProbe holders, ConcurrencyLimiter limiter,
    TimeProvider time, ILogger<Publisher> logger, Blocklist? blocked = null)
{
    // The minimum number of plans to try before giving up. A plan becomes stale only if a second leader acts, the orderer changes, or a
    // reused registration expires.
    private const int MinPlans = 10;

    // Planning is also retried for a minimum time, because a competing store's payment can wait ten seconds for a lower fee.
    private static readonly TimeSpan PlanningTime = TimeSpan.FromSeconds(15), BlockWait = TimeSpan.FromSeconds(1);

    private readonly AccountSubmitter _submitter = submitters.For(payer);
    private readonly CommitteeWork _committeeWork = new(replica, committees);

    private delegate Task<UploadResult> SendSlivers(
        CommitteeSnapshot committee, BlobPersistence persistence, TimeSpan timeout, CancellationToken cancellationToken);

    /// <inheritdoc cref="GatewaySettings.BurnsAfterStore"/>
    public bool BurnsAfterStore { get; init; }

    /// <summary>The network's encoding.</summary>
    public RedStuffParameters Parameters => committees.Current.Parameters;

    /// <summary>Returns the arrival time and block height for a request that is received now.</summary>
    public Arrival Now() => new(time.GetTimestamp(), replica.Read(static machine => machine.Head.Header.Height));

    /// <summary>
    /// Stores the bytes, which must remain valid until the task completes. Identical concurrent stores run only once, even across gateways.
    /// </summary>
    /// <exception cref="RefusalException">The epochs exceed the limit, the blob is blocked, or an identical store failed.</exception>
    public Task<PublishOutcome> StoreAsync(
        IBlobSource source, StoreRequest request, Arrival arrival, CancellationToken cancellationToken) =>
        StoreAsync(() => Task.FromResult(source), request, arrival, cancellationToken);

    /// <summary>Stores bytes that are assembled only when the limiter admits the store.</summary>
    public async Task<PublishOutcome> StoreAsync(
        Func<Task<IBlobSource>> assemble, StoreRequest request, Arrival arrival, CancellationToken cancellationToken)
    {
        RequireLifetime(request.Epochs);
        IBlobSource source;
        StoreTicket store;
        using (await limiter.AcquireAsync(1, cancellationToken))
        {
            source = await assemble();
            using PreparedBlob prepared = await uploader.PrepareAsync(Parameters, source, cancellationToken);
            store = CreateTicket(prepared.Metadata, request, arrival);
            if (await store.JoinAsync(wait: false, cancellationToken) is { } shared)
                return shared;
            SendSlivers send = (committee, persistence, timeout, stop) =>
                uploader.UploadAsync(prepared, committee, persistence, timeout, stop);
            if (store.Leads)
                return await store.LeadAsync(() => RunAsync(store, send, cancellationToken));
        }

        return await WaitAsync(store, source, cancellationToken);
    }

    /// <summary>Stores a blob that the nodes probably already hold. The source is read only if some nodes lack it.</summary>
    public Task<PublishOutcome> StoreAgainAsync(
        VerifiedBlobMetadata metadata, IBlobSource source, StoreRequest request, CancellationToken cancellationToken) =>
        WaitAsync(CreateTicket(metadata, request, Now()), source, cancellationToken);

    /// <summary>Checks that the ledger allows storing a blob for this many epochs.</summary>
    /// <exception cref="RefusalException">The number of epochs is outside the range that the ledger allows.</exception>
    public void RequireLifetime(uint epochs)
    {
        uint max = replica.Read(static machine => machine.Genesis.MaxEpochsAhead);
        if (epochs < 1 || epochs > max)
            throw new RefusalException(ErrorStatus.InvalidArgument, "INVALID_EPOCHS", $"epochs must be from 1 to {max}, not {epochs}");
    }

    private StoreTicket CreateTicket(VerifiedBlobMetadata metadata, StoreRequest request, Arrival arrival)
    {
        if (blocked?.Contains(metadata.BlobId) == true)
            throw Refusals.Blocked(metadata.BlobId);
        return new StoreTicket(grains(metadata.BlobId), replica, time, logger)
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
    /// Waits for the leading store to finish, without keeping any slivers in memory. If this store becomes the leader instead, it encodes
    /// the slivers that the nodes still lack.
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
            return await RunAsync(
                store, (committee, persistence, _, stop) => uploader.UploadAsync(store.Metadata, source, committee, persistence, stop),
                cancellationToken);
        });
    }

    /// <summary>Runs the store as the leader. Each step returns null if a ledger change has made the plan stale.</summary>
    private async Task<PublishOutcome> RunAsync(StoreTicket store, SendSlivers send, CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        for (int plans = 1; ; plans++)
        {
            await store.RequireCaughtUpAsync(cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            Task nextBlock = replica.NextMove();
            PaymentFence fence = new(store.Blob, replica.Position);
            StoreStep? step = replica.Read(machine => new StorePlanner(machine, store).Plan());
            if (step is StoreStep.Extend or StoreStep.Done(PublishOutcome.AlreadyCertified))
                await EnsureReadableAsync(store, send, cancellationToken);
            if (step is StoreStep.Extend extension)
                step = await ExtendAsync(store, extension, fence);
            if (step is StoreStep.Register registration)
                step = await RegisterAsync(store, registration, fence);
            if (step is StoreStep.Certify certification)
                step = await UploadAndCertifyAsync(store, certification, send, cancellationToken);
            if (step is StoreStep.Done(PublishOutcome outcome))
            {
                if (store.Burns && outcome is PublishOutcome.NewlyCreated created)
                    await BurnAsync(created.Blob.Id);
                return outcome;
            }

            if (plans >= MinPlans && time.GetElapsedTime(started) >= PlanningTime)
                break;

            // Wait for the next block. Every new plan is rejected until the competing store's payment has been included in a block.
            await nextBlock.WaitAsync(BlockWait, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        throw new RefusalException(
            ErrorStatus.Unavailable, "TEMPORARILY_UNAVAILABLE",
            $"other stores of blob {store.Blob} keep overtaking this one; please try again");
    }

    /// <summary>Uploads a certified blob again if the nodes have lost it.</summary>
    private async Task EnsureReadableAsync(StoreTicket store, SendSlivers send, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        await _committeeWork.RunAsync(AttemptAsync, ended => Log.EpochChanged(logger, store.Blob, ended), cancellationToken);

        async Task<UploadResult?> AttemptAsync(CommitteeSnapshot committee, CancellationToken stop)
        {
            // If this is a retry and the blob has since ended, there is nothing to upload, and the caller only gets the earlier result.
            if (replica.Read(machine => new StorePlanner(machine, store).FindConfirmable()) is not { } persistence
                || await holders.IsReadableAsync(store.Blob, persistence, committee, stop))
                return null;
            return await send(committee, persistence, uploader.Deadline - time.GetElapsedTime(start), stop);
        }
    }

    private async Task<StoreStep?> ExtendAsync(StoreTicket store, StoreStep.Extend step, PaymentFence fence)
    {
        BlobObject blob = step.Blob;
        StoreStep.Done unchanged = new(new PublishOutcome.AlreadyCertified(blob.BlobId, null, blob.Id, blob.End));
        List<Command> commands = [.. store.Request.Attributes.Pairs
            .Where(pair => blob.Attributes?.Find(pair.Key) != pair.Value)
            .Select(pair => new SetAttribute(blob.Id, pair.Key, pair.Value))];
        if (step.Epochs > 0)
            commands.Add(new ExtendBlob(blob.Id, step.Epochs));
        if (commands.Count == 0)
            return unchanged;
        TransactionBuilder transaction = commands.Aggregate(new TransactionBuilder(), static (all, command) => all.Add(command));
        if (await PayAsync(transaction, fence) is not { } effects)
            return null;
        return step.Epochs == 0 ? unchanged
            : Created(
                blob.Id, shared: null, new ResourceOperation.ReuseAndExtend(store.EncodedLength, step.Epochs, WasCertified: true),
                CostOf(effects));
    }

    private async Task<StoreStep?> RegisterAsync(StoreTicket store, StoreStep.Register step, PaymentFence fence)
    {
        (VerifiedBlobMetadata metadata, StoreRequest request, ulong size) = (store.Metadata, store.Request, store.EncodedLength);
        TransactionEffects? effects = await (request.Space?.UseAsync(size, RegisterInAsync) ?? RegisterAsPlannedAsync());
        if (effects is null)
            return null;
        // The blob wraps the reservation, so it is the last object created.
        return new StoreStep.Certify(
            effects.Created[^1],
            step.Space is null ? new ResourceOperation.FromScratch(size, request.Epochs) : new ResourceOperation.ReuseStorage(size),
            CostOf(effects));

        Task<TransactionEffects?> RegisterAsPlannedAsync() => step.Space is { } owned
            ? RegisterInAsync(new TransactionBuilder(), owned)
            : RegisterInAsync(new TransactionBuilder().Add(new ReserveSpace(size, request.Epochs), out ObjectArgument bought), bought);

        Task<TransactionEffects?> RegisterInAsync(TransactionBuilder commands, ObjectArgument space)
        {
            (Bytes32 root, ulong length) = (metadata.Metadata.ComputeRoot(), (ulong)metadata.UnencodedLength);
            RegisterBlob register = new(space, store.Blob, root, length, (byte)EncodingType.RS2, Deletable: !request.Permanent);
            commands.Add(register, out ObjectArgument registered);
            // A retry has to find the registration by its key, even if the upload fails.
            if (request.Key is not null)
                commands.Add(new ReplaceAttributes(registered, request.Attributes));
            return PayAsync(commands, fence);
        }
    }

    /// <summary>
    /// Submits a payment. Returns null if another gateway has paid since the plan was made. This cannot be canceled, because the next
    /// leader should find the payment on the ledger.
    /// </summary>
    private async Task<TransactionEffects?> PayAsync(TransactionBuilder commands, PaymentFence fence)
    {
        try
        {
            return await _submitter.SubmitOnceAsync(commands, submission => ledger.SubmitAsync(submission with { Fence = fence }));
        }
        catch (LedgerRefusedException refused) when (refused.Reason == SubmissionRefusals.StalePlan)
        {
            return null;
        }
    }

    /// <summary>Uploads to the current committee, and again to the next one if the epoch ends first.</summary>
    private async Task<StoreStep?> UploadAndCertifyAsync(
        StoreTicket store, StoreStep.Certify step, SendSlivers send, CancellationToken cancellationToken)
    {
        BlobPersistence persistence = new(store.Request.Permanent ? null : step.Object);
        long start = time.GetTimestamp();
        try
        {
            return await _committeeWork.RunAsync(AttemptAsync, ended => Log.EpochChanged(logger, store.Blob, ended), cancellationToken);
        }
        catch (LedgerRefusedException)
            when (replica.Read(machine => machine.FindBlob(store.Blob)?.Objects.GetValueOrDefault(step.Object)?.CertifiedEpoch) is not null)
        {
            // The previous leader's certificate was still in flight, and has now been applied.
            return null;
        }

        async Task<StoreStep?> AttemptAsync(CommitteeSnapshot committee, CancellationToken stop)
        {
            // If a reused registration has expired, plan again, because the client still wants the later epochs.
            if (replica.Read(machine => machine.FindBlobObject(step.Object)) is { } registered && registered.End <= committee.Epoch)
                return step.Operation is ResourceOperation.ReuseAndExtend ? null : throw Expired(registered);
            UploadResult upload = await send(committee, persistence, uploader.Deadline - time.GetElapsedTime(start), stop);
            return await CertifyAsync(store.Request, step, upload.Certificate.ForLedger(committee.Members.Length));
        }
    }

    private async Task<StoreStep> CertifyAsync(StoreRequest request, StoreStep.Certify step, Certificate certificate)
    {
        TransactionBuilder commands = new TransactionBuilder().Add(new CertifyBlob(step.Object, certificate));
        // The ledger extends only certified objects.
        if (step.Operation is ResourceOperation.ReuseAndExtend extension)
            commands.Add(new ExtendBlob(step.Object, extension.EpochsExtended));
        if (!request.Attributes.Pairs.IsEmpty)
            commands.Add(new ReplaceAttributes(step.Object, request.Attributes));
        if (request.Share)
            commands.Add(new ShareBlob(step.Object));
        if (request.Receiver is { } receiver)
            commands.Add(new TransferObject(step.Object, receiver));
        TransactionEffects effects = await _submitter.SubmitOnceAsync(commands, ledger.SubmitAsync);
        return Created(step.Object, request.Share ? effects.Created[^1] : null, step.Operation, step.Cost + CostOf(effects));
    }

    /// <summary>
    /// Returns a transaction's total cost. A store transfers no WAL, so <c>Cost.Other</c> contains only the transaction fee.
    /// </summary>
    private static ulong CostOf(TransactionEffects effects) => effects.Cost.Storage + effects.Cost.Write + effects.Cost.Other;

    private StoreStep.Done Created(ObjectId id, ObjectId? shared, ResourceOperation operation, ulong cost)
    {
        BlobObject found = replica.Read(machine => machine.FindBlobObject(shared ?? id))
            ?? throw new InvalidOperationException($"The blob object {id} is certified, but not on the ledger.");
        return new StoreStep.Done(PublishOutcome.NewlyCreated.Of(found, operation, cost, shared));
    }

    /// <summary>Burns the blob object. The blob remains stored even if the ledger rejects this transaction.</summary>
    private async Task BurnAsync(ObjectId id)
    {
        try
        {
            await _submitter.SubmitAsync(new TransactionBuilder().Add(new BurnBlob(id)), CancellationToken.None);
        }
        catch (Exception kept) when (kept is LedgerRefusedException or LedgerSilentException)
        {
            Log.NotBurned(logger, id, kept.Message);
        }
    }

    private static RefusalException Expired(BlobObject blob) => new(
        ErrorStatus.DeadlineExceeded, "LIFETIME_OVER",
        $"the lifetime of blob {blob.BlobId} ended at the start of epoch {blob.End}, "
            + "before enough nodes had confirmed it; store it for more epochs");

    private static partial class Log
    {
        [LoggerMessage(
            1, LogLevel.Information, "Epoch {Epoch} ended before blob {Blob} was certified: asking the next committee to confirm it.")]
        public static partial void EpochChanged(ILogger logger, BlobId blob, Epoch epoch);

        [LoggerMessage(2, LogLevel.Warning, "Blob object {Blob} could not be burned after its store: {Cause}")]
        public static partial void NotBurned(ILogger logger, ObjectId blob, string cause);
    }
}
