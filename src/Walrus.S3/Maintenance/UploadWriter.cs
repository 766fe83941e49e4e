using System.Threading.RateLimiting;
using Walrus.Grains.Time;
using Walrus.Http;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Moving;

namespace Walrus.S3.Maintenance;

/// <summary>Stores the blobs of clients. On a full network, one upload at a time makes room while the others wait.</summary>
internal sealed class UploadWriter(
    BlobNetwork network, StoreBudget budget, CompactStores compact, RoomMaker room, BlobRewriter rewriter, NetworkClock clock)
    : BlobWriter(network, budget, compact)
{
    // S3 clients usually wait 60 seconds for a response.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);

    public override Task<bool> ReclaimAsync(CancellationToken cancellationToken) => room.StepAsync(cancellationToken);

    protected override Task PrepareAsync(Demand demand, CancellationToken cancellationToken) =>
        demand.Plan.Purpose == StorePurpose.Upload ? room.MergeBeforeAsync(demand, cancellationToken) : Task.CompletedTask;

    protected override Task<string?> AdviseAsync(CancellationToken cancellationToken) => rewriter.ExplainWasteAsync(cancellationToken);

    protected override async Task<Shortage?> ReclaimUntilItFitsAsync(
        Demand demand, Func<Task<bool>> reclaim, CancellationToken cancellationToken)
    {
        long started = clock.Underlying.GetTimestamp();
        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        Shortage? shortage = await base.ReclaimUntilItFitsAsync(demand, ReclaimInTimeAsync, cancellationToken);
        if (shortage is null)
            Budget.ForgetRefusal();
        return shortage;

        Task<bool> ReclaimInTimeAsync() => clock.Underlying.GetElapsedTime(started) < Patience
            ? reclaim()
            : throw S3Exception.SlowDown("The network is full, and the space of deleted objects is still being freed.");
    }
}
