using Walrus.Client.Buffers;
using Walrus.Client.Collections;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Quilts;
using Walrus.Core.Slivers;
using Walrus.Dashboard.Views;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard.Contents;

/// <summary>
/// Reads and verifies blobs for previews. Reads are bounded: a page shows only the beginning of a blob, and files only from small quilts.
/// If reads have a price, nothing is read, because viewers do not pay.
/// </summary>
internal sealed class BlobContents(LedgerReplica replica, ReadingCommittees committees, BlobReader reader, ReadPause pause)
{
    /// <summary>The maximum number of bytes of text or an image that a page shows.</summary>
    public const int MostShown = 1 << 20;

    /// <summary>The size in bytes of the largest quilt whose files are listed.</summary>
    public const int LargestQuilt = 16 << 20;

    // The size limit for a collection's root blob, because each viewer loads its own copy. It allows about five million files, or 900 GB.
    private const int LargestRoot = 2 << 20;

    /// <summary>Returns the preview of a blob.</summary>
    public async Task<BlobInsight> LookAsync(BlobId blob, CancellationToken cancellation)
    {
        try
        {
            VerifiedBlobMetadata metadata = await FindAsync(blob, cancellation);
            if (FindQuilt(metadata) is { } quilt && metadata.UnencodedLength <= LargestQuilt
                && ReadIndex(quilt, await ReadAsync(metadata, metadata.UnencodedLength, cancellation)) is { } index)
                return new BlobInsight.Files(index);
            long shown = Math.Min(metadata.UnencodedLength, MostShown);
            return BlobInsight.Of(await ReadAsync(metadata, shown, cancellation), metadata.UnencodedLength);
        }
        catch (Exception ex) when (IsRefusal(ex))
        {
            return new BlobInsight.Nothing(ex.Message);
        }
    }

    /// <summary>Reads a file from a quilt. Returns null if it is no longer available.</summary>
    public async Task<byte[]?> ReadFileAsync(BlobId blob, QuiltPatch patch, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(patch);
        try
        {
            VerifiedBlobMetadata metadata = await FindAsync(blob, cancellation);
            MemoryBlobSource bytes = new(await ReadAsync(metadata, metadata.UnencodedLength, cancellation));
            QuiltReader quilt = new(metadata);
            return quilt.ReadPatch(patch.Columns, [.. patch.Columns.Slivers.Select(column => quilt.ReadColumn(bytes, column))]).ToArray();
        }
        catch (Exception ex) when (IsRefusal(ex) || ex is InvalidQuiltException)
        {
            return null;
        }
    }

    /// <summary>Lists the entries of a collection's folder, starting at the given name. A private collection shows none.</summary>
    internal async Task<CollectionFolder> ListFolderAsync(
        BlobId id, string folder, string from, int count, CancellationToken cancellationToken)
    {
        try
        {
            Manifest collection = await OpenCollectionAsync(id, cancellationToken);
            if (collection.Root.IsPrivate)
                return new CollectionFolder(collection, []);
            FolderEntry[] entries = await collection.ListAsync(folder, from, cancellationToken).Take(count).ToArrayAsync(cancellationToken);
            return new CollectionFolder(collection, entries);
        }
        catch (Exception ex) when (IsRefusal(ex) || ex is InvalidManifestException)
        {
            return new CollectionFolder(null, [], ex.Message);
        }
    }

    /// <summary>Lists the blobs that a collection needs, including its root. Returns null if the root cannot be read.</summary>
    internal async Task<CollectionParts?> ListPartsAsync(BlobId id, CancellationToken cancellationToken)
    {
        try
        {
            Manifest collection = await OpenCollectionAsync(id, cancellationToken);
            return new CollectionParts([.. collection.Blobs], collection.Root.IsPrivate);
        }
        catch (Exception ex) when (IsRefusal(ex) || ex is InvalidManifestException)
        {
            return null;
        }
    }

