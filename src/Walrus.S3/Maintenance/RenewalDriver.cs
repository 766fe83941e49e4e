using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.GrainDirectory;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Placement;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Maintenance;

/// <summary>Starts renewals when blobs are due. It has its own loop and grain, so no other task can delay renewals.</summary>
internal sealed class RenewalDriver(
    IServiceProvider services, BlobAccount account, LockTerms terms, RenewalService renewals, RescueRenewals rescue,
    BlobExpiryOutlook outlook, IGrainFactory grains, IGrainDirectoryCache? addresses = null) : IJob
{
    public JobOptions Options { get; } =
        new("s3_renewals") { RunsAfterClockStep = true, MaxBackoffPeriods = 1, IsReportedElsewhere = true };

    public TimeSpan Period => MaintenanceDriver.PeriodFor(account.EpochDuration);

    public string? Progress { get; private set; }

    public bool IsOutage(Exception failure) => failure is S3Exception;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        // An unused account has no blobs, and its database must not be created just to find that out.
        if (!account.WasUsed)
            return StepResult.Done;

        try
        {
            await services.GetRequiredService<CatalogFence>().RequireCurrentAsync(cancellationToken);
            StepResult result = await RenewFromCatalogAsync(cancellationToken);
            await ReportFirstEndAsync();
            rescue.Stop();
            return result;
        }
        catch (S3Exception)
        {
            // Failures of the database are reported by its own health check.
            await RescueAsync(cancellationToken);
            throw;
        }
    }

    private async Task RescueAsync(CancellationToken cancellationToken)
    {
        try
        {
            await rescue.StepAsync(cancellationToken);
            RecordResult(failure: null);
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            RecordResult(ex.Message);
            throw;
        }
    }

    private async Task<StepResult> RenewFromCatalogAsync(CancellationToken cancellationToken)
    {
        long due = await ReportBacklogAsync();
        string? failure = due > 0 ? await RenewAsync(cancellationToken) : null;
        RecordResult(failure);

        bool hasShrunk = due > 0 && await ReportBacklogAsync() < due;
        return hasShrunk ? StepResult.More : StepResult.FailedIf(failure);
    }

    private async Task<string?> RenewAsync(CancellationToken cancellationToken)
    {
        IRenewalGrain grain = grains.GetGrain<IRenewalGrain>(account.Address.ToString()).ForgetAddress(addresses);
        try
        {
            return await grain.RenewAsync().WaitAsync(cancellationToken);
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            RecordResult(ex.Message);
            throw;
        }
    }

    private void RecordResult(string? failure)
    {
        services.GetRequiredService<S3Health>().RecordTask(BlobRenewals.TaskName, BlobTable.NoBucket, failure);
        if (failure is not null)
            services.GetRequiredService<S3Metrics>().CountTask(BlobRenewals.TaskName, "failed", 1);
    }

    private async Task ReportFirstEndAsync()
    {
        Epoch latest = account.Epoch.Plus(account.MaxEpochs);
        Renewal all = new(latest, latest, latest);
        CatalogDatabase catalog = services.GetRequiredService<CatalogDatabase>();
        List<EndingBlob> first = await catalog.QueryAsync(db => db.FindEndingBlobsAsync(all, after: null, limit: 1));
        outlook.ReportFirstEnd(first is [var blob] ? new Epoch((uint)blob.EndEpoch) : null);
    }

    private async Task<long> ReportBacklogAsync()
    {
        CatalogDatabase catalog = services.GetRequiredService<CatalogDatabase>();
        (long due, Epoch? earliestEnd) = await catalog.QueryAsync(db => db.CountEndingBlobsAsync(terms.FindRenewal()));
        renewals.ReportBacklog(account.Payer.Name, due, earliestEnd);
        Progress = due == 0 ? null : $"{due} due";
        return due;
    }
}
