using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Creates the buckets that the operator has declared, before S3 listens. If that fails, the process starts anyway, reports it in
/// <c>/health</c> and keeps trying.
/// </summary>
internal sealed partial class DeclaredBuckets(
    S3Setup setup, CatalogDatabase catalog, CatalogFence fence, S3Health health, LedgerReplica replica, NetworkClock clock,
    ColumnStores columns, ILogger<DeclaredBuckets> logger) : IJob, IHostedService
{
    private const string TaskName = "create buckets";

    private bool _exist;

    public JobOptions Options { get; } =
        new("s3_declared_buckets") { StartsAtOnce = true, MaxBackoffPeriods = 1, IsReportedElsewhere = true };

    public TimeSpan Period => TimeSpan.FromSeconds(5);

    public bool IsOutage(Exception failure) => failure is S3Exception;

    /// <summary>
    /// Makes the first attempt to create the buckets. If it fails, the job runner retries immediately and logs the cause.
    /// </summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await replica.WaitForPositionAsync(1, cancellationToken);
        await CreateAllAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (!_exist)
            await CreateAllAsync(cancellationToken);
        return StepResult.Finished;
    }

    /// <summary>Creates the bucket if it is missing, and gives it the declared settings.</summary>
    public async Task ApplyAsync(DeclaredBucket declared, CancellationToken cancellationToken)
    {
        // Do not write to the empty replacement of a lost database, so that it can still be restored.
        await fence.RequireCurrentAsync(cancellationToken);
        Bucket? before = await catalog.QueryAsync(db => db.FindBucketAsync(declared.Name));
        BucketEncoding encoding = declared.Encoding ?? before?.Encoding ?? setup.Settings.Encoding;
        if (before?.Encoding != encoding)
            columns.RequireSupport(encoding);

        // A shorter period removes old versions, and root may have lengthened it to keep them.
        if (declared.Undo > TimeSpan.Zero && declared.Undo < before?.Settings.GetUndoPeriod())
        {
            LogLongerUndo(declared.Name, HumanText.Duration(before.Settings.GetUndoPeriod()));
            declared = declared with { Undo = null };
        }

        await catalog.WriteAsync(db => SaveAsync(db, declared, encoding), cancellationToken);
        if (before is not null && before.Encoding != encoding)
            LogConverting(declared.Name, encoding, S3Extensions.EncodingWarning);
    }

    private async Task SaveAsync(SqlSession db, DeclaredBucket declared, BucketEncoding encoding)
    {
        Bucket? found = await db.FindBucketAsync(declared.Name);
        Bucket bucket = found ?? new(Id: 0, declared.Name, S3Setup.RootUser, IsPublic: false, clock.Calendar.GetUtcNow());
        TimeSpan had = bucket.Settings.GetUndoPeriod();
        TimeSpan undo = declared.Undo ?? (found is null && !declared.HasPublicReads ? setup.Settings.Undo : had);
        bucket = bucket with { Settings = declared.ApplyTo(bucket.Settings).WithUndo(undo, clock.Calendar) };
        if (found is null)
            await db.InsertBucketAsync(bucket.CreatedAs(encoding));
        else if (declared.Encoding is { } wanted && wanted != found.Encoding)
            await db.SetEncodingAsync(bucket, wanted);
        else if (bucket.Settings.Encode() != found.Settings.Encode())
            await db.SaveSettingsAsync(found, bucket.Settings);
    }

    private async Task CreateAllAsync(CancellationToken cancellationToken)
    {
        try
        {
            foreach (DeclaredBucket bucket in setup.Settings.Buckets)
                await ApplyAsync(bucket, cancellationToken);
            _exist = true;
            health.RecordTask(TaskName, BlobTable.NoBucket, failure: null);
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            health.RecordTask(TaskName, BlobTable.NoBucket, ex.Message);
            throw;
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "--s3-buckets has changed the encoding of the bucket '{Bucket}' to {Encoding}. {Warning}")]
    private partial void LogConverting(string bucket, BucketEncoding encoding, string warning);

    [LoggerMessage(2, LogLevel.Warning, "The bucket '{Bucket}' keeps old versions for {Period}, which is longer than --s3-buckets says. "
        + "To shorten that, run `walrus s3 bucket set` with --undo.")]
    private partial void LogLongerUndo(string bucket, string period);
}