    private async Task<Manifest> OpenCollectionAsync(BlobId id, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = await FindAsync(id, cancellationToken);
        byte[] start = await ReadAsync(metadata, Math.Min(metadata.UnencodedLength, ManifestRoot.Magic.Length), cancellationToken);
        ManifestRoot.Require(start.AsSpan().SequenceEqual(ManifestRoot.Magic), "the blob is not a collection");
        if (metadata.UnencodedLength > LargestRoot)
            throw new UnreadableException("The collection is too large to browse here. Use the walrus command.");
        byte[] root = await ReadAsync(metadata, metadata.UnencodedLength, cancellationToken);
        return new Manifest(id, ManifestRoot.Parse(root), FetchAsync, new PageCache(bytes: 0));
    }

    private async Task<ReadOnlyMemory<byte>[]> FetchAsync(IReadOnlyList<Chunk> chunks, CancellationToken cancellationToken)
    {
        var fetched = new ReadOnlyMemory<byte>[chunks.Count];
        foreach ((int index, Chunk chunk) in chunks.Index())
        {
            VerifiedBlobMetadata metadata = await FindAsync(chunk.Blob, cancellationToken);
            ManifestRoot.Require(chunk.End <= metadata.UnencodedLength, $"blob {chunk.Blob} is shorter than listed");
            fetched[index] = await ReadAsync(metadata, new ByteRange(chunk.Offset, chunk.Length), cancellationToken);
        }

        return fetched;
    }

    private async Task<VerifiedBlobMetadata> FindAsync(BlobId blob, CancellationToken cancellationToken)
    {
        (bool isCertified, ulong price) = replica.Read(machine => (machine.IsCertified(blob), machine.Prices.Read));
        if (!isCertified)
            throw new UnreadableException("The blob cannot be read.");
        if (price > 0)
            throw new UnreadableException($"There is no preview, because reads cost {Words.Price(price)} per MiB on this network.");
        return await reader.ReadMetadataAsync(blob, committees.For(blob), cancellationToken);
    }

    private Task<byte[]> ReadAsync(VerifiedBlobMetadata metadata, long length, CancellationToken cancellationToken) =>
        ReadAsync(metadata, new ByteRange(0, length), cancellationToken);

    private async Task<byte[]> ReadAsync(VerifiedBlobMetadata metadata, ByteRange range, CancellationToken cancellationToken)
    {
        await pause.WaitAsync(metadata.BlobId, cancellationToken);
        await using BlobRead read = await reader.OpenAsync(
            metadata, committees.For(metadata.BlobId), range, ConsistencyCheck.Default, cancellationToken);
        using MemoryStream bytes = new((int)range.Length);
        await read.CopyToAsync(bytes, cancellationToken);
        return bytes.ToArray();
    }

    private static QuiltReader? FindQuilt(VerifiedBlobMetadata metadata)
    {
        try
        {
            return new QuiltReader(metadata);
        }
        catch (InvalidQuiltException)
        {
            // The blob's length shows that it is not a quilt.
            return null;
        }
    }

    private static QuiltIndex? ReadIndex(QuiltReader quilt, byte[] blob)
    {
        MemoryBlobSource bytes = new(blob);
        try
        {
            Sliver first = quilt.ReadColumn(bytes, new SliverIndex(0));
            return quilt.ReadIndex([first,
                .. Enumerable.Range(1, quilt.CountIndexColumns(first) - 1)
                    .Select(column => quilt.ReadColumn(bytes, new SliverIndex(column)))]);
        }
        catch (InvalidQuiltException)
        {
            // The blob is not a quilt, although its length is valid for a quilt.
            return null;
        }
    }

    private static bool IsRefusal(Exception failure) =>
        failure is UnreadableException or BlobUnavailableException or InconsistentBlobException
            or ReadsPausedException or MemoryBudgetException;

    private sealed class UnreadableException(string message) : Exception(message);
}

/// <summary>What a collection's root shows without a key.</summary>
internal sealed record CollectionParts(BlobId[] Blobs, bool IsPrivate);

/// <summary>The entries of a collection's folder, or the reason why the folder cannot be shown.</summary>
internal sealed record CollectionFolder(Manifest? Collection, FolderEntry[] Entries, string? Problem = null);
