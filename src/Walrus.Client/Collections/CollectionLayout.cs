using Walrus.Client.Quilts;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Collections;

/// <summary>
/// A piece of content to store in a pack. Its bytes are not read again until the pack is stored. The hash is that of its plain bytes, but
/// it is measured and read as it is stored.
/// </summary>
internal sealed record Piece(Bytes32 Hash, int Length, ReadPiece Read);

internal delegate void ReadPiece(Span<byte> destination);

/// <summary>A file that has been hashed and split into pieces, but not yet assigned to packs.</summary>
internal sealed record HashedFile(string Path, string ContentType, long Size, Bytes32 Hash, Piece[] Pieces);

/// <summary>Pieces that are stored as one blob. The digest identifies them before their blob id is known.</summary>
internal sealed record Pack(Bytes32 Digest, int Length, Piece[] Pieces);

/// <summary>
/// Lays files out in packs and pages (collections 2). It stores nothing: the caller stores each <see cref="Pack"/>, and reports its id
/// with <see cref="Place"/>, first for the files and then for the pages.
/// </summary>
internal sealed class CollectionLayout(IReadOnlyList<HashedFile> files, long maxBlobSize)
{
    public const int MaxPackBytes = 16 << 20;

    private const int MaxInlineBytes = 256 << 10;
    private const int SmallBlobBytes = 1 << 20;
    private const string Json = "application/json", Binary = "application/octet-stream";

    private readonly Dictionary<Bytes32, Chunk> _places = [];
    private readonly Dictionary<BlobId, uint> _sizes = [];
    private (string FirstPath, byte[] Bytes, Bytes32 Hash)[] _pages = [];
    private Chunk[] _earlierPages = [];

    /// <summary>Whether an earlier pack may be reused although it also holds bytes that this version does not need.</summary>
    public bool AllowsLeftovers { get; init; }

    /// <summary>The key of a private collection. The pieces of the files must be encrypted with it.</summary>
    public CollectionKey? Key { get; init; }

    private int TagBytes => Key is null ? 0 : CollectionKey.TagBytes;

    public static int ChunkBytes(long maxBlobSize) => (int)Math.Min(Chunk.MaxBytes, maxBlobSize);

    /// <summary>
    /// Guesses a file's content type from its name. A file without an extension, such as NFT metadata, is checked for JSON.
    /// </summary>
    public static string GuessType(string path, ReadOnlySpan<byte> smallContent)
    {
        string name = path[(path.LastIndexOf('/') + 1)..];
        if (name.Contains('.', StringComparison.Ordinal))
            return FileTypes.Find(name) ?? Binary;
        return smallContent.Trim(" \t\r\n"u8) is [(byte)'{', .., (byte)'}'] or [(byte)'[', .., (byte)']'] ? Json : Binary;
    }

    /// <summary>Finds the reusable chunks of an earlier version. Packs that are too small or contain unneeded bytes are skipped.</summary>
    public Chunk[] FindReusable(ManifestRoot earlier, IEnumerable<Chunk> chunks, IReadOnlySet<BlobId> usable, bool allowsLeftovers)
    {
        Dictionary<Bytes32, int> needed = Pieces().ToDictionary(static piece => piece.Hash, static piece => piece.Length);
        IGrouping<BlobId, Chunk>[] packs =
        [
            .. chunks.Where(chunk => usable.Contains(chunk.Blob) && needed.GetValueOrDefault(chunk.Hash) == chunk.Length)
                .DistinctBy(static chunk => chunk.Hash)
                .GroupBy(static chunk => chunk.Blob)
                .Where(IsFullEnough),
        ];
        bool hasNewChunks = packs.Sum(static pack => pack.Count()) < needed.Count;
        return [.. packs.Where(pack => !hasNewChunks || SizeOf(pack.Key) >= SmallBlobBytes).SelectMany(static pack => pack)];

        uint SizeOf(BlobId blob) => earlier.Blobs[earlier.IndexOf(blob)].Size;

        bool IsFullEnough(IGrouping<BlobId, Chunk> pack) => allowsLeftovers
            ? 2 * pack.Sum(static chunk => (long)chunk.Length) >= SizeOf(pack.Key)
            : CoverExactly(pack, SizeOf(pack.Key));
    }

    /// <summary>Keeps these chunks at their existing locations. <see cref="PackPages"/> decides which pages to reuse.</summary>
    public void Reuse(ManifestRoot earlier, IEnumerable<Chunk> chunks, IReadOnlySet<BlobId> usable)
    {
        foreach (ListedBlob blob in earlier.Blobs)
            _sizes[blob.Id] = blob.Size;
        foreach (Chunk chunk in chunks)
            _places.TryAdd(chunk.Hash, chunk);
        _earlierPages = [.. PageRef.PlacesOf(earlier.Pages).Where(page => usable.Contains(page.Blob))];
    }

    /// <summary>Packs the chunks that have no location yet.</summary>
    public List<Pack> PackFiles() => PackAll(Pieces().Where(piece => !_places.ContainsKey(piece.Hash)));

    /// <summary>Records the blob that holds a pack. A later call for the same pack replaces it.</summary>
    public void Place(Pack pack, BlobId blob)
    {
        _sizes[blob] = (uint)pack.Length;
        long offset = 0;
        foreach (Piece piece in pack.Pieces)
        {
            _places[piece.Hash] = new Chunk(blob, offset, piece.Length, piece.Hash);
            offset += piece.Length;
        }
    }

