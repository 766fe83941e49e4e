using System.Collections.Concurrent;
using Walrus.Client.Collections;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Sdk;

/// <summary>A blob with its unencoded size.</summary>
internal readonly record struct SizedBlob(BlobId Id, long Size);

/// <summary>Reads the blobs of collections. It verifies a root against its id; callers verify chunks against their hashes.</summary>
internal sealed class ChunkSource(ClientDependencies parts)
{
    private const int CachedPageBytes = 16 << 20;
    private const int RangesAtOnce = 4;

    // Gaps of up to MaxGap bytes between chunks are downloaded, which is cheaper than another request. MaxGaps limits their total size, so
    // that a malicious layout cannot inflate a download.
    private const int MaxGap = 256 << 10, MaxGaps = 16 << 20;

    // Paid reads always fetch a whole blob, so each purchased blob is cached in a temporary file while the collection is in use.
    private readonly ConcurrentDictionary<BlobId, Lazy<Task<Stream>>> _bought = [];

    /// <summary>Whether to pay for a root blob if the gateway charges for reads.</summary>
    public bool MayBuyRoots { get; init; } = true;

    public static BlobId IdOf(ReadOnlyMemory<byte> bytes, RedStuffParameters encoding, EncodingType type = EncodingType.RS2) =>
        new BlobEncoder(encoding) { EncodingType = type }.ComputeMetadata(new MemoryBlobSource(bytes)).BlobId;

    /// <exception cref="WalrusException">The blob is missing, does not match its id, or is not a valid collection.</exception>
    public async Task<Manifest> OpenAsync(BlobId id, CancellationToken cancellationToken) =>
        (await TryOpenAsync(id, cancellationToken).ConfigureAwait(false)).Manifest
        ?? throw new WalrusException(WalrusError.Refused, $"Blob {id} is not a collection.", new InvalidManifestException("no root"));

    /// <summary>Lists a collection's blobs, with the root last. If the id is not a collection, returns only that blob.</summary>
    public async Task<SizedBlob[]> ListBlobsAsync(BlobId id, CancellationToken cancellationToken) =>
        (await InspectAsync(id, cancellationToken).ConfigureAwait(false)).Blobs;

    /// <summary>Like <see cref="ListBlobsAsync"/>, but also returns the manifest if the id is a collection.</summary>
    public async Task<(SizedBlob[] Blobs, Manifest? Manifest)> InspectAsync(BlobId id, CancellationToken cancellationToken)
    {
        (Manifest? manifest, long size) = await TryOpenAsync(id, cancellationToken).ConfigureAwait(false);
        IEnumerable<SizedBlob> listed = manifest?.Root.Blobs.Select(static blob => new SizedBlob(blob.Id, blob.Size)) ?? [];
        return ([.. listed, new SizedBlob(id, size)], manifest);
    }

