using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Collections;

/// <summary>The root blob, which identifies a collection and lists its totals, its other blobs and its pages (collections 1).</summary>
internal sealed record ManifestRoot(long FileCount, long Size, ListedBlob[] Blobs, PageRef[] Pages)
{
    public const int MaxBytes = 16 << 20;

    private const byte Version = 1, Inline = 0, Stored = 1;
    private const ulong MaxTotal = (1UL << 53) - 1;

    public static ReadOnlySpan<byte> Magic => "WCOL"u8;

    /// <exception cref="InvalidManifestException">The root is invalid.</exception>
    public static ManifestRoot Parse(ReadOnlySpan<byte> bytes)
    {
        Require(bytes.StartsWith(Magic), "the blob is not a collection");
        Require(bytes.Length <= MaxBytes, "its root is larger than 16 MiB");
        try
        {
            BcsReader reader = new(bytes[Magic.Length..]);
            if (reader.U8() != Version)
                throw new InvalidManifestException("it has a later version, which needs a newer release") { IsOfLaterVersion = true };
            ulong files = reader.U64();
            ulong size = reader.U64();
            ListedBlob[] blobs = reader.Vector(static (ref BcsReader r) => new ListedBlob(BlobId.Read(ref r), r.U32()), minimumSize: 36);
            PageRef[] pages = reader.Vector((ref BcsReader r) => ReadPage(ref r, blobs), minimumSize: 44);
            reader.End();

            Require(size <= MaxTotal, "its size is too large");
            Require(files >= (ulong)pages.Length && files <= (ulong)pages.Length * ManifestPage.MaxFiles, "its count of files is wrong");
            Require(Array.TrueForAll(blobs, static blob => blob.Size > 0), "it lists an empty blob");
            Require(Ascends(blobs, static (left, right) => left.Id.CompareTo(right.Id)), "its blobs are out of order");
            Require(Ascends(pages, PageRef.Order.Compare), "its pages are out of order");
            return new ManifestRoot((long)files, (long)size, blobs, pages);
        }
        catch (BcsException exception)
        {
            throw new InvalidManifestException(exception.Message);
        }
    }

    public byte[] ToBytes()
    {
        BcsWriter writer = new();
        writer.Fixed(Magic);
        writer.U8(Version);
        writer.U64((ulong)FileCount);
        writer.U64((ulong)Size);
        writer.Vector(Blobs, static (w, blob) =>
        {
            w.Value(blob.Id);
            w.U32(blob.Size);
        });
        writer.Vector(Pages, WritePage);
        return writer.ToArray();
    }

    /// <summary>Returns the index of a blob in <see cref="Blobs"/>, or a negative number if it is not listed.</summary>
    public int IndexOf(BlobId blob) => Array.BinarySearch(Blobs, new ListedBlob(blob, 0), ListedBlob.Order);

    /// <summary>Returns the index of the only page that can contain a path, or -1 if the path sorts before all pages.</summary>
    public int FindPage(string path)
    {
        int found = Array.BinarySearch(Pages, new PageRef(path, null, default), PageRef.Order);
        return found >= 0 ? found : ~found - 1;
    }

    internal static void Require([DoesNotReturnIf(false)] bool holds, string fault)
    {
        if (!holds)
            throw new InvalidManifestException(fault);
    }

    internal static bool Ascends<T>(T[] items, Comparison<T> compare) =>
        items.Zip(items.Skip(1)).All(pair => compare(pair.First, pair.Second) < 0);

    internal static string ReadPath(ref BcsReader reader)
    {
        string path = reader.String();
        return CollectionPath.FindFault(path) is { } fault ? throw new InvalidManifestException($"a path is invalid: {fault}") : path;
    }

    private static PageRef ReadPage(ref BcsReader reader, ListedBlob[] blobs)
    {
        string first = ReadPath(ref reader);
        byte kind = reader.U8();
        if (kind == Stored)
            return new PageRef(first, Chunk.ReadPlace(ref reader, blobs) with { Hash = reader.Bytes32() }, default);

        Require(kind == Inline, "a page is of an unknown kind");
        ReadOnlySpan<byte> page = reader.Bytes();
        Require(page.Length is > 0 and <= Chunk.MaxBytes, "a page is empty or too large");
        return new PageRef(first, null, page.ToArray());
    }

    private void WritePage(BcsWriter writer, PageRef page)
    {
        writer.String(page.FirstPath);
        writer.U8(page.Place is null ? Inline : Stored);
        if (page.Place is not { } place)
        {
            writer.Bytes(page.Inline.Span);
            return;
        }

        place.WritePlace(writer, IndexOf(place.Blob));
        writer.Bytes32(place.Hash);
    }
}

/// <summary>A blob of a collection, with its size in bytes.</summary>
internal readonly record struct ListedBlob(BlobId Id, uint Size)
{
    public static IComparer<ListedBlob> Order { get; } = Comparer<ListedBlob>.Create(static (left, right) => left.Id.CompareTo(right.Id));
}

/// <summary>A reference to a page, which is either stored in another blob or inline in the root.</summary>
internal sealed record PageRef(string FirstPath, Chunk? Place, ReadOnlyMemory<byte> Inline)
{
    public static IComparer<PageRef> Order { get; } =
        Comparer<PageRef>.Create(static (left, right) => CollectionPath.Compare(left.FirstPath, right.FirstPath));

    public int Length => Place?.Length ?? Inline.Length;

    public static IEnumerable<Chunk> PlacesOf(IEnumerable<PageRef> pages) => pages.Select(static page => page.Place).OfType<Chunk>();
}

/// <summary>A range of a blob, with its SHA-256.</summary>
internal readonly record struct Chunk(BlobId Blob, long Offset, int Length, Bytes32 Hash)
{
    public const int MaxBytes = 4 << 20;

    public long End => Offset + Length;

    public static Bytes32 HashOf(ReadOnlySpan<byte> bytes)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(bytes, hash);
        return new Bytes32(hash);
    }

    /// <summary>Reads a chunk's location, without its hash.</summary>
    public static Chunk ReadPlace(ref BcsReader reader, ListedBlob[] blobs)
    {
        int index = reader.Uleb();
        long offset = reader.U32();
        uint length = reader.U32();
        ManifestRoot.Require(index < blobs.Length, "a place names a blob that is not listed");
        ManifestRoot.Require(length is > 0 and <= MaxBytes, "a place is empty or larger than 4 MiB");
        ManifestRoot.Require(offset + length <= blobs[index].Size, "a place lies outside its blob");
        return new Chunk(blobs[index].Id, offset, (int)length, default);
    }

    public void WritePlace(BcsWriter writer, int blobIndex)
    {
        writer.Uleb((uint)blobIndex);
        writer.U32((uint)Offset);
        writer.U32((uint)Length);
    }

    /// <exception cref="InvalidManifestException">The bytes do not match the hash.</exception>
    public void Verify(ReadOnlySpan<byte> bytes)
    {
        if (HashOf(bytes) != Hash)
            throw new InvalidManifestException($"bytes {Offset} to {End} of blob {Blob} do not have the listed SHA-256");
    }
}

/// <summary>Thrown when a manifest is invalid, or content does not match it.</summary>
internal sealed class InvalidManifestException(string fault) : ProtocolException($"Invalid collection: {fault.TrimEnd('.')}.")
{
    /// <summary>Whether the manifest has a later format version, which a newer release may be able to read.</summary>
    public bool IsOfLaterVersion { get; init; }
}