    /// <summary>Removes the recorded locations of a pack's pieces.</summary>
    public void Remove(Pack pack)
    {
        foreach (Piece piece in pack.Pieces)
            _places.Remove(piece.Hash);
    }

    /// <summary>Writes the pages after all chunks are placed. Returns the packs of new pages, or none if they fit in the root.</summary>
    /// <exception cref="CollectionTooLargeException">A file has too many chunks for one page.</exception>
    public List<Pack> PackPages()
    {
        _pages = [.. ManifestPage.Split(files.Select(Describe), Key).Select(WritePage)];
        ReusePages();
        Piece[] unplaced = [.. _pages.Where(page => !_places.ContainsKey(page.Hash)).Select(page => ToPiece(page.Bytes, page.Hash))];
        return unplaced.Sum(static page => (long)page.Length) <= MaxInlineBytes ? [] : PackAll(unplaced);
    }

    /// <summary>Writes the root after the page packs are placed.</summary>
    /// <exception cref="CollectionTooLargeException">The root exceeds its size limit.</exception>
    public (ManifestRoot Root, byte[] Bytes) WriteRoot()
    {
        PageRef[] pages = [.. _pages.Select(page => _places.TryGetValue(page.Hash, out Chunk place)
            ? new PageRef(page.FirstPath, place, default)
            : new PageRef(page.FirstPath, null, page.Bytes))];
        IEnumerable<Chunk> used = Pieces().Select(piece => _places[piece.Hash]).Concat(PageRef.PlacesOf(pages));
        ListedBlob[] blobs = [.. used.Select(static chunk => chunk.Blob).Distinct().Order().Select(id => new ListedBlob(id, _sizes[id]))];

        ManifestRoot root = new(files.Count, files.Sum(static file => file.Size), blobs, pages) { Key = Key };
        byte[] bytes = root.ToBytes();
        return bytes.Length <= Math.Min(ManifestRoot.MaxBytes, maxBlobSize)
            ? (root, bytes)
            : throw new CollectionTooLargeException($"The folder needs {blobs.Length} blobs and {pages.Length} pages, too many to list.");
    }

    /// <summary>Whether the chunks make up a whole pack, without a gap or an overlap.</summary>
    private static bool CoverExactly(IEnumerable<Chunk> chunks, long packSize)
    {
        long end = 0;
        foreach (Chunk chunk in chunks.OrderBy(static chunk => chunk.Offset))
        {
            if (chunk.Offset != end)
                return false;
            end = chunk.End;
        }

        return end == packSize;
    }

    /// <summary>
    /// Reuses the unchanged pages of the earlier version. By default, it skips packs that also contain stale pages, because they would
    /// reveal the names, hashes and locations of removed files.
    /// </summary>
    private void ReusePages()
    {
        HashSet<Bytes32> current = [.. _pages.Select(static page => page.Hash)];
        IEnumerable<Chunk> reusable = _earlierPages.Where(page => current.Contains(page.Hash))
            .GroupBy(static page => page.Blob)
            .Where(pack => AllowsLeftovers || CoverExactly(pack, _sizes[pack.Key]))
            .SelectMany(static pack => pack);
        foreach (Chunk page in reusable)
            _places.TryAdd(page.Hash, page);
    }

    private Pack ToPack(List<Piece> pieces)
    {
        byte[] hashes = [.. pieces.SelectMany(static piece => piece.Hash.ToArray())];
        return new Pack(Key?.HashPack(hashes) ?? Chunk.HashOf(hashes), pieces.Sum(static piece => piece.Length), [.. pieces]);
    }

    private Piece ToPiece(byte[] page, Bytes32 hash) => new(hash, page.Length + TagBytes, destination =>
    {
        page.CopyTo(destination);
        Key?.Encrypt(hash, destination);
    });

    private IEnumerable<Piece> Pieces() => files.SelectMany(static file => file.Pieces).DistinctBy(static piece => piece.Hash);

    private ManifestFile Describe(HashedFile file) =>
        new(file.Path, file.ContentType, file.Size, file.Hash, Array.ConvertAll(file.Pieces, piece => _places[piece.Hash]));

    private (string FirstPath, byte[] Bytes, Bytes32 Hash) WritePage(List<ManifestFile> page)
    {
        byte[] bytes = ManifestPage.ToBytes(page);
        return bytes.Length + TagBytes <= ChunkBytes(maxBlobSize)
            ? (page[0].Path, bytes, Chunk.HashOf(bytes))
            : throw new CollectionTooLargeException($"'{page.MaxBy(static file => file.Size)!.Path}' is too large for a collection.");
    }

    private List<Pack> PackAll(IEnumerable<Piece> pieces)
    {
        List<Pack> packs = [];
        List<Piece> open = [];
        long length = 0;
        foreach (Piece piece in pieces)
        {
            if (length + piece.Length > Math.Min(MaxPackBytes, maxBlobSize))
            {
                packs.Add(ToPack(open));
                open.Clear();
                length = 0;
            }

            open.Add(piece);
            length += piece.Length;
        }

        return open.Count == 0 ? packs : [.. packs, ToPack(open)];
    }
}

/// <summary>Thrown when a folder exceeds a limit of the manifest format.</summary>
internal sealed class CollectionTooLargeException(string message) : Exception($"{message} Split it.");
