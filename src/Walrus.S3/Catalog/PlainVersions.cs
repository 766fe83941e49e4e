using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>
/// Restores versions that are unencrypted in a backup and have been encrypted since. The backup's ledger lacks their new blobs, so they get
/// their old bytes back. Maintenance then encrypts them again.
/// </summary>
internal sealed class PlainVersions
{
    private const int VersionsPerQuery = 1000, ExtentsPerPass = 50_000;

    private readonly List<(StoredObject Now, List<Part> Saved)> _versions = [];

    // Maps each extent in the backup to its replacement, which is null until its bytes have been read.
    private readonly Dictionary<long, Segment?> _extents = [];

    /// <summary>
    /// Restores the versions and returns the number of new extents. The copies may be read several times, to limit memory use.
    /// </summary>
    public static async Task<long> RestoreAllAsync(SqlSession db, Stream savedRows, IEnumerable<ExtentCopy> copies)
    {
        long restored = 0;
        PlainVersions found = new();
        IEnumerable<SavedRow> unsealed = SnapshotFormat.ReadTables(savedRows, "object", "object_version")
            .Where(static row => !ObjectAttributes.Decode(row["attributes"] as string).IsSealed);
        foreach (SavedRow[] page in unsealed.Chunk(VersionsPerQuery))
        {
            var saved = page.ToDictionary(static row => (long)row["id"]!);
            foreach (StoredObject now in await db.FindVersionsAsync([.. saved.Keys]))
                found.AddIfEncrypted(now, saved[now.Summary.Id]);
            if (found._extents.Count + found._versions.Count < ExtentsPerPass)
                continue;
            restored += await found.RestoreAsync(db, copies);
            found = new PlainVersions();
        }

        return restored + await found.RestoreAsync(db, copies);
    }

    /// <summary>Restores each version whose content is completely contained in the copies.</summary>
    private async Task<long> RestoreAsync(SqlSession db, IEnumerable<ExtentCopy> copies)
    {
        if (_versions.Count == 0)
            return 0;

        foreach (ExtentCopy copy in copies.Where(copy => _extents.ContainsKey(copy.Id)))
        {
            Extent plain = new(Id: 0, copy.Bytes.Length, SealedKey: null, copy.Bytes, Location: null);
            NewContent content = new([new NewExtent(plain, plain.Length, Placement: null)], Shared: []);
            _extents[copy.Id] = (await db.AddContentAsync(BlobTable.NoBucket, content))[0];
            await db.FlushAsync();
        }

        foreach ((StoredObject now, List<Part> saved) in _versions)
        {
            if (saved.SelectMany(static part => part.Segments).All(segment => _extents[segment.Extent] is not null))
                await ReplaceAsync(db, now, saved.ConvertAll(Renumber));
        }

        Segment[] added = [.. _extents.Values.OfType<Segment>()];
        db.Release(added);
        return added.Length;
    }

    private static async Task ReplaceAsync(SqlSession db, StoredObject now, List<Part> parts)
    {
        const string BucketOf = "SELECT bucket FROM object WHERE id = $1 UNION ALL SELECT bucket FROM object_version WHERE id = $1";
        Bucket bucket = (await db.FindBucketAsync(await db.NumberAsync(BucketOf, now.Summary.Id)))!;
        ObjectSummary summary = now.Summary with { Attributes = now.Summary.Attributes with { IsSealed = false } };
        StoredObject plain = now with { Summary = summary, Parts = parts };
        await db.RetainAsync(plain.Segments);
        long[] extents = [.. plain.Segments.Select(static segment => segment.Extent)];
        db.Execute($"UPDATE extent SET bucket = $2 WHERE id {db.InList}", extents, bucket.Id);
        db.Release(now.Segments);
        await db.UpdateVersionAsync(bucket, plain);
    }

    /// <summary>
    /// Adds the version if it has been encrypted since the backup. A restored catalog reuses ids, so the time and ETag must match too.
    /// </summary>
    private void AddIfEncrypted(StoredObject now, SavedRow saved)
    {
        bool isSame = Equals(saved["modified"], now.Summary.Modified.ToUnixTimeMilliseconds()) && Equals(saved["etag"], now.Summary.ETag);
        if (!isSame || !now.Summary.Attributes.IsSealed)
            return;

        List<Part> parts = Part.Decode((byte[])saved["parts"]!);
        _versions.Add((now, parts));
        foreach (Segment segment in parts.SelectMany(static part => part.Segments))
            _extents[segment.Extent] = null;
    }

    private Part Renumber(Part part) =>
        part with { Segments = [.. part.Segments.Select(segment => segment with { Extent = _extents[segment.Extent]!.Value.Extent })] };
}
