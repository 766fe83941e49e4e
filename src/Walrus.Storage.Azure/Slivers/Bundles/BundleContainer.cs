using Azure;
using Azure.Storage;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Azure.Slivers.Bundles;

/// <summary>A byte range of a bundle, and the buffer to read it into.</summary>
internal sealed class RangeRead(int offset, Memory<byte> target)
{
    public int Offset => offset;

    public Memory<byte> Target => target;

    public int End => offset + target.Length;

    /// <summary>Whether the range was read. It stays false if the bundle is missing or too short.</summary>
    public bool IsRead { get; set; } = target.IsEmpty;
}

/// <summary>
/// Sends all Azure requests of one store. Paths are relative to the store's prefix, and Azure client exceptions are not translated.
/// </summary>
internal sealed class BundleContainer(BlobContainerClient container, string prefix)
{
    private const string TableKey = "parts";
    private const int ListingPageSize = 2000;

    // Ranges up to this far apart share one request, because Azure charges for requests but not for bytes within a region.
    private const int MaxGapBytes = 512 << 10;

    private readonly BlobClient _identity = container.GetBlobClient(AzureNames.Identity(prefix));

    /// <summary>The store's address, without a signature.</summary>
    public string Location { get; } = $"{container.Uri.GetLeftPart(UriPartial.Path)}/{prefix}";

    public string Describe(Exception error) => AzureErrors.Describe(container.Uri, error);

    public Task CreateAsync(CancellationToken cancellationToken) => container.CreateIfNotExistsAsync(cancellationToken: cancellationToken);

    /// <summary>Reads the store's stamp, or returns null if the store does not exist.</summary>
    public async Task<(StoreStamp Stamp, ETag Tag)?> ReadStampAsync(CancellationToken cancellationToken)
    {
        try
        {
            BlobDownloadResult blob = await _identity.DownloadContentAsync(cancellationToken);
            return (StoreStamp.Parse(blob.Content, _identity.Name), blob.Details.ETag);
        }
        catch (RequestFailedException ex) when (ex.Status == 404)
        {
            return null;
        }
    }

    /// <summary>
    /// Replaces the stamp that has this ETag, or creates the first stamp. Returns false if another process wrote one first.
    /// </summary>
    public async Task<bool> TryWriteStampAsync(StoreStamp stamp, ETag? replaced, CancellationToken cancellationToken)
    {
        BlobRequestConditions conditions = replaced is null ? new() { IfNoneMatch = ETag.All } : new() { IfMatch = replaced };
        BlobUploadOptions options = new() { Conditions = conditions };
        try
        {
            await _identity.UploadAsync(BinaryData.FromBytes(stamp.ToBytes()), options, cancellationToken);
            return true;
        }
        catch (RequestFailedException ex) when (ex.ErrorCode is "ConditionNotMet" or "BlobAlreadyExists")
        {
            // The Azure client retries if a response is lost, so the conflict may be with this call's own write.
            return (await ReadStampAsync(cancellationToken))?.Stamp == stamp;
        }
    }

    /// <summary>Uploads a bundle in a single request, so that it is created atomically.</summary>
    public async Task<Bundle> UploadAsync(BundleName name, List<NewPart> parts, CancellationToken cancellationToken)
    {
        byte[] table = BundleFormat.WriteTable(name, parts);
        Bundle bundle = BundleFormat.TryReadTable(name, table)!;
        using PooledPayload bytes = new(bundle.Size);
        table.CopyTo(bytes.Memory);
        foreach ((NewPart part, BundlePart place) in parts.Zip(bundle.Parts))
            part.Bytes.CopyTo(bytes.Memory[place.Offset..]);
        BlobUploadOptions options = new()
        {
            Metadata = new Dictionary<string, string> { [TableKey] = Convert.ToBase64String(table) },
            TransferOptions = new StorageTransferOptions { InitialTransferSize = bundle.Size + 1 },
        };
        await Blob(name.Path).UploadAsync(BinaryData.FromBytes(bytes.Memory), options, cancellationToken);
        return bundle;
    }

    /// <summary>Reads ranges that are close together in one request. Returns false if the bundle does not exist.</summary>
    public async Task<bool> ReadAsync(BundleName name, IEnumerable<RangeRead> ranges, CancellationToken cancellationToken)
    {
        try
        {
            foreach (List<RangeRead> run in JoinNeighbors(ranges))
                await ReadRunAsync(Blob(name.Path), run, cancellationToken);
            return true;
        }
        catch (RequestFailedException ex) when (ex.ErrorCode == "BlobNotFound" || ex.Status == 416)
        {
            // A missing container or a 404 from a proxy is not caught, because it does not prove that the bundle is missing.
            return ex.Status == 416;
        }
    }

