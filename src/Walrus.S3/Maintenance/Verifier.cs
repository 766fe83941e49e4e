using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Verifies that the blobs of every S3 object in the catalog exist on the ledger and on the nodes. Use a new instance for each
/// verification.
/// </summary>
internal sealed class Verifier(CatalogDatabase catalog, ContentAudit audit, ContentReader reader, NetworkClock clock)
{
    private const int BlobsAtOnce = 8, MaxVerdicts = 100_000;

    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(2);
    private static readonly BlobTrouble NoExtent = new(IsLost: true, "the database does not say where its bytes are");
    private static readonly BlobTrouble NoRecord = new(IsLost: false, "the network does not enforce its lock yet");

    private readonly ConcurrentDictionary<ObjectId, BlobTrouble?> _verdicts = [];
    private ContentCheck? _content;

    /// <summary>
    /// Verifies objects one page at a time, and yields each page's result so that a long run shows progress. If <c>readRate</c> is set,
    /// also reads the objects' content.
    /// </summary>
    public async IAsyncEnumerable<S3VerifiedBody> VerifyAsync(
        string? onlyBucket, long? readRate, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        List<Bucket> buckets = await catalog.QueryAsync(
            async db => onlyBucket is null ? await db.ListBucketsAsync() : [await db.GetBucketAsync(onlyBucket)]);
        HashSet<string> users = await catalog.QueryAsync(AccessKeyTable.ListUsersAsync);
        if (readRate is { } rate)
        {
            _content = new ContentCheck(catalog, reader, clock.Underlying, rate);
            yield return DescribeProgress() with { TotalBytes = await catalog.ReadAsync(db => MeasureAsync(db, buckets)) };
        }

        foreach (Bucket bucket in buckets)
        {
            if (CheckPolicy(bucket, users) is [_, ..] warnings)
                yield return DescribeProgress() with { Warnings = warnings };
            await foreach (AuditPage page in new AuditPages(catalog).ListAsync(bucket))
            {
                Task<S3VerifiedBody> checking = CheckAsync(bucket, page, cancellationToken);
                while (_content is not null && !await EndsSoonAsync(checking))
                    yield return DescribeProgress();
                yield return await checking;
            }
        }
    }

    private static async Task<long> MeasureAsync(SqlSession db, List<Bucket> buckets)
    {
        long total = 0;
        foreach (Bucket bucket in buckets)
        {
            ((_, long current), (_, long old)) = await db.MeasureAsync(bucket);
            total += current + old;
        }

        return total;
    }

    private static string[] CheckPolicy(Bucket bucket, HashSet<string> users) =>
    [
        .. (BucketPolicy.Of(bucket)?.FindDeadParts(users.Append(bucket.Owner).ToHashSet()) ?? [])
            .Select(part => $"A part of the policy of '{bucket.Name}' can never match. {part.Reason}"),
    ];

    private S3VerifiedBody DescribeProgress() => new(Keys: 0, Findings: []) { ReadBytes = _content?.ReadBytes };

    private async Task<bool> EndsSoonAsync(Task work)
    {
        await work.WaitAsync(ProgressPeriod, clock.Underlying).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return work.IsCompleted;
    }

    private async Task<S3VerifiedBody> CheckAsync(Bucket bucket, AuditPage page, CancellationToken cancellationToken)
    {
        List<AuditEntry> entries = page.Entries;
        if (_content is not null)
        {
            await _content.ReadAsync(entries.SelectMany(static entry => entry.AllExtents), cancellationToken);
            // Reload the page, because reading can take hours and objects may have been moved or deleted in that time.
            entries = await page.ReloadAsync();
        }

        // Discard the cached results after reading content, because a read may have revealed damage in a blob that was checked earlier.
        if (_content is not null || _verdicts.Count > MaxVerdicts)
            _verdicts.Clear();
        IEnumerable<BlobLocation> unseen = entries.SelectMany(static entry => entry.AllExtents)
            .Select(static extent => extent.Location).OfType<BlobLocation>()
            .DistinctBy(static blob => blob.Object).Where(blob => !_verdicts.ContainsKey(blob.Object));
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = BlobsAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(unseen, parallel, async (blob, stop) => _verdicts[blob.Object] = await audit.CheckAsync(blob, stop));
        S3FindingBody[] findings = [.. entries.Select(entry => Judge(bucket, entry)).OfType<S3FindingBody>()];
        return DescribeProgress() with { Keys = entries.Count, Findings = findings };
    }

    /// <summary>Returns the worst problem among the entry's extents and lock records, or null if there is none.</summary>
    private S3FindingBody? Judge(Bucket bucket, AuditEntry entry)
    {
        S3FindingBody?[] findings =
        [
            .. entry.Extents.Select(extent => Describe(extent, FindTrouble(extent))),
            .. entry.Records.Select(file => FindTrouble(file) is { } trouble
                ? Describe(file, new BlobTrouble(IsLost: false, $"its lock's record: {trouble.Reason}"))
                : null),
            Describe(extent: null, entry.LacksRecord ? NoRecord : null),
        ];
        return findings.OfType<S3FindingBody>().MaxBy(static finding => finding.IsLost);

        S3FindingBody? Describe(Extent? extent, BlobTrouble? trouble) => trouble is null ? null : new(
            bucket.Name, entry.Key, entry.Upload, trouble.IsLost, extent?.Location?.Blob.ToString(), trouble.Reason, entry.Version);
    }

    /// <summary>
    /// Returns the problem with an extent, or null if it is healthy or still stored in the database. A failed read alone does not count as
    /// a loss, because the failure may be temporary.
    /// </summary>
    private BlobTrouble? FindTrouble(Extent? extent) => extent switch
    {
        null => NoExtent,
        { Location: null } => null,
        _ when _verdicts[extent.Location.Object] is { IsLost: true } lost => lost,
        _ when _content?.FindFailure(extent.Id) is { } failure => new BlobTrouble(IsLost: false, $"it could not be read: {failure}"),
        _ => _verdicts[extent.Location.Object],
    };
}
