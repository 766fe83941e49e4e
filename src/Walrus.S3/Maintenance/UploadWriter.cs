using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance;

/// <summary>Stores the blobs that clients upload. If the network is full, an upload waits while space is freed for it.</summary>
internal sealed class UploadWriter(
    BlobNetwork network, StoreBudget budget, ColumnStores columns, RoomMaker room, BlobRewriter rewriter, NetworkClock clock,
    CatalogDatabase catalog) : BlobWriter(network, budget, columns)
{
    // How long an upload waits for free space. S3 clients usually time out after 60 seconds.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public override Task<bool> ReclaimAsync(CancellationToken cancellationToken) => room.StepAsync().WaitAsync(cancellationToken);

    protected override Task PrepareAsync(Demand demand, CancellationToken cancellationToken) =>
        demand.Plan.Purpose == StorePurpose.Upload ? room.MergeBeforeAsync(demand).WaitAsync(cancellationToken) : Task.CompletedTask;

    protected override async Task<string?> AdviseAsync(Shortage shortage, CancellationToken cancellationToken)
    {
        string? waste = await rewriter.ExplainWasteAsync(shortage, cancellationToken);
        return await catalog.QueryAsync(BucketTable.FindLargestUndoAsync) is { } bucket
            ? $"{waste ?? $"S3 needs {shortage}."} {bucket.AdviseOnUndo()}"
            : waste;
    }

    protected override async Task<Shortage?> ReclaimUntilItFitsAsync(
        Demand demand, Func<Task<bool>> reclaim, CancellationToken cancellationToken)
    {
        long started = clock.Underlying.GetTimestamp();
        Shortage? shortage = await base.ReclaimUntilItFitsAsync(demand, ReclaimInTimeAsync, cancellationToken);
        if (shortage is null)
            Budget.ForgetRefusal();
        return shortage;

        async Task<bool> ReclaimInTimeAsync()
        {
            TimeSpan left = Patience - clock.Underlying.GetElapsedTime(started);
            Task<bool> step = reclaim();
            Task waiting = step.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, clock.Underlying, CancellationToken.None);
            await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return step.IsCompleted
                ? await step
                : throw S3Exception.SlowDown("The network is full, and the space of deleted objects is still being freed.");
        }
    }
}
