using System.Text;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using static Walrus.Client.Collections.ManifestRoot;

namespace Walrus.Client.Collections;

/// <summary>A file of a collection.</summary>
internal sealed record ManifestFile(string Path, string ContentType, long Size, Bytes32 Hash, Chunk[] Chunks)
{
    public InvalidManifestException HasWrongHash() => new($"'{Path}' does not have its listed SHA-256");
}

/// <summary>The format of a page, which lists files in the order of their paths (collections 1).</summary>
internal static class ManifestPage
{
    public const int MaxFiles = 4096;

    /// <summary>No chunk takes more bytes of a page than this, even if it needs a blob id of its own.</summary>
    public const int ChunkWeight = 80;

    private const int MaxTypeLength = 255;

    // Content-defined boundaries keep the other pages unchanged when a file is added or removed.
    private const int MaxWeight = 128 << 10;
    private const int ChunksOfLargeFile = 1024;

    private static readonly Bytes32 EmptyHash = Chunk.HashOf([]);

    public static bool IsContentType(string text) =>
        text is { Length: >= 1 and <= MaxTypeLength } and not ([' ', ..] or [.., ' ']) && !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    /// <summary>Parses a page, and checks it against its root.</summary>
    /// <exception cref="InvalidManifestException">The page is invalid.</exception>
    public static ManifestFile[] Parse(ManifestRoot root, int index, ReadOnlySpan<byte> bytes)
    {
        try
        {
            BcsReader reader = new(bytes);
            ListedBlob[] blobs = reader.Vector((ref BcsReader r) => FindListed(root, BlobId.Read(ref r)), Bytes32.Length);
            int count = reader.Uleb();
            Require(count is >= 1 and <= MaxFiles, "a page has no files or too many");
            var files = new ManifestFile[count];
            for (int i = 0; i < count; i++)
                files[i] = ReadFile(ref reader, root, blobs);
            reader.End();

            Require(BlobsOf(files).SequenceEqual(blobs.Select(static blob => blob.Id)), "a page's blobs are unused or out of order");
            Require(Ascends(files, static (left, right) => CollectionPath.Compare(left.Path, right.Path)), "its files are out of order");
            Require(files[0].Path == root.Pages[index].FirstPath, "a page does not start with its first path");
            Require(root.FindPage(files[^1].Path) == index, "a page overlaps the next");
            return files;
        }
        catch (BcsException exception)
        {
            throw new InvalidManifestException(exception.Message);
        }
    }

    public static byte[] ToBytes(IReadOnlyCollection<ManifestFile> files)
    {
        BlobId[] blobs = BlobsOf(files);
        BcsWriter writer = new();
        writer.Vector(blobs);
        writer.Vector(files, (w, file) =>
        {
            w.String(file.Path);
            w.String(file.ContentType);
            w.U64((ulong)file.Size);
            w.Bytes32(file.Hash);
            w.Vector(file.Chunks, (_, chunk) => chunk.WritePlace(w, Array.BinarySearch(blobs, chunk.Blob)));
            foreach (Chunk chunk in file.Chunks.Length > 1 ? file.Chunks : [])
                w.Bytes32(chunk.Hash);
        });
        return writer.ToArray();
    }

    /// <summary>Splits sorted files into pages (collections 2).</summary>
    public static IEnumerable<List<ManifestFile>> Split(IEnumerable<ManifestFile> files, CollectionKey? key)
    {
        List<ManifestFile> page = [];
        long weight = 0;
        bool isFull = false;
        foreach (ManifestFile file in files)
        {
            if (page.Count > 0 && (isFull || file.Chunks.Length > ChunksOfLargeFile))
            {
                yield return page;
                page = [];
                weight = 0;
            }

            byte[] path = Encoding.UTF8.GetBytes(file.Path);
            page.Add(file);
            weight += 128 + path.Length + file.ContentType.Length + (long)ChunkWeight * file.Chunks.Length;
            isFull = weight >= MaxWeight || (key?.HashPath(path) ?? Chunk.HashOf(path)).ToArray()[0] == 0;
        }

        if (page.Count > 0)
            yield return page;
    }

    private static BlobId[] BlobsOf(IEnumerable<ManifestFile> files) =>
        [.. files.SelectMany(static file => file.Chunks).Select(static chunk => chunk.Blob).Distinct().Order()];

    private static ListedBlob FindListed(ManifestRoot root, BlobId blob) => root.IndexOf(blob) is >= 0 and int index
        ? root.Blobs[index]
        : throw new InvalidManifestException("a page names a blob that the root does not list");

    private static ManifestFile ReadFile(ref BcsReader reader, ManifestRoot root, ListedBlob[] blobs)
    {
        string path = ReadPath(ref reader);
        string type = reader.String();
        ulong size = reader.U64();
        Bytes32 hash = reader.Bytes32();
        Chunk[] chunks = reader.Vector((ref BcsReader r) => Chunk.ReadPlace(ref r, blobs), minimumSize: 9);
        for (int i = 0; i < chunks.Length; i++)
            chunks[i] = chunks[i] with { Hash = chunks.Length == 1 ? hash : reader.Bytes32() };

        Require(IsContentType(type), "a content type is invalid");
        Require(Array.TrueForAll(chunks, chunk => root.PlainLengthOf(chunk) > 0), "a chunk is empty");
        Require(size == (ulong)chunks.Sum(chunk => (long)root.PlainLengthOf(chunk)), "a file's size is not that of its chunks");
        Require(size > 0 || hash == EmptyHash, "an empty file has the wrong SHA-256");
        return new ManifestFile(path, type, (long)size, hash, chunks);
    }
}
