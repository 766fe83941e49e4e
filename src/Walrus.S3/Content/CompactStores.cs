using Walrus.Core.Encoding;
using Walrus.Gateway.Blobs;
using Walrus.Gateway.Publishing;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;

namespace Walrus.S3.Content;

/// <summary>Stores compact blobs when that is possible and safe, and reports in <c>/health</c> when it has not been for a while.</summary>
internal sealed class CompactStores(
    S3Setup setup, CatalogDatabase catalog, BlobServices blobs, LayoutMonitor layout, LedgerReplica replica, HealthRegistry health,
    NetworkClock clock)
{
    private static readonly Problem FallingBack = new("s3_compact_fallback");

    // The restart of a node is not reported. A failed store is remembered until maintenance has retried it.
    private static readonly TimeSpan ReportDelay = TimeSpan.FromMinutes(1), FailureMemory = TimeSpan.FromMinutes(20);

    private readonly Publisher _publisher = blobs.Publishers.For(setup.Key.Account);
    private volatile Outage? _outage;

    private sealed record Outage(string Cause, DateTimeOffset First, DateTimeOffset Last, bool IsFailedStore);

    /// <summary>The reason why compact buckets currently get full blobs, or null.</summary>
    public string? FallbackCause => _outage?.Cause;

    /// <summary>Throws unless the cluster and the ledger support compact buckets.</summary>
    public async Task RequireSupportAsync(CancellationToken cancellationToken)
    {
        await catalog.RequireUpgradeAsync("A compact bucket", cancellationToken);
        if (replica.Read(static machine => machine.ExplainNoCompactBlobs()) is { } reason)
            throw S3Exception.InvalidRequest(reason);
    }

    /// <summary>Returns the reason why a compact store would fail or be unsafe now, or null.</summary>
    public async ValueTask<string?> FindObstacleAsync(CancellationToken cancellationToken)
    {
        string? obstacle = await layout.FindCompactRiskAsync(cancellationToken)
            ?? await _publisher.FindCompactObstacleAsync(cancellationToken);

        // A node may respond to probes and still fail every store.
        bool hasJustFailed = _outage is { IsFailedStore: true } outage && clock.GetUtcNow() - outage.Last < FailureMemory;
        if (obstacle is not null || !hasJustFailed)
            Record(obstacle, isFailedStore: false);
        return obstacle;
    }

    /// <summary>Stores a compact blob. If that fails, the result is null and the reservation is spare again.</summary>
    public async Task<PublishOutcome?> TryStoreAsync(
        Publisher publisher, IBlobSource source, StoreRequest request, CancellationToken cancellationToken)
    {
        CompactAttempt attempt = await publisher.TryStoreCompactAsync(source, request, publisher.Now(), cancellationToken);
        Record(attempt.Obstacle, isFailedStore: true);
        return attempt.Outcome;
    }

    public async Task ReportAsync(CancellationToken cancellationToken)
    {
        if (await catalog.QueryAsync(BucketEncodings.HasCompactBucketAsync))
            await FindObstacleAsync(cancellationToken);
        else
            _outage = null;

        health.Report(FallingBack, _outage is { } outage && outage.Last - outage.First >= ReportDelay
            ? $"Compact buckets get full blobs, which take three times the space until they are converted: {outage.Cause}"
            : null);
    }

    private void Record(string? cause, bool isFailedStore)
    {
        DateTimeOffset now = clock.GetUtcNow();
        _outage = cause is null ? null : new Outage(cause, _outage?.First ?? now, now, isFailedStore);
    }
}
