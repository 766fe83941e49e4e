using Microsoft.Extensions.DependencyInjection;
using Walrus.Runtime.Operations.Jobs;
using Walrus.S3.Catalog;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Moving;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Wakes a bucket's grain as soon as its waiting files fill a pack. A steady stream of lone files would reach their limit long before the
/// next round of <see cref="MaintenanceDriver"/>.
/// </summary>
internal sealed class PackingDriver(IServiceProvider services, ISqlEngine engine, StoreBudget budget, IGrainFactory grains) : IWakingJob
{
    // The grain and the catalog report their own failures.
    public JobOptions Options { get; } = new("s3_packing") { IsReportedElsewhere = true };

    public Task NextWakeUp() => budget.NextFullPack;

    public bool IsOutage(Exception failure) => failure is S3Exception;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        // A server on which S3 is never used does not create the database.
        if (!engine.MayExist)
            return StepResult.Done;

        bool hasWorked = false;
        foreach (long bucket in await services.GetRequiredService<FilePacker>().FindFullBucketsAsync())
            hasWorked |= await grains.GetGrain<IBucketGrain>(bucket).KeepAsync().WaitAsync(cancellationToken);

        // Another process may host the grains. This one would then go on counting the packed files, and soon refuse lone ones.
        if (engine.IsRemote && budget.IsHalfFullOfLoneFiles)
            await budget.MeasureAsync();
        return hasWorked ? StepResult.More : StepResult.Done;
    }
}
