using Microsoft.Extensions.Logging;
using Walrus.Client.Committees;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;
using Walrus.Client.Watching;
using Walrus.Client.Writing;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Grains.Blobs;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Publishing;

/// <summary>Executes the steps that <see cref="BlobGrain"/> decides for one leading store, with the gateway's bytes and key.</summary>
internal sealed partial class StoreExecutor(
    StoreTicket store, PreparedBlob blob, StoreTransactions transactions, BlobUploader uploader, HolderProbe holders,
    CommitteeWork committees, LedgerReplica replica, TimeProvider time, ILogger logger)
{
    // A store gives up only after both limits are reached, because a competing store's payment can wait ten seconds for a lower fee.
    private const int MinPaymentAttempts = 10;
    private static readonly TimeSpan MinPaymentTime = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan BlockWait = TimeSpan.FromSeconds(1);

    private readonly long _startedAt = time.GetTimestamp();
    private StoreProgress _progress = new();
    private Purchase? _purchase;
    private Certificate? _certificate;
    private UnregisteredUpload? _unregistered;
    private PublishOutcome? _outcome;
    private long? _uploadStartedAt;
    private int _overtakenPayments;

    // Whether nodes may hold columns that no registration covers.
    private bool _hasUnpaidColumns;

    public async Task<PublishOutcome> RunAsync(StoreProgress start, CancellationToken cancellationToken)
    {
        _progress = start;
        await store.RequireCaughtUpAsync(cancellationToken);
        try
        {
            while (_outcome is null)
            {
                StoreStep step = await store.NextStepAsync(_progress);
                cancellationToken.ThrowIfCancellationRequested();
                await ExecuteAsync(step, cancellationToken);
            }
        }
        // If the ledger has just failed a payment, it would fail this one too.
        catch (Exception ex) when (_hasUnpaidColumns && ex is not (LedgerRefusedException or LedgerSilentException))
        {
            await transactions.DiscardAsync();
            throw;
        }

        if (store.Burns && _outcome is PublishOutcome.NewlyCreated created)
            await transactions.BurnAsync(created.Blob.Id);
        return _outcome;
    }

    private Task ExecuteAsync(StoreStep step, CancellationToken cancellationToken) => step switch
    {
        StoreStep.Register register => TraceAsync("register", () => RegisterAsync(register, cancellationToken)),
        StoreStep.Upload upload => TraceAsync("upload", () => UploadAsync(upload, cancellationToken)),
        StoreStep.Certify certify => TraceAsync(
            "certify", () => WithinEpochAsync(certify.Committee, (_, _) => CertifyAsync(certify.Registration), cancellationToken)),
        StoreStep.UploadFirst upload => TraceAsync("upload", () => UploadFirstAsync(upload, cancellationToken)),
        StoreStep.RegisterAndCertify both => TraceAsync("register and certify", () => RegisterAndCertifyAsync(both)),
        StoreStep.EnsureReadable check => TraceAsync("check existing copy", () => EnsureReadableAsync(check, cancellationToken)),
        StoreStep.Extend extend => TraceAsync("extend", () => ExtendAsync(extend, cancellationToken)),
        StoreStep.ReportCreated found => ReportCreatedAsync(found),
        StoreStep.ReportExisting copy => CompleteAsync(
            new PublishOutcome.AlreadyCertified(store.Blob, copy.Event is null ? null : Reference(copy.Event), copy.Object, copy.End)),
        StoreStep.ReportInvalid invalid => CompleteAsync(new PublishOutcome.MarkedInvalid(store.Blob, Reference(invalid.Event))),
        StoreStep.ReportExpired expired => throw new RefusalException(
            ErrorStatus.DeadlineExceeded, "LIFETIME_OVER",
            $"the lifetime of blob {store.Blob} ended at the start of epoch {expired.End}, "
                + "before enough nodes had confirmed it; store it for more epochs"),
    };

    private Task TraceAsync(string name, Func<Task> step) => Spans.RunAsync(name, step, ("walrus.blob", store.Blob));

    private async Task RegisterAsync(StoreStep.Register step, CancellationToken cancellationToken)
    {
        // S3 keeps track of absent nodes itself, and falls back to a full blob.
        if (store.Metadata.HasColumns && store.Request is { FailsFast: false, AwaitsEveryNode: false })
            await RequireNodesAsync(cancellationToken);
        _progress = _progress with { MayUploadFirst = false };
        if (await transactions.TryRegisterAsync(step) is not { } effects)
        {
            await WaitForOtherPaymentAsync(step, cancellationToken);
            return;
        }

        _hasUnpaidColumns = false;
        _purchase = PurchaseOf(effects, step.Space);
        _progress = new StoreProgress(new BlobRegistration(_purchase.Object));
        _uploadStartedAt = null;
    }

    /// <summary>Makes one attempt. If it neither succeeds nor throws, the store continues with a registration.</summary>
    private Task UploadFirstAsync(StoreStep.UploadFirst step, CancellationToken cancellationToken)
    {
        _progress = new StoreProgress();
        return WithinEpochAsync(step.Committee, CollectReceiptsAsync, cancellationToken);

        async Task CollectReceiptsAsync(CommitteeSnapshot committee, CancellationToken stop)
        {
            _hasUnpaidColumns = true;
            try
            {
                _unregistered = await uploader.TryUploadUnregisteredAsync(
                    blob, committee, transactions.NextTicket, replica.Deadlines.UploadStall, stop);
            }
            catch (InsufficientConfirmationsException) when (!uploader.CanUploadUnregistered(blob, committee))
            {
                // A node has turned out not to take shares, but it may take the columns of a registered blob.
            }

            if (_unregistered is not null)
                _progress = new StoreProgress(ConfirmedIn: committee.Epoch, MayUploadFirst: true);
        }
    }

    private async Task RegisterAndCertifyAsync(StoreStep.RegisterAndCertify step)
    {
        _progress = new StoreProgress();
        if (await transactions.TryRegisterAndCertifyAsync(step, _unregistered!) is not { } effects)
            return;
        _hasUnpaidColumns = false;
        Purchase purchase = PurchaseOf(effects, step.Space);
        _outcome = Created(purchase.Object, shared: null, purchase.Operation, purchase.Cost);
    }

    private async Task RequireNodesAsync(CancellationToken cancellationToken)
    {
        try
        {
            await WithinEpochAsync(
                replica.Read(static machine => machine.Epoch),
                (committee, stop) => uploader.RequireNodesAsync(store.Metadata, committee, replica.Deadlines.UploadStall, stop),
                cancellationToken);
        }
        catch (InsufficientConfirmationsException absence)
        {
            throw new RefusalException(ErrorStatus.Unavailable, StoreTicket.NodesAbsent, absence.Message);
        }
    }

    private async Task UploadAsync(StoreStep.Upload step, CancellationToken cancellationToken)
    {
        if (_progress.Registration != step.Registration)
            _uploadStartedAt = null;
        _progress = new StoreProgress(step.Registration);
        try
        {
            await WithinEpochAsync(step.Committee, CollectConfirmationsAsync, cancellationToken);
        }
        catch (InsufficientConfirmationsException) when (store.Request.FailsFast)
        {
            await transactions.DeleteAsync(step.Registration);
            throw;
        }

        async Task CollectConfirmationsAsync(CommitteeSnapshot committee, CancellationToken stop)
        {
            BlobPersistence persistence = new(store.Request.Permanent ? null : step.Registration.Object);
            UploadResult upload = await SendSliversAsync(committee, persistence, stop);
            _certificate = upload.Certificate.ForLedger(committee.Members.Length);
            _progress = _progress with { ConfirmedIn = committee.Epoch };
        }
    }

    private async Task CertifyAsync(BlobRegistration registration)
    {
        if (await transactions.TryCertifyAsync(registration, _certificate!) is not { } effects)
            return;
        Purchase purchase = _purchase?.Object == registration.Object ? _purchase : TakenOver(registration);
        ObjectId? shared = store.Request.Share ? effects.Created[^1] : null;
        _outcome = Created(registration.Object, shared, purchase.Operation, purchase.Cost + StoreTransactions.CostOf(effects));
    }

    private Task EnsureReadableAsync(StoreStep.EnsureReadable step, CancellationToken cancellationToken)
    {
        return WithinEpochAsync(step.Committee, RestoreAsync, cancellationToken);

        async Task RestoreAsync(CommitteeSnapshot committee, CancellationToken stop)
        {
            BlobPersistence persistence = new(step.DeletableObject);
            if (!await holders.IsReadableAsync(store.Blob, store.Metadata.EncodingType, persistence, committee, stop))
                await SendSliversAsync(committee, persistence, stop);
            _progress = _progress with { IsReadable = true };
        }
    }

    private async Task ExtendAsync(StoreStep.Extend step, CancellationToken cancellationToken)
    {
        // If the object was deleted after the decision, the grain decides again.
        if (replica.Read(machine => machine.FindBlobObject(step.Object)) is not { } owned)
            return;
        ResourceOperation operation = new ResourceOperation.ReuseAndExtend(store.EncodedLength, step.Epochs, WasCertified: true);
        if (await transactions.TryExtendAsync(step, owned) is not { } cost)
            await WaitForOtherPaymentAsync(step, cancellationToken);
        else if (step.Epochs == 0)
            _outcome = new PublishOutcome.AlreadyCertified(store.Blob, null, owned.Id, owned.End);
        else
            _outcome = Created(owned.Id, shared: null, operation, cost);
    }

    private Task ReportCreatedAsync(StoreStep.ReportCreated step)
    {
        // If the object was deleted or burned after the decision, the grain decides again.
        if (replica.Read(machine => machine.FindBlobObject(step.SharedBlob ?? step.Object)) is { } found)
            _outcome = PublishOutcome.NewlyCreated.Of(found, FromScratch, cost: 0, step.SharedBlob);
        return Task.CompletedTask;
    }

    private Task CompleteAsync(PublishOutcome outcome)
    {
        _outcome = outcome;
        return Task.CompletedTask;
    }

    /// <summary>Runs a step for one committee. If the epoch ends first, the step makes no progress and the grain decides again.</summary>
    private async Task WithinEpochAsync(
        Epoch epoch, Func<CommitteeSnapshot, CancellationToken, Task> step, CancellationToken cancellationToken)
    {
        if (!await committees.TryRunAsync(epoch, step, cancellationToken))
            LogEpochChanged(logger, store.Blob, epoch);
    }

    private Task<UploadResult> SendSliversAsync(CommitteeSnapshot committee, BlobPersistence persistence, CancellationToken stop)
    {
        _uploadStartedAt ??= time.GetTimestamp();
        TimeSpan remaining = uploader.Deadline - time.GetElapsedTime(_uploadStartedAt.Value);
        if (store.Request.FailsFast)
            return uploader.UploadOrFailFastAsync(blob, committee, persistence, remaining, replica.Deadlines.UploadStall, stop);
        return store.Request.AwaitsEveryNode
            ? uploader.UploadToEveryNodeAsync(blob, committee, persistence, remaining, stop)
            : uploader.UploadAsync(blob, committee, persistence, remaining, stop);
    }

    /// <summary>Waits for the next block, because every payment is refused until the competing store's payment is in a block.</summary>
    private async Task WaitForOtherPaymentAsync(StoreStep refused, CancellationToken cancellationToken)
    {
        if (++_overtakenPayments >= MinPaymentAttempts && time.GetElapsedTime(_startedAt) >= MinPaymentTime)
        {
            throw new RefusalException(
                ErrorStatus.Unavailable, "TEMPORARILY_UNAVAILABLE",
                $"other stores of blob {store.Blob} keep overtaking this one; please try again");
        }

        Task nextBlock = replica.NextMove();
        if (replica.Position == refused.DecidedAt)
            await nextBlock.WaitAsync(BlockWait, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await store.RequireCaughtUpAsync(cancellationToken);
    }

    private ResourceOperation FromScratch => new ResourceOperation.FromScratch(store.EncodedLength, store.Request.Epochs);

    // The blob wraps the reservation, so it is the last object created.
    private Purchase PurchaseOf(TransactionEffects effects, ObjectId? reused) => new(
        effects.Created[^1], reused is null ? FromScratch : new ResourceOperation.ReuseStorage(store.EncodedLength),
        StoreTransactions.CostOf(effects));

    /// <summary>Describes a registration that an earlier store paid for. Only clients that asked for reuse expect its names.</summary>
    private Purchase TakenOver(BlobRegistration registration)
    {
        ResourceOperation operation = !store.Request.ReuseResources ? FromScratch
            : registration.MissingEpochs == 0 ? new ResourceOperation.ReuseRegistration(store.EncodedLength)
            : new ResourceOperation.ReuseAndExtend(store.EncodedLength, registration.MissingEpochs, WasCertified: false);
        return new Purchase(registration.Object, operation, Cost: 0);
    }

    private PublishOutcome.NewlyCreated Created(ObjectId id, ObjectId? shared, ResourceOperation operation, ulong cost)
    {
        BlobObject found = replica.Read(machine => machine.FindBlobObject(shared ?? id))
            ?? throw new InvalidOperationException($"The blob object {id} is certified, but not on the ledger.");
        return PublishOutcome.NewlyCreated.Of(found, operation, cost, shared);
    }

    private static EventReference Reference(LedgerEventId id) => new(id.TransactionDigest, id.Sequence);

    [LoggerMessage(
        1, LogLevel.Information, "Epoch {Epoch} ended before blob {Blob} was certified: asking the next committee to confirm it.")]
    private static partial void LogEpochChanged(ILogger logger, BlobId blob, Epoch epoch);

    private sealed record Purchase(ObjectId Object, ResourceOperation Operation, ulong Cost);
}
