using Orleans.Placement;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Grains.Blobs;

/// <summary>
/// Coordinates the stores of one blob across all gateways. The grain decides each step, and a gateway executes the step with its own bytes
/// and key, so slivers never pass through the grain.
/// <list type="number">
/// <item>A gateway encodes the blob to learn its id, and calls <see cref="JoinAsync"/>. One store leads, and the others wait.</item>
/// <item>The leader calls <see cref="NextStepAsync"/> until it is done. For a new blob, the steps are register, upload and certify.
/// A gateway that signs for all nodes may upload first, and then register and certify in one block.</item>
/// <item>The leader calls <see cref="FinishAsync"/>. Identical stores share its result, and a different store leads next.</item>
/// </list>
/// </summary>
/// <remarks>
/// The grain persists nothing. Each step follows from the ledger and from the progress that the leader reports, so a new activation or a
/// new leader continues where the previous one stopped. If two stores lead at once, the orderer's <see cref="PaymentFences"/> refuse the
/// second payment. The grain activates on the first gateway that stores the blob, so an uncontended store makes only local calls.
/// </remarks>
[PreferLocalPlacement]
[WalrusGrain("blob")]
internal sealed partial class BlobGrain(LedgerReplica replica, NetworkClock clock)
    : Grain, IBlobStoreGrain, IBlobStepsGrain
{
    private const int MaxResults = 256;

    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(IBlobStoreGrain.LeaseSeconds);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);
    private static readonly StoreTurn Waiting = new(Leads: false, null, []);

    private readonly TimeProvider _time = clock.Underlying;
    private readonly List<FinishedStore> _finished = [];
    private TaskCompletionSource? _nextFinish;
    private Guid? _leader;
    private long _renewedAt;

    public async Task<StoreTurn> JoinAsync(StoreClaim claim, bool wait)
    {
        long joinedAt = _time.GetTimestamp();

        // The caller has found that the object of a shared result no longer exists, so that result must not be shared again.
        if (claim.Deleted is { } deleted)
            _finished.RemoveAll(store => store.Result.Created?.Id == deleted);
        Task? timeout = null;
        // Calls interleave at the await, so each iteration checks the current state again.
        while (true)
        {
            if (FindResult(claim, joinedAt) is { } result)
                return new StoreTurn(Leads: false, result, []);
            if (TryLead(claim.Operation))
                return new StoreTurn(Leads: true, null, ListCreatedObjects()) { DecidesSteps = true };
            if (!wait || timeout is { IsCompleted: true })
                return Waiting;
            _nextFinish ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await Task.WhenAny(_nextFinish.Task, timeout ??= Task.Delay(MaxWait, _time));
        }
    }

    public async Task<StoreStep> NextStepAsync(StoreTerms terms, StoreProgress progress, long position)
    {
        // A leader in another process may have seen its own registration before this process has.
        if (replica.Position < position)
        {
            using CancellationTokenSource timeout = new(replica.Deadlines.KnownBlock, _time);
            await replica.WaitForPositionAsync(position, timeout.Token);
        }

        return Decide(replica, terms, progress);
    }

    /// <summary>Decides the next step. A gateway that cannot reach the grain calls this method with its own replica.</summary>
    internal static StoreStep Decide(LedgerReplica replica, StoreTerms terms, StoreProgress progress) => replica.Read(machine =>
    {
        StoreFacts facts = new(machine, terms);
        StoreStep step = ContinueRegistration(facts, progress)
            ?? ReuseEarlierStore(facts, terms)
            ?? StoreInOneBlock(facts, progress)
            ?? new StoreStep.Register(facts.FindSpace());

        // A restored ledger may list blobs that the nodes have deleted, so check an earlier copy before relying on it.
        if (step is StoreStep.ReportExisting or StoreStep.Extend && !progress.IsReadable && facts.FindConfirmable() is { } copy)
            step = new StoreStep.EnsureReadable(copy.DeletableObject, facts.Epoch);
        return step with { DecidedAt = replica.Position };
    });

    /// <summary>Takes a registered blob through its upload to its certificate. Returns null if there is no usable registration.</summary>
    private static StoreStep? ContinueRegistration(StoreFacts facts, StoreProgress progress)
    {
        // The certificate of a dead leader can still reach the ledger after this store has taken over.
        if (progress.Registration is not { } registration || facts.IsCertified(registration.Object))
            return null;

        // A reused registration may end before the epochs that the client asked for. If such a one expires, register again.
        if (facts.FindExpiry(registration.Object) is { } end)
            return registration.MissingEpochs > 0 ? null : new StoreStep.ReportExpired(end);

        // Confirmations are valid only in their own epoch. After an epoch change, the new committee gets the slivers that it lacks.
        return progress.ConfirmedIn == facts.Epoch
            ? new StoreStep.Certify(registration, facts.Epoch)
            : new StoreStep.Upload(registration, facts.Epoch);
    }

    /// <summary>Builds on earlier stores of the blob, so that nothing is paid twice. Returns null if a new object is needed.</summary>
    private static StoreStep? ReuseEarlierStore(StoreFacts facts, StoreTerms terms)
    {
        if (facts.FindRetriedStore() is { } retried)
            return retried;
        if (facts.FindInvalidation() is { } invalid)
            return invalid;

        // The previous leader died after it had certified the blob.
        if (facts.FindUnreportedResult() is { } unreported)
            return unreported;
        if (facts.FindPermanentCopy() is { } copy)
            return copy;

        // A store that deletes its registration when it gives up must not share that registration with another store.
        if (terms.NeedsOwnRegistration || facts.FindOwned() is not { } owned)
            return null;

        uint missingEpochs = terms.ReuseResources ? facts.MissingEpochs(owned) : 0;
        if (owned.CertifiedEpoch is not null)
            return new StoreStep.Extend(owned.Id, missingEpochs);

        // The previous leader died or gave up after it had paid, so this store takes over its registration.
        return new StoreStep.Upload(new BlobRegistration(owned.Id, missingEpochs), facts.Epoch);
    }

    /// <summary>Uploads a new blob before it is paid for, which saves a block. Returns null if the blob must be registered first.</summary>
    private static StoreStep? StoreInOneBlock(StoreFacts facts, StoreProgress progress) => progress switch
    {
        _ when !progress.MayUploadFirst || !facts.AllowsOneBlock => null,
        { ConfirmedIn: null } => new StoreStep.UploadFirst(facts.Epoch),
        _ => progress.ConfirmedIn == facts.Epoch ? new StoreStep.RegisterAndCertify(facts.FindSpace()) : null,
    };

    public Task RenewAsync(Guid operation)
    {
        TryLead(operation);
        return Task.CompletedTask;
    }

    public Task FinishAsync(StoreClaim claim, SharedResult? result)
    {
        // Accept a success even from a leader that was replaced. Ignore its failure, because the new leader may still succeed.
        if (result is not null && (result.Created is not null || _leader == claim.Operation))
            _finished.Add(new FinishedStore(claim.Fingerprint, result, _time.GetTimestamp()));
        if (_finished.Count > MaxResults)
            _finished.RemoveAt(0);
        if (_leader == claim.Operation)
            _leader = null;
        _nextFinish?.SetResult();
        _nextFinish = null;
        return Task.CompletedTask;
    }

    private SharedResult? FindResult(StoreClaim claim, long joinedAt) => _finished.FindLast(store =>
    {
        if (store.Fingerprint != claim.Fingerprint)
            return false;

        // A failure is shared only with requests that were already waiting. A success is shared with every request that had begun at the
        // time, and with a later retry that has the same idempotency key.
        TimeSpan ago = _time.GetElapsedTime(store.FinishedAt, joinedAt);
        bool overlaps = ago < claim.Age;
        return store.Result.Created is null ? overlaps && ago < MaxWait : overlaps || claim.HasKey;
    })?.Result;

    private ObjectId[] ListCreatedObjects() => [.. _finished.Select(static store => store.Result.Created?.Id).OfType<ObjectId>()];

    /// <summary>Grants or renews the lease. A leader that has stopped renewing is considered dead, and is replaced.</summary>
    private bool TryLead(Guid operation)
    {
        if (_leader is { } leader && leader != operation && _time.GetElapsedTime(_renewedAt) < Lease)
            return false;
        (_leader, _renewedAt) = (operation, _time.GetTimestamp());
        return true;
    }

    private sealed record FinishedStore(string Fingerprint, SharedResult Result, long FinishedAt);
}
