using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>Calculates how much of each blob is still in use. Reads only the ledger and the objects' response headers.</summary>
internal sealed class BlobCensus(Site site, Requests requests, Timeline timeline)
{
    // For each quilt, the total size of the files that it originally held. The quilt's size on the ledger cannot be used, because that size
    // includes padding.
    private readonly Dictionary<string, long> _quiltBytes = [];

    /// <summary>
    /// The encoded sizes of all permanent blobs. They cannot be deleted, so they take space even when no object uses them.
    /// </summary>
    public Dictionary<ObjectId, long> Permanent { get; set; } = [];

    public long Capacity => (long)Ledger.Read(static machine => machine.TotalCapacity);

    private LedgerReplica Ledger => site.First.Services!.GetRequiredService<LedgerReplica>();

    public async Task<BlobObject[]> ListBlobsAsync()
    {
        Assert.True(Address.TryParse((await site.GetStatusAsync()).Account, out Address account));
        BlobObject[] blobs = Ledger.Read(
            machine => machine.OwnedObjects(account, after: null).Select(machine.FindObject).OfType<BlobObject>().ToArray());
        foreach (BlobObject blob in blobs.Where(static blob => !blob.Deletable))
            Permanent[blob.Id] = (long)blob.Storage.Size;
        return blobs;
    }

    public async Task<HashSet<string>> ListBlobIdsAsync() => [.. (await ListBlobsAsync()).Select(static blob => $"{blob.BlobId}")];

    /// <summary>
    /// Finds the blob that stores each object version, in one bucket or in all buckets. Also records the total size of the files in each
    /// quilt. Call this method before deleting versions, because deleted versions cannot be located.
    /// </summary>
    public async Task<IReadOnlyDictionary<ObjectVersion, Place>> LocateAsync(string? bucket = null)
    {
        IReadOnlyDictionary<ObjectVersion, Place> places =
            await requests.LocateAsync(timeline.Now.Listed.Where(version => bucket is null || version.Bucket == bucket));
        foreach ((string quilt, long bytes) in SumByBlob(places.Where(static file => file.Value.QuiltPatch is not null)))
            _quiltBytes[quilt] = Math.Max(bytes, _quiltBytes.GetValueOrDefault(quilt));
        return places;
    }

    /// <summary>
    /// Returns the number of encoded bytes still in use. A blob's metadata and padding are divided proportionally among its files.
    /// </summary>
    public async Task<long> MeasureNeededAsync(IReadOnlyDictionary<ObjectVersion, Place> places, IReadOnlySet<string?> held)
    {
        Dictionary<string, long> live = SumByBlob(places);
        BlobObject[] blobs = await ListBlobsAsync();
        HashSet<BlobId> locked = [.. from blob in blobs where !blob.Deletable select blob.BlobId];
        double deletable = blobs.Where(static blob => blob.Deletable).Sum(blob => blob.Storage.Size * FindNeededShare(blob));
        return (long)deletable + Permanent.Values.Sum();

        double FindNeededShare(BlobObject blob)
        {
            string id = $"{blob.BlobId}";
            if (held.Contains(id))
                return 1;
            double filled = _quiltBytes.GetValueOrDefault(id, (long)blob.Size);
            return locked.Contains(blob.BlobId) ? 0 : live.GetValueOrDefault(id) / filled;
        }
    }

    /// <summary>Sums the lengths of the files in each blob. Files that share the same stored bytes count once.</summary>
    private static Dictionary<string, long> SumByBlob(IEnumerable<KeyValuePair<ObjectVersion, Place>> places) => places
        .Where(static file => file.Value.Blob is not null)
        .DistinctBy(static file => file.Value)
        .GroupBy(static file => file.Value.Blob!, static file => (long)file.Key.Payload.Length)
        .ToDictionary(static blob => blob.Key, Enumerable.Sum);
}