    /// <summary>Reads a whole pack, and checks it against its id.</summary>
    /// <exception cref="WalrusException">The pack cannot be read, or does not match its id.</exception>
    public async Task VerifyAsync(ListedBlob pack, CancellationToken cancellationToken)
    {
        if (pack.Size > CollectionLayout.MaxPackBytes)
            throw new WalrusException(WalrusError.Refused, $"Blob {pack.Id} is larger than a pack, so checking it needs the key.");
        byte[] bytes = new byte[pack.Size];
        await ReadAsync(pack.Id, offset: 0, bytes, cancellationToken).ConfigureAwait(false);
        await CheckAsync(pack.Id, bytes, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Fetches chunks, combining nearby chunks into one request.</summary>
    public async Task<ReadOnlyMemory<byte>[]> FetchAsync(IReadOnlyList<Chunk> chunks, CancellationToken cancellationToken)
    {
        var fetched = new ReadOnlyMemory<byte>[chunks.Count];
        ParallelOptions turns = new() { MaxDegreeOfParallelism = RangesAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(Join(chunks), turns, async (range, stop) =>
        {
            byte[] bytes = GC.AllocateUninitializedArray<byte>((int)(range.End - range.Start));
            await ReadAsync(range.Blob, range.Start, bytes, stop).ConfigureAwait(false);
            foreach (int index in range.Chunks)
                fetched[index] = bytes.AsMemory((int)(chunks[index].Offset - range.Start), chunks[index].Length);
        }).ConfigureAwait(false);
        return fetched;
    }

    private static List<JoinedRange> Join(IReadOnlyList<Chunk> chunks)
    {
        List<JoinedRange> ranges = [];
        long gaps = 0;
        foreach ((int index, Chunk chunk) in chunks.Index().OrderBy(static entry => (entry.Item.Blob, entry.Item.Offset)))
        {
            if (ranges is [.., var last] && last.Blob == chunk.Blob && chunk.Offset - last.End <= Math.Min(MaxGap, MaxGaps - gaps))
                gaps += Math.Max(chunk.Offset - last.End, 0);
            else
                ranges.Add(new JoinedRange(chunk.Blob, chunk.Offset));
            ranges[^1].End = Math.Max(ranges[^1].End, chunk.End);
            ranges[^1].Chunks.Add(index);
        }

        return ranges;
    }

    private async Task ReadAsync(BlobId blob, long offset, byte[] destination, CancellationToken cancellationToken)
    {
        try
        {
            await parts.Client.ReadRangeAsync(blob, offset, destination, cancellationToken).ConfigureAwait(false);
        }
        catch (WalrusException ex) when (ex.Error == WalrusError.PaymentRequired && parts.Account is not null)
        {
            Stream content = await BuyOnceAsync(parts.Account, blob, cancellationToken).ConfigureAwait(false);
            lock (_bought)
            {
                content.Position = offset;
                if (content.ReadAtLeast(destination, destination.Length, throwOnEndOfStream: false) < destination.Length)
                    throw new WalrusException(WalrusError.VerificationFailed, $"Blob {blob} is shorter than its collection says.");
            }
        }
    }

    /// <summary>Buys a blob and caches the result. A failed purchase is not cached, so a later read tries again.</summary>
    private async Task<Stream> BuyOnceAsync(WalrusAccountClient account, BlobId blob, CancellationToken cancellationToken)
    {
        Lazy<Task<Stream>> purchase = _bought.GetOrAdd(blob, _ => new(() => account.BuyAsync(blob, cancellationToken)));
        try
        {
            return await purchase.Value.ConfigureAwait(false);
        }
        catch
        {
            _bought.TryRemove(KeyValuePair.Create(blob, purchase));
            throw;
        }
    }

    /// <summary>Reads a blob as a collection root. The manifest is null if the blob does not start like a root.</summary>
    private async Task<(Manifest? Manifest, long Size)> TryOpenAsync(BlobId id, CancellationToken cancellationToken)
    {
        using Stream content = await parts.Client.OpenStoredAsync(id, MayBuyRoots, cancellationToken).ConfigureAwait(false);
        if (content.Length > ManifestRoot.MaxBytes)
            return (null, content.Length);

        byte[] bytes = new byte[content.Length];
        await content.ReadExactlyAsync(bytes, cancellationToken).ConfigureAwait(false);
        // Only a full blob can be the root of a collection.
        if (await CheckAsync(id, bytes, cancellationToken).ConfigureAwait(false) != EncodingType.RS2)
            return (null, bytes.Length);

        try
        {
            ManifestRoot? root = bytes.AsSpan().StartsWith(ManifestRoot.Magic) ? ManifestRoot.Parse(bytes, parts.CollectionKey) : null;
            return (root is null ? null : new Manifest(id, root, FetchAsync, new PageCache(CachedPageBytes)), bytes.Length);
        }
        catch (InvalidManifestException exception)
        {
            throw GatewayConnection.Translate(exception)!;
        }
    }

    /// <summary>Checks a whole blob against its id, and returns its encoding.</summary>
    private async Task<EncodingType> CheckAsync(BlobId id, byte[] bytes, CancellationToken cancellationToken)
    {
        RedStuffParameters encoding = parts.Verified?.Limits.Encoding
            ?? WalrusClient.LimitsOf(await parts.Gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false)).Encoding;
        return BlobCheck.Require(id, new MemoryBlobSource(bytes), encoding, EncodingType.RS2, cancellationToken);
    }

    private sealed record JoinedRange(BlobId Blob, long Start)
    {
        public long End { get; set; }

        public List<int> Chunks { get; } = [];
    }
}
