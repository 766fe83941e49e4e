using Microsoft.Extensions.Logging;
using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Client.Writing;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Grains.Blobs;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// The time at which a request's headers arrived. A request shares the result of an identical request that finishes after this time.
/// </summary>
/// <param name="Timestamp">A timestamp from this process's monotonic clock.</param>
/// <param name="Height">The height of this process's ledger replica.</param>
internal readonly record struct Arrival(long Timestamp, ulong Height);

/// <summary>
/// Coordinates a store operation with the blob's grain. The operation joins and waits, and then either shares the result of an identical
/// operation or becomes the leader.
/// </summary>
internal sealed partial class StoreTicket(
    IBlobStoreGrain grain, LedgerReplica replica, SilentProcesses silent, TimeProvider time, ILogger logger)
{
    public const string NoQuorum = "INSUFFICIENT_CONFIRMATIONS";
    public const string NodesAbsent = "NODES_ABSENT";

    private static readonly TimeSpan RenewalPeriod = TimeSpan.FromSeconds(IBlobStoreGrain.LeaseSeconds) / 5;
    private static readonly TimeSpan SlowAnswer = TimeSpan.FromMilliseconds(20);

    private readonly Guid _operation = Guid.CreateVersion7();
    private readonly List<Task> _unanswered = [];
    private string? _fingerprint;
    private ObjectId? _deleted;
    private Task? _catchingUp;
    private IBlobStepsGrain? _steps;

    public required VerifiedBlobMetadata Metadata { get; init; }

    public required StoreRequest Request { get; init; }

    /// <summary>The account that pays.</summary>
    public required Address Account { get; init; }

    /// <summary>The epoch in which the operation joined.</summary>
    public required Epoch Epoch { get; init; }

    public required Arrival Arrival { get; init; }

    /// <summary>Whether the object is burned once it is certified.</summary>
    public required bool Burns { get; init; }

    /// <summary>Whether this operation is the leader. Only <see cref="LeadAsync"/> releases the leadership.</summary>
    public bool Leads { get; private set; }

    /// <summary>The objects that belong to other completed operations.</summary>
    public ObjectId[] Taken { get; private set; } = [];

    public BlobId Blob => Metadata.BlobId;

    public ulong EncodedLength => (ulong)Metadata.Parameters.EncodedLength(Metadata.UnencodedLength, Metadata.EncodingType);

    /// <summary>The request as the grain sees it. It is available once this store leads.</summary>
    public StoreTerms Terms => field ??= new StoreTerms
    {
        Blob = Blob,
        EncodedLength = EncodedLength,
        Account = Account,
        Epoch = Epoch,
        ArrivalHeight = Arrival.Height,
        Epochs = Request.Epochs,
        Permanent = Request.Permanent,
        Receiver = Request.Receiver,
        Share = Request.Share,
        Force = Request.Force,
        ReuseResources = Request.ReuseResources,
        Attributes = Request.Attributes.Pairs,
        Key = Request.Key,
        Taken = Taken,
        NeedsOwnRegistration = Request.FailsFast,
    };

    private StoreClaim Claim => new(
        _operation, _fingerprint ??= Request.Fingerprint(Account, Epoch, Burns),
        time.GetElapsedTime(Arrival.Timestamp), Request.Key is not null, _deleted);

    /// <summary>
    /// Joins the blob's grain. Returns the result of an identical operation if there is one. Otherwise, it returns null, and the caller
    /// must call again unless <see cref="Leads"/> is true.
    /// </summary>
    /// <exception cref="RefusalException">An identical operation has failed.</exception>
    public async Task<PublishOutcome?> JoinAsync(bool wait, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        // Most operations become the leader immediately, so catch up with the ledger in parallel with the join.
        _catchingUp = wait ? null : replica.RequireKnownBlocksAsync(cancellationToken);
        _catchingUp?.Ignore();
        StoreTurn turn = await TakeTurnAsync(wait);
        (Leads, Taken) = (turn.Leads, turn.Taken);
        _steps = turn.DecidesSteps ? grain.AsReference<IBlobStepsGrain>() : null;
        if (turn.Result is { FailureReason: { } reason, FailureMessage: { } message })
            throw new RefusalException(reason == NoQuorum ? ErrorStatus.DeadlineExceeded : ErrorStatus.Unavailable, reason, message);
        if (turn.Result?.Created is not { } created)
            return null;
        if (!Exists(created))
            await replica.RequireCaughtUpAsync(cancellationToken);
        if (Burns || Exists(created))
            return ToOutcome(created);
        _deleted = created.Id;
        return null;
    }

    /// <summary>
    /// Catches up with the ledger before planning. The catch-up that ran during the join is reused once, unless another operation finished
    /// first.
    /// </summary>
    /// <exception cref="LedgerBehindException">The ledger's state is unknown.</exception>
    public Task RequireCaughtUpAsync(CancellationToken cancellationToken)
    {
        (Task? early, _catchingUp) = (_catchingUp, null);
        return early is { IsFaulted: false } && Taken.Length == 0 ? early : replica.RequireKnownBlocksAsync(cancellationToken);
    }

    /// <summary>Asks the grain for the next step. If the grain does not answer, its rules are applied in this process.</summary>
    public async Task<StoreStep> NextStepAsync(StoreProgress progress)
    {
        try
        {
            if (_steps is not null && await RequestStepAsync(_steps, progress) is { } step)
                return step;
        }
        // The grain and this replica may each time out or fall behind. Any failure is safe, because the same rules decide below.
        catch (Exception exception)
        {
            LogUnreachable(logger, Blob, exception.Message);
        }

        _steps = null;
        return BlobGrain.Decide(replica, Terms, progress);
    }

    /// <summary>Runs the operation while renewing the lease, and then reports the result to the grain.</summary>
    public async Task<PublishOutcome> LeadAsync(Func<Task<PublishOutcome>> store)
    {
        PeriodicTimer timer = new(RenewalPeriod, time);
        Task renewing = RenewAsync(timer);
        SharedResult? result = null;
        try
        {
            PublishOutcome outcome = await store();
            // Share only a newly created object. The next leader can determine any other outcome from the ledger.
            if (outcome is PublishOutcome.NewlyCreated created)
                result = new SharedResult(ToShared(created));
            return outcome;
        }
        catch (Exception ex) when (FindSharedReason(ex) is { } reason)
        {
            // Share the failure. Otherwise each waiting operation would hit the same timeout in turn.
            result = new SharedResult(null, reason, ex.Message);
            throw;
        }
        finally
        {
            timer.Dispose();
            await renewing;

            // A late result would be shared with requests that began after this one was answered. Waiting stores find it on the ledger.
            await NotifyAsync(() => grain.FinishAsync(Claim, _unanswered.Count == 0 ? result : null));
            if (_unanswered.Count > 0)
                ReleaseAfterAsync(Task.WhenAll(_unanswered)).Ignore();
        }
    }

    private static string? FindSharedReason(Exception failure) => failure switch
    {
        InsufficientConfirmationsException => NoQuorum,
        RefusalException { Reason: NodesAbsent } => NodesAbsent,
        LedgerSilentException or LedgerBehindException => "TEMPORARILY_UNAVAILABLE",
        _ => null,
    };

    /// <summary>Gives up the lease that a late call may win after the store has ended. If that fails, the lease expires.</summary>
    private async Task ReleaseAfterAsync(Task lateCalls)
    {
        await lateCalls.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await grain.FinishAsync(Claim, null);
    }

    /// <summary>Waits for a call to the grain. Returns false if a silent process may be blocking it.</summary>
    private async Task<bool> IsAnsweredAsync(Task call, bool isPatient = false)
    {
        if (await silent.WaitForAsync(call, isPatient))
            return true;
        LogUnreachable(logger, Blob, "a process of the cluster is silent");
        _unanswered.Add(call);
        return false;
    }

    /// <summary>
    /// Asks the grain whether this operation is the leader or shares another operation's result. The claim includes the request's age, so a
    /// delayed claim can make the grain treat a result as too old to share. After a slow response, the claim is therefore sent again.
    /// </summary>
    private async Task<StoreTurn> TakeTurnAsync(bool wait)
    {
        long asked = time.GetTimestamp();
        StoreTurn turn = await SendClaimAsync(wait);
        if (turn is not { Leads: true, Taken.Length: > 0 } || time.GetElapsedTime(asked) < SlowAnswer)
            return turn;
        turn = await SendClaimAsync(wait);
        if (!turn.Leads)
            await NotifyAsync(() => grain.FinishAsync(Claim, null));
        return turn;
    }

    private async Task<StoreTurn> SendClaimAsync(bool wait)
    {
        try
        {
            // Do not cancel this call. An abandoned call could become the leader and block the blob until its lease expires.
            Task<StoreTurn> joining = LostActor.RepeatAsync(() => grain.JoinAsync(Claim, wait), time, CancellationToken.None);

            // A store that waits for its turn gives up too, because the leader may be in the silent process.
            if (await IsAnsweredAsync(joining, isPatient: wait))
                return await joining;
        }
        catch (Exception ex) when (LostActor.IsLost(ex))
        {
            LogUnreachable(logger, Blob, ex.Message);
        }

        // Leading without a lease is safe, because the orderer refuses a second payment.
        return new StoreTurn(Leads: true, null, []);
    }

    private async Task<StoreStep?> RequestStepAsync(IBlobStepsGrain steps, StoreProgress progress)
    {
        Task<StoreStep> deciding = steps.NextStepAsync(Terms, progress, replica.Position);
        if (!await silent.WaitForAsync(deciding))
        {
            deciding.Ignore();
            return null;
        }

        StoreStep step = await deciding;
        // The step may name an object or an epoch that this process has not seen yet.
        if (replica.Position < step.DecidedAt)
        {
            using CancellationTokenSource timeout = new(replica.Deadlines.KnownBlock, time);
            await replica.WaitForPositionAsync(step.DecidedAt, timeout.Token);
        }

        return step;
    }

    private async Task RenewAsync(PeriodicTimer timer)
    {
        while (await timer.WaitForNextTickAsync())
            await NotifyAsync(() => grain.RenewAsync(_operation));
    }

    private async Task NotifyAsync(Func<Task> call)
    {
        try
        {
            Task notifying = call();
            if (await IsAnsweredAsync(notifying))
                await notifying;
        }
        catch (Exception ex) when (LostActor.IsLost(ex))
        {
            LogUnreachable(logger, Blob, ex.Message);
        }
    }

    private bool Exists(CreatedBlob created) =>
        replica.Read(machine => machine.FindBlobObject(created.SharedBlob ?? created.Id)) is { CertifiedEpoch: not null };

    private static CreatedBlob ToShared(PublishOutcome.NewlyCreated created)
    {
        (LedgerBlob blob, LedgerStorage space) = (created.Blob, created.Blob.Storage);
        uint extended = (created.Operation as ResourceOperation.ReuseAndExtend)?.EpochsExtended ?? 0;
        return new CreatedBlob(
            blob.Id, blob.RegisteredEpoch, blob.CertifiedEpoch, space.Id, space.Start, space.End, space.Size,
            created.Operation.Name, extended, created.Cost, created.SharedBlob);
    }

    private PublishOutcome.NewlyCreated ToOutcome(CreatedBlob created)
    {
        ResourceOperation[] operations =
        [
            new ResourceOperation.FromScratch(EncodedLength, Request.Epochs),
            new ResourceOperation.ReuseStorage(EncodedLength),
            new ResourceOperation.ReuseRegistration(EncodedLength),
            new ResourceOperation.ReuseAndExtend(EncodedLength, created.EpochsExtended, WasCertified: true),
            new ResourceOperation.ReuseAndExtend(EncodedLength, created.EpochsExtended, WasCertified: false),
        ];
        LedgerBlob blob = new(
            created.Id, Blob, (ulong)Metadata.UnencodedLength, created.RegisteredEpoch,
            created.CertifiedEpoch, Deletable: !Request.Permanent,
            new LedgerStorage(created.Storage, created.Start, created.End, created.StorageSize), Attributes: [])
        {
            Encoding = Metadata.EncodingType,
        };
        return new PublishOutcome.NewlyCreated(
            blob, operations.Single(operation => operation.Name == created.Operation), created.Cost, created.SharedBlob);
    }

    [LoggerMessage(
        3, LogLevel.Information,
        "The grain of blob {Blob} did not respond, so its stores continue from the state of the ledger: {Cause}")]
    private static partial void LogUnreachable(ILogger logger, BlobId blob, string cause);
}
