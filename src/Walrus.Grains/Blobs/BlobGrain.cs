using Orleans.Placement;
using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Blobs;
using Walrus.Grains.Contracts.Ledger;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger.Blobs;

namespace Walrus.Grains.Blobs;

/// <summary>
/// Tracks which store operation is the leader for a blob, across all gateways, and the results of recent operations. This state is only in
/// memory. If it is lost, the next leader reads its predecessor's progress from the ledger, and the orderer's <see cref="PaymentFences"/>
/// prevent a second payment. The grain activates on the first gateway that stores the blob, so an uncontended store makes two local calls.
/// </summary>
[PreferLocalPlacement]
internal sealed class BlobGrain(LedgerReplica replica, ILedgerOrderer ledger, NetworkClock clock) : Grain, IBlobStoreGrain, IBlobGrain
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
        if (claim.Deleted is { } deleted)
            _finished.RemoveAll(store => store.Result.Created?.Id == deleted);
        Task? timeout = null;
        // Calls interleave at the await, so each iteration checks the current state again.
        while (true)
        {
            if (FindResult(claim, joinedAt) is { } result)
                return new StoreTurn(Leads: false, result, []);
            if (TryLead(claim.Operation))
                return new StoreTurn(Leads: true, null, [.. _finished.Select(static store => store.Result.Created?.Id).OfType<ObjectId>()]);
            if (!wait || timeout is { IsCompleted: true })
                return Waiting;
            _nextFinish ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await Task.WhenAny(_nextFinish.Task, timeout ??= Task.Delay(MaxWait, _time));
        }
    }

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
        TimeSpan ago = _time.GetElapsedTime(store.FinishedAt, joinedAt);
        // A success is also shared with a client that was still uploading at the time. A failure is shared only with requests that were
        // already waiting.
        return store.Fingerprint == claim.Fingerprint
            && (store.Result.Created is null ? ago < claim.Age && ago < MaxWait : ago < claim.Age || claim.HasKey);
    })?.Result;

    private bool TryLead(Guid operation)
    {
        if (_leader is { } leader && leader != operation && _time.GetElapsedTime(_renewedAt) < Lease)
            return false;
        (_leader, _renewedAt) = (operation, _time.GetTimestamp());
        return true;
    }

    // IBlobGrain members. A gateway from an earlier release calls these while its own silo shuts down.
    public async Task<StorePlan> PlanAsync(StoreIntent intent)
    {
        await replica.RequireCaughtUpAsync();
        (Epoch now, BlobInfo? info) = replica.Read(machine => (machine.Epoch, machine.FindBlob(Blob)));
        if (info?.Invalid is { } invalid)
            return new StorePlan(null, new LedgerEventId(invalid.Event.TransactionDigest.ToString(), invalid.Event.EventIndex));
        if (intent is { Permanent: true, Force: false } && info?.PermanentCertified is { } copy && copy.End >= now.Plus(intent.Epochs))
            return new StorePlan(
                new CertifiedCopy(copy.End, new LedgerEventId(copy.Event.TransactionDigest.ToString(), copy.Event.EventIndex)), null);
        return new StorePlan(null, null);
    }

    public Task<SubmissionReply> RegisterAsync(Guid operation, LedgerSubmission registration) => ledger.SubmitAsync(registration);

    // Lagging nodes need no notification, because they see the certificate on the ledger.
    public Task<SubmissionReply> CertifyAsync(Guid operation, LedgerSubmission certification, string[] lagging) =>
        ledger.SubmitAsync(certification);

    private BlobId Blob => BlobId.Parse(this.GetPrimaryKeyString());

    private sealed record FinishedStore(string Fingerprint, SharedResult Result, long FinishedAt);
}
