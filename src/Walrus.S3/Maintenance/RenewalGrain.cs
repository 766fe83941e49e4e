using Microsoft.Extensions.Hosting;
using Orleans.Placement;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Maintenance;

/// <summary>Renews the blobs of all buckets. The key is the address of S3's account.</summary>
[Alias("walrus.s3.renewal"), GrainInterfaceType("walrus.s3.renewal")]
internal interface IRenewalGrain : IGrainWithStringKey
{
    /// <inheritdoc cref="BlobRenewals.RunRoundAsync"/>
    [Alias("renew"), ResponseTimeout("00:10:00")]
    Task<string?> RenewAsync();
}

/// <summary>Runs one round at a time in the whole cluster, so that processes do not pay fees to race each other.</summary>
/// <remarks>The grain activates on the caller's silo, because only processes with the role s3 have the database and the key.</remarks>
[PreferLocalPlacement]
[WalrusGrain("renewal")]
internal sealed class RenewalGrain(
    BlobRenewals renewals, CatalogFence fence, S3Health health, LedgerReplica replica, IHostApplicationLifetime lifetime)
    : Grain, IRenewalGrain
{
    public async Task<string?> RenewAsync()
    {
        this.MoveIfCutOff(replica);
        fence.MoveIfOutdated(this);
        CancellationToken stopping = lifetime.ApplicationStopping;
        try
        {
            return await Task.Run(async () =>
            {
                await fence.RequireCurrentAsync(stopping);
                return await renewals.RunRoundAsync(stopping);
            });
        }
        catch (Exception ex) when (!stopping.IsCancellationRequested)
        {
            // The caller may be in another process, and not every exception can be serialized.
            health.LogFailure(BlobRenewals.TaskName, BlobTable.NoBucket, ex);
            return ex.Message;
        }
    }
}
