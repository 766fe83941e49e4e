using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance;

/// <summary>The extents of a version or of an open upload. A missing extent is null.</summary>
internal sealed record AuditEntry(string Key, string? Version, string? Upload, Extent?[] Extents)
{
    /// <summary>The files that contain the version's lock records.</summary>
    public Extent?[] Records { get; init; } = [];

    public bool LacksRecord { get; init; }

    public IEnumerable<Extent> AllExtents => Extents.Concat(Records).OfType<Extent>();
}

/// <summary>A page of keys, with a function that reads the same keys again and omits those that have been deleted.</summary>
internal sealed record AuditPage(List<AuditEntry> Entries, Func<Task<List<AuditEntry>>> ReloadAsync);

/// <summary>Lists the versions and the unfinished uploads of a bucket, together with their extents.</summary>
internal sealed class AuditPages(CatalogDatabase catalog)
{
    private const int KeysPerPage = 500;

    public async IAsyncEnumerable<AuditPage> ListAsync(Bucket bucket)
    {
        KeyRange all = new(bucket, prefix: "", delimiter: "");
        VersionPosition position = VersionPosition.Start;
        while (await catalog.QueryAsync(db => all.ScanVersionsAsync(db, position, KeysPerPage)) is [.., var last] versions)
        {
            yield return await LoadAsync(db => ReadVersionsAsync(db, versions));
            position = VersionPosition.After(last);
        }

        (string key, string token) = ("", "");
        while (await LoadUploadsAsync(bucket, key, token) is { Entries: [.., var last] } uploads)
        {
            yield return uploads;
            (key, token) = (last.Key, last.Upload!);
        }
    }

    private async Task<AuditPage> LoadUploadsAsync(Bucket bucket, string key, string token)
    {
        AuditPage page = await LoadAsync(db => ReadUploadsAsync(db, bucket, key, token));
        HashSet<string?> listed = [.. page.Entries.Select(static entry => entry.Upload)];

        // A reload repeats the query. If some uploads have ended by then, the result includes uploads from the next page. Filter those out,
        // so that they are not checked twice.
        return page with { ReloadAsync = async () => (await page.ReloadAsync()).FindAll(entry => listed.Contains(entry.Upload)) };
    }

    private async Task<AuditPage> LoadAsync(Func<SqlSession, Task<List<AuditEntry>>> read) =>
        new(await catalog.ReadAsync(read), () => catalog.ReadAsync(read));

    private static async Task<List<AuditEntry>> ReadVersionsAsync(SqlSession db, List<ObjectSummary> page)
    {
        long[] ids = [.. page.Where(static version => !version.IsMarker).Select(static version => version.Id)];
        List<StoredObject> objects = [.. (await db.FindVersionsAsync(ids)).OrderBy(stored => Array.IndexOf(ids, stored.Summary.Id))];
        Dictionary<long, Extent> extents = await FindExtentsAsync(db, objects.SelectMany(static stored => stored.Segments));
        ILookup<long, LockRow> locks = (await db.FindLocksAsync(ids)).ToLookup(static row => row.Id);
        var records = (await db.FindExtentsAsync(locks.SelectMany(static rows => rows.First().Records)))
            .ToDictionary(static file => file.Id);
        return objects.ConvertAll(stored => new AuditEntry(
            stored.Summary.Key, stored.Summary.Version, Upload: null, Select(extents, stored.Segments))
        {
            Records = [.. locks[stored.Summary.Id].SelectMany(static row => row.Records).Select(records.GetValueOrDefault)],
            LacksRecord = locks[stored.Summary.Id].Any(row => row.Pending <= db.Now - LockTable.RequestTime),
        });
    }

    private static async Task<List<AuditEntry>> ReadUploadsAsync(SqlSession db, Bucket bucket, string key, string token)
    {
        List<AuditEntry> entries = [];
        foreach (MultipartUpload upload in
            await new KeyRange(bucket, prefix: "", delimiter: "").ListUploadsAsync(db, key, token, limit: 20))
        {
            Segment[] segments = [.. (await db.ListPartsAsync(upload.Id)).SelectMany(static uploaded => uploaded.Part.Segments)];
            Extent?[] extents = Select(await FindExtentsAsync(db, segments), segments);
            entries.Add(new AuditEntry(upload.Key, Version: null, upload.Token, extents));
        }

        return entries;
    }

    private static async Task<Dictionary<long, Extent>> FindExtentsAsync(SqlSession db, IEnumerable<Segment> segments) =>
        (await db.FindExtentsAsync(segments.Select(static segment => segment.Extent))).ToDictionary(static extent => extent.Id);

    private static Extent?[] Select(Dictionary<long, Extent> extents, IEnumerable<Segment> segments) =>
        [.. segments.Select(segment => extents.GetValueOrDefault(segment.Extent))];
}
