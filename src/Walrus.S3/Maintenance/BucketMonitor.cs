using System.Diagnostics.Metrics;
using Walrus.Client.Text;
using Walrus.Client.Watching;
using Walrus.Runtime.Operations.Outlook;
using Walrus.S3.Catalog;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Publishes bucket sizes as metrics, and warns when a bucket nears its quota. The warning appears in the outlook (the report on resources
/// that can run out).
/// </summary>
internal sealed class BucketMonitor : IOutlookSource
{
    private const double WarningFullness = 0.9;

    private readonly CatalogDatabase _catalog;
    private readonly int _maxMeasured;
    private volatile BucketSize[] _measured = [];
    private volatile HashSet<string> _measuredNames = [];

    public BucketMonitor(S3Setup setup, CatalogDatabase catalog, IMeterFactory meters)
    {
        (_catalog, _maxMeasured) = (catalog, setup.BucketMetrics);
        Meter meter = meters.Create(WalrusTelemetry.Name);
        Observe("objects", static bucket => bucket.Objects, "{object}", "A bucket's objects, including old versions.");
        Observe("size", static bucket => bucket.Bytes, "By", "The size of a bucket's objects, including old versions.");
        Observe("quota", static bucket => bucket.Quota, "By", "A bucket's quota.");

        void Observe(string name, Func<BucketSize, long?> read, string unit, string description) =>
            meter.CreateObservableGauge($"walrus.s3.bucket.{name}", () => Measure(read), unit, description);
    }

    /// <summary>The fullest bucket that has a quota, or null if there is none.</summary>
    private BucketSize? Fullest { get; set; }

    /// <summary>Whether <c>--s3-bucket-metrics</c> lets the metrics name this bucket.</summary>
    public bool HasMetrics(string bucket) => _measuredNames.Contains(bucket);

    public async Task MeasureAsync()
    {
        List<BucketSize> buckets = await _catalog.ReadAsync(db => BucketSize.ListAsync(db, _maxMeasured));
        Fullest = buckets.Where(static bucket => bucket.Quota is not null).MaxBy(static bucket => bucket.Fullness);
        _measured =
        [
            .. buckets.OrderByDescending(static bucket => bucket.Fullness >= WarningFullness)
                .ThenByDescending(static bucket => bucket.Bytes).Take(_maxMeasured),
        ];
        _measuredNames = [.. _measured.Select(static bucket => bucket.Name)];
    }

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult<IReadOnlyList<OutlookEntry>>(Fullest is { } bucket ? [Describe(bucket)] : []);

    // Anyone can read this entry, so it omits the bucket's name.
    private static OutlookEntry Describe(BucketSize bucket) =>
        new(OutlookKind.Quota, "s3", "The fullest bucket's quota", DescribeUse(bucket))
        {
            IsAtRisk = bucket.Fullness >= WarningFullness,
            Consequence = "Uploads that would exceed it are refused.",
            Remedy = "Delete objects, or raise the quota with `walrus s3 bucket set`.",
            Command = "walrus s3 bucket list",
        };

    private static string DescribeUse(BucketSize bucket) =>
        $"{(int)(100 * bucket.Fullness)} % of {HumanText.Size(bucket.Quota!.Value)} is used.";

    private IEnumerable<Measurement<long>> Measure(Func<BucketSize, long?> read) =>
        from bucket in _measured
        let value = read(bucket)
        where value is not null
        select new Measurement<long>(value.Value, new KeyValuePair<string, object?>("bucket", bucket.Name));
}
