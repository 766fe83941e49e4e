using System.Collections.Concurrent;
using Walrus.Client.Health;
using Walrus.Core.Encoding;
using Walrus.Gateway.Blobs;
using Walrus.Gateway.Publishing;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>
/// Stores compact and balanced blobs when that is possible and safe, and reports in <c>/health</c> when it has not been for a while.
/// </summary>
internal sealed class ColumnStores(
    S3Setup setup, CatalogDatabase catalog, BlobServices blobs, LayoutMonitor layout, LedgerReplica replica, HealthRegistry health,
    NetworkClock clock)
{
    private static readonly BucketEncoding[] Encodings = [BucketEncoding.Balanced, BucketEncoding.Compact];

    // The restart of a node is not reported. A failed store is remembered until maintenance has retried it.
    private static readonly TimeSpan ReportDelay = TimeSpan.FromMinutes(1), FailureMemory = TimeSpan.FromMinutes(20);

    private readonly Publisher _publisher = blobs.Publishers.For(setup.Key.Account);
    private readonly ConcurrentDictionary<BucketEncoding, Outage?> _outages = [];

    private sealed record Outage(string Cause, DateTimeOffset First, DateTimeOffset Last, bool IsFailedStore);

    /// <summary>Returns the reason why buckets of this encoding currently get full blobs, or null.</summary>
    public string? FindFallbackCause(BucketEncoding encoding) => _outages.GetValueOrDefault(encoding)?.Cause;

    /// <summary>Throws unless the ledger supports buckets of this encoding.</summary>
    public void RequireSupport(BucketEncoding encoding)
    {
        if (encoding != BucketEncoding.Full && replica.Read(machine => machine.ExplainMissing(encoding.ToType())) is { } reason)
            throw S3Exception.InvalidRequest(reason);
    }

    /// <summary>Returns the reason why a store in this encoding would fail or be unsafe now, or null.</summary>
    public async ValueTask<string?> FindObstacleAsync(BucketEncoding encoding, CancellationToken cancellationToken)
    {
        if (encoding == BucketEncoding.Full)
            return null;
        string? obstacle = await layout.FindRiskAsync(encoding.ToType(), cancellationToken)
            ?? await _publisher.FindObstacleAsync(encoding.ToType(), cancellationToken);

        // A node may respond to probes and still fail every store.
        bool hasJustFailed =
            _outages.GetValueOrDefault(encoding) is { IsFailedStore: true } outage && clock.GetUtcNow() - outage.Last < FailureMemory;
        if (obstacle is not null || !hasJustFailed)
            Record(encoding, obstacle, isFailedStore: false);
        return obstacle;
    }

    /// <summary>Returns those of the given encodings that cannot be stored now.</summary>
    public async ValueTask<List<BucketEncoding>> SelectBlockedAsync(IEnumerable<BucketEncoding> encodings, CancellationToken stop)
    {
        List<BucketEncoding> blocked = [];
        foreach (BucketEncoding encoding in encodings.Distinct())
        {
            if (await FindObstacleAsync(encoding, stop) is not null)
                blocked.Add(encoding);
        }

        return blocked;
    }

    /// <summary>Returns the encodings that have recently fallen back, and still cannot be stored.</summary>
    public ValueTask<List<BucketEncoding>> ListFallingBackAsync(CancellationToken cancellationToken) =>
        SelectBlockedAsync(Encodings.Where(encoding => FindFallbackCause(encoding) is not null), cancellationToken);

    /// <summary>Stores a blob in the request's encoding. If that fails, the result is null and the reservation is spare again.</summary>
    public async Task<PublishOutcome?> TryStoreAsync(
        Publisher publisher, IBlobSource source, StoreRequest request, CancellationToken cancellationToken)
    {
        ColumnAttempt attempt = await publisher.TryStoreColumnsAsync(source, request, publisher.Now(), cancellationToken);
        Record(request.Encoding.ToBucketEncoding(), attempt.Obstacle, isFailedStore: true);
        return attempt.Outcome;
    }

    public async Task ReportAsync(CancellationToken cancellationToken)
    {
        List<BucketEncoding> used = await catalog.QueryAsync(BucketEncodings.ListUsedAsync);
        List<string> reports = [];
        foreach (BucketEncoding encoding in Encodings)
        {
            if (used.Contains(encoding))
                await FindObstacleAsync(encoding, cancellationToken);
            else
                _outages[encoding] = null;
            if (_outages.GetValueOrDefault(encoding) is { } outage && outage.Last - outage.First >= ReportDelay)
                reports.Add(Describe(encoding, outage));
        }

        health.Report(Problems.S3CompactFallback, reports is [] ? null : string.Join(' ', reports));
    }

    private static string Describe(BucketEncoding encoding, Outage outage)
    {
        string factor = encoding == BucketEncoding.Compact ? "three times" : "twice";
        return $"{encoding} buckets get full blobs, which take {factor} the space until they are converted: {outage.Cause}";
    }

    private void Record(BucketEncoding encoding, string? cause, bool isFailedStore)
    {
        DateTimeOffset now = clock.GetUtcNow();
        DateTimeOffset first = _outages.GetValueOrDefault(encoding)?.First ?? now;
        _outages[encoding] = cause is null ? null : new Outage(cause, first, now, isFailedStore);
    }
}