    public async Task<bool> ExistsAsync(BundleName name, CancellationToken cancellationToken) =>
        await Blob(name.Path).ExistsAsync(cancellationToken);

    public Task DeleteAsync(string path, CancellationToken cancellationToken) =>
        Blob(path).DeleteIfExistsAsync(cancellationToken: cancellationToken);

    public IAsyncEnumerable<Page<BlobItem>> ListAsync(string folder, string? continuation, CancellationToken cancellationToken) =>
        container.GetBlobsAsync(BlobTraits.Metadata, BlobStates.None, prefix + folder, cancellationToken)
            .AsPages(continuation, ListingPageSize);

    public string PathOf(BlobItem item) => item.Name[prefix.Length..];

    /// <summary>
    /// Reads the table from the listing's metadata, or from the bundle if the metadata was lost in a copy. Returns null if both are
    /// damaged.
    /// </summary>
    public ValueTask<Bundle?> ReadTableAsync(BundleName name, BlobItem item, CancellationToken cancellationToken) =>
        ReadTableAsync(name, item.Properties.ContentLength.GetValueOrDefault(), item.Metadata, cancellationToken);

    /// <summary>Reads a bundle's table without a listing. The table is null if the bundle does not exist, or if it is damaged.</summary>
    public async Task<(bool Exists, Bundle? Table)> FindTableAsync(BundleName name, CancellationToken cancellationToken)
    {
        try
        {
            BlobProperties properties = await Blob(name.Path).GetPropertiesAsync(cancellationToken: cancellationToken);
            return (true, await ReadTableAsync(name, properties.ContentLength, properties.Metadata, cancellationToken));
        }
        catch (RequestFailedException ex) when (ex.ErrorCode == "BlobNotFound")
        {
            return (false, null);
        }
    }

    /// <summary>Flips bits in a bundle, to simulate the "bit-rot" development fault.</summary>
    public async Task FlipAsync(BundleName name, IEnumerable<(int Offset, byte Mask)> flips, CancellationToken cancellationToken)
    {
        BlobDownloadResult blob = await Blob(name.Path).DownloadContentAsync(cancellationToken);
        byte[] bytes = blob.Content.ToArray();
        foreach ((int offset, byte mask) in flips)
            bytes[offset] ^= mask;
        BlobUploadOptions options = new() { Metadata = blob.Details.Metadata };
        await Blob(name.Path).UploadAsync(BinaryData.FromBytes(bytes), options, cancellationToken);
    }

    private BlobClient Blob(string path) => container.GetBlobClient(prefix + path);

    private async ValueTask<Bundle?> ReadTableAsync(
        BundleName name, long size, IDictionary<string, string> metadata, CancellationToken cancellationToken)
    {
        if (name.IsLegacy)
            return Bundle.OfLegacyEntry(name, size);
        byte[] table = new byte[Math.Min(size, BundleFormat.MaxTableLength)];
        if (metadata.TryGetValue(TableKey, out string? copy) && Convert.TryFromBase64String(copy, table, out _)
            && BundleFormat.TryReadTable(name, table) is { } listed)
            return listed;
        return await ReadAsync(name, [new RangeRead(0, table)], cancellationToken) ? BundleFormat.TryReadTable(name, table) : null;
    }

    private static List<List<RangeRead>> JoinNeighbors(IEnumerable<RangeRead> ranges)
    {
        List<List<RangeRead>> runs = [];
        foreach (RangeRead range in ranges.Where(static range => !range.IsRead).OrderBy(static range => range.Offset))
        {
            if (runs is [] || range.Offset - runs[^1][^1].End > MaxGapBytes)
                runs.Add([]);
            runs[^1].Add(range);
        }

        return runs;
    }

    /// <summary>Reads a run of ranges in one request. Any two ranges must be either equal or disjoint.</summary>
    private static async Task ReadRunAsync(BlobClient blob, List<RangeRead> run, CancellationToken cancellationToken)
    {
        int start = run[0].Offset;
        BlobDownloadOptions options = new() { Range = new HttpRange(start, run[^1].End - start) };
        using BlobDownloadStreamingResult response = await blob.DownloadStreamingAsync(options, cancellationToken);
        RangeRead? previous = null;
        foreach (RangeRead range in run.TakeWhile(range => range.End <= start + response.Details.ContentLength))
        {
            if (previous?.Offset == range.Offset)
            {
                previous.Target.CopyTo(range.Target);
            }
            else
            {
                using PooledPayload gap = new(range.Offset - (previous?.End ?? start));
                await response.Content.ReadExactlyAsync(gap.Memory, cancellationToken);
                await response.Content.ReadExactlyAsync(range.Target, cancellationToken);
            }

            range.IsRead = true;
            previous = range;
        }
    }
}
