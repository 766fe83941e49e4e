using Microsoft.Extensions.Hosting;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Creates the buckets that the operator has declared, before S3 listens. If that fails, the process starts anyway, reports it in
/// <c>/health</c> and keeps trying.
/// </summary>
internal sealed class DeclaredBuckets(
    S3Setup setup, CatalogDatabase catalog, CatalogSnapshots snapshots, S3Health health, LedgerReplica replica, NetworkClock clock)
    : BackgroundService
{
    private const string TaskName = "create buckets";

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(5);

    private bool _exist;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await replica.WaitForPositionAsync(1, cancellationToken);
        await TryCreateAsync(cancellationToken);
        await base.StartAsync(cancellationToken);
    }

    /// <summary>Creates the bucket if it is missing, and gives it the declared settings.</summary>
    public async Task ApplyAsync(DeclaredBucket declared, CancellationToken cancellationToken)
    {
        // A database that was lost must stay empty, so that it can be restored.
        await snapshots.RequireCurrentAsync(cancellationToken);
        await catalog.WriteAsync(
            async db =>
            {
                Bucket? found = await db.FindBucketAsync(declared.Name);
                Bucket bucket = found ?? new(Id: 0, declared.Name, S3Setup.RootUser, IsPublic: false, clock.Underlying.GetUtcNow());
                BucketSettings settings = declared.ApplyTo(bucket.Settings);
                if (found is null)
                    await db.InsertBucketAsync(bucket with { Settings = settings });
                else if (settings.Encode() != found.Settings.Encode())
                    await db.SaveSettingsAsync(found, settings);
            },
            cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using PeriodicTimer timer = new(RetryPeriod, clock.Underlying);
        while (!_exist && await timer.WaitForNextTickAsync(stoppingToken))
            await TryCreateAsync(stoppingToken);
    }

    private async Task TryCreateAsync(CancellationToken cancellationToken)
    {
        try
        {
            foreach (DeclaredBucket bucket in setup.Settings.Buckets)
                await ApplyAsync(bucket, cancellationToken);
            _exist = true;
            health.NoteTask(TaskName, BlobTable.NoBucket, failure: null);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            health.NoteTask(TaskName, BlobTable.NoBucket, failure.Message);
        }
    }
}
