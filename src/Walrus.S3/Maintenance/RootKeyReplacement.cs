using Walrus.Runtime.Operations.Jobs;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Records at the start that the operator has chosen the root key. The snapshot lets that survive the loss of the database, and makes the
/// cluster's other processes notice.
/// </summary>
internal sealed class RootKeyReplacement(CatalogFence fence, DerivedRootKey root, CatalogSnapshots snapshots) : IJob
{
    public JobOptions Options { get; } = new("s3_root_key") { StartsAtOnce = true, IsReportedElsewhere = true };

    public TimeSpan Period => TimeSpan.FromSeconds(5);

    public bool IsOutage(Exception failure) => failure is S3Exception;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        await fence.RequireCurrentAsync(cancellationToken);
        if (root.HasChangedCatalog)
            await snapshots.SupersedeAsync(cancellationToken);
        return StepResult.Finished;
    }
}
