using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Verifies that the ledger and the nodes have the blobs of every key in the catalog. It reads no content and changes nothing.
/// </summary>
internal sealed class Verifier(IServiceProvider services, CatalogDatabase catalog)
{
    private const int KeysPerPage = 500, BlobsAtOnce = 8, MaxVerdicts = 100_000;

    private static readonly BlobTrouble NoExtent = new(IsLost: true, "the database does not say where its bytes are");
    private static readonly BlobTrouble NoRecord = new(IsLost: false, "the network does not enforce its lock yet");

    /// <summary>The extents of a version or of an open upload. A missing extent is null.</summary>
    private sealed record Entry(string Key, string? Version, string? Upload, Extent?[] Extents)
    {
        /// <summary>The files that contain the version's lock records.</summary>
        public Extent?[] Records { get; init; } = [];

        public bool LacksRecord { get; init; }
    }

    /// <summary>Yields one batch for each page of keys, so that a long run shows progress.</summary>
    public async IAsyncEnumerable<S3VerifiedBody> VerifyAsync(
        string? onlyBucket, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ContentAudit audit = ActivatorUtilities.CreateInstance<ContentAudit>(services);
        ConcurrentDictionary<ObjectId, BlobTrouble?> verdicts = [];
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = BlobsAtOnce, CancellationToken = cancellationToken };
        List<Bucket> buckets = await catalog.QueryAsync(
            async db => onlyBucket is null ? await db.ListBucketsAsync() : [await db.GetBucketAsync(onlyBucket)]);
        HashSet<string> users = await catalog.QueryAsync(AccessKeyTable.ListUsersAsync);
        foreach (Bucket bucket in buckets)
        {
            if (CheckPolicy(bucket, users) is [_, ..] warnings)
                yield return new S3VerifiedBody(Keys: 0, Findings: [], Warnings: warnings);
            await foreach (List<Entry> page in ReadPagesAsync(bucket))
            {
                if (verdicts.Count > MaxVerdicts)
                    verdicts.Clear();
                IEnumerable<BlobLocation> unseen = page.SelectMany(static entry => entry.Extents.Concat(entry.Records))
                    .Select(static extent => extent?.Location).OfType<BlobLocation>()
                    .DistinctBy(static blob => blob.Object).Where(blob => !verdicts.ContainsKey(blob.Object));
                await Parallel.ForEachAsync(
                    unseen, parallel, async (blob, stop) => verdicts[blob.Object] = await audit.CheckAsync(blob, stop));
                S3FindingBody[] findings = [.. page.Select(entry => Judge(bucket, entry, verdicts)).OfType<S3FindingBody>()];
                yield return new S3VerifiedBody(page.Count, findings);
            }
        }
    }

    private static string[] CheckPolicy(Bucket bucket, HashSet<string> users) =>
    [
        .. (BucketPolicy.Of(bucket)?.FindDeadParts(users.Append(bucket.Owner).ToHashSet()) ?? [])
            .Select(part => $"A part of the policy of '{bucket.Name}' can never match. {part.Reason}"),
    ];

    /// <summary>Returns the worst problem of any extent. A file that is still pending in the database is safe.</summary>
    private static S3FindingBody? Judge(Bucket bucket, Entry entry, ConcurrentDictionary<ObjectId, BlobTrouble?> verdicts)
    {
        S3FindingBody?[] findings =
        [
            .. entry.Extents.Select(extent => Describe(extent, TroubleOf(extent))),
            .. entry.Records.Select(file => TroubleOf(file) is { } trouble
                ? Describe(file, new BlobTrouble(IsLost: false, $"its lock's record: {trouble.Reason}"))
                : null),
            Describe(extent: null, entry.LacksRecord ? NoRecord : null),
        ];
        return findings.OfType<S3FindingBody>().MaxBy(static finding => finding.IsLost);

        BlobTrouble? TroubleOf(Extent? extent) => extent is null ? NoExtent : extent.Location is { } blob ? verdicts[blob.Object] : null;

        S3FindingBody? Describe(Extent? extent, BlobTrouble? trouble) => trouble is null ? null : new(
            bucket.Name, entry.Key, entry.Upload, trouble.IsLost, extent?.Location?.Blob.ToString(), trouble.Reason, entry.Version);
    }

    private async IAsyncEnumerable<List<Entry>> ReadPagesAsync(Bucket bucket)
    {
        KeyRange all = new(bucket, prefix: "", delimiter: "");
        VersionPosition position = VersionPosition.Start;
        while (await catalog.QueryAsync(db => all.ScanVersionsAsync(db, position, KeysPerPage)) is [.., var last] versions)
        {
            yield return await catalog.ReadAsync(db => ReadVersionsAsync(db, versions));
            position = VersionPosition.After(last);
        }

        (string key, string token) = ("", "");
        while (await catalog.ReadAsync(db => ReadUploadsAsync(db, bucket, key, token)) is [.., var last] uploads)
        {
            yield return uploads;
            (key, token) = (last.Key, last.Upload!);
        }
    }

    private static async Task<List<Entry>> ReadVersionsAsync(SqlSession db, List<ObjectSummary> page)
    {
        long[] ids = [.. page.Where(static version => !version.IsMarker).Select(static version => version.Id)];
        List<StoredObject> objects = [.. (await db.FindVersionsAsync(ids)).OrderBy(stored => Array.IndexOf(ids, stored.Summary.Id))];
        Dictionary<long, Extent> extents = await FindExtentsAsync(db, objects.SelectMany(static stored => stored.Segments));
        ILookup<long, LockRow> locks = (await db.FindLocksAsync(ids)).ToLookup(static row => row.Id);
        var records = (await db.FindExtentsAsync(locks.SelectMany(static rows => rows.First().Records)))
            .ToDictionary(static file => file.Id);
        return objects.ConvertAll(stored => new Entry(
            stored.Summary.Key, stored.Summary.Version, Upload: null, Select(extents, stored.Segments))
        {
            Records = [.. locks[stored.Summary.Id].SelectMany(static row => row.Records).Select(records.GetValueOrDefault)],
            LacksRecord = locks[stored.Summary.Id].Any(row => row.Pending <= db.Now - LockTable.RequestTime),
        });
    }

    private static async Task<List<Entry>> ReadUploadsAsync(SqlSession db, Bucket bucket, string key, string token)
    {
        List<Entry> entries = [];
        foreach (MultipartUpload upload in
            await new KeyRange(bucket, prefix: "", delimiter: "").ListUploadsAsync(db, key, token, limit: 20))
        {
            Segment[] segments = [.. (await db.ListPartsAsync(upload.Id)).SelectMany(static uploaded => uploaded.Part.Segments)];
            entries.Add(new Entry(upload.Key, Version: null, upload.Token, Select(await FindExtentsAsync(db, segments), segments)));
        }

        return entries;
    }

    private static async Task<Dictionary<long, Extent>> FindExtentsAsync(SqlSession db, IEnumerable<Segment> segments) =>
        (await db.FindExtentsAsync(segments.Select(static segment => segment.Extent))).ToDictionary(static extent => extent.Id);

    private static Extent?[] Select(Dictionary<long, Extent> extents, IEnumerable<Segment> segments) =>
        [.. segments.Select(segment => extents.GetValueOrDefault(segment.Extent))];
}
