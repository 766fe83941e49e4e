using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Collections;

/// <summary>The root blob, which identifies a collection and lists its totals, its other blobs and its pages (collections 1, 7).</summary>
internal sealed record ManifestRoot(long FileCount, long Size, ListedBlob[] Blobs, PageRef[] Pages)
{
    public const int MaxBytes = 16 << 20;

    private const byte PublicVersion = 1, PrivateVersion = 2, Inline = 0, Stored = 1;
    private const int MinBodyBytes = 17;
    private const ulong MaxTotal = (1UL << 53) - 1;

    public static ReadOnlySpan<byte> Magic => "WCOL"u8;

    /// <summary>The key of a private collection, if the root was parsed with the right one.</summary>
    public CollectionKey? Key { get; init; }

    /// <summary>Whether the collection is private and its key is unknown. Only its blobs are known then.</summary>
    public bool IsLocked { get; private init; }

    public bool IsPrivate => IsLocked || Key is not null;

    /// <summary>Parses a root. A private one is locked unless it was encrypted with <paramref name="key"/>.</summary>
    /// <exception cref="InvalidManifestException">The root is invalid.</exception>
    public static ManifestRoot Parse(ReadOnlySpan<byte> bytes, CollectionKey? key = null)
    {
        Require(bytes.StartsWith(Magic), "the blob is not a collection");
        Require(bytes.Length <= MaxBytes, "its root is larger than 16 MiB");
        try
        {
            BcsReader reader = new(bytes);
            reader.Fixed(Magic.Length);
            return reader.U8() switch
            {
                PublicVersion => ReadBody(ref reader, blobs: null, key: null),
                PrivateVersion => ReadPrivate(ref reader, key),
                _ => throw new InvalidManifestException("it has a later version, which needs a newer release") { IsOfLaterVersion = true },
            };
        }
        catch (BcsException exception)
        {
            throw new InvalidManifestException(exception.Message);
        }
    }

    public byte[] ToBytes()
    {
        BcsWriter head = new(), body = new();
        head.Fixed(Magic);
        head.U8(Key is null ? PublicVersion : PrivateVersion);
        body.U64((ulong)FileCount);
        body.U64((ulong)Size);
        (Key is null ? body : head).Vector(Blobs, static (w, blob) =>
        {
            w.Value(blob.Id);
            w.U32(blob.Size);
        });
        body.Vector(Pages, WritePage);
        return Key?.EncryptRoot(head.ToArray(), body.ToArray()) ?? [.. head.ToArray(), .. body.ToArray()];
    }

    /// <summary>Returns the number of a file's or a page's bytes that a chunk holds.</summary>
    public int PlainLengthOf(Chunk chunk) => chunk.Length - (Key is null ? 0 : CollectionKey.TagBytes);

    /// <summary>Returns the verified plain bytes of a chunk or a page.</summary>
    /// <exception cref="InvalidManifestException">The bytes do not match the hash.</exception>
    public ReadOnlyMemory<byte> Open(Chunk chunk, ReadOnlyMemory<byte> stored)
    {
        ReadOnlyMemory<byte> plain = Key is null ? stored : Key.Decrypt(chunk.Hash, stored.Span) ?? throw chunk.HasWrongHash();
        return Chunk.HashOf(plain.Span) == chunk.Hash ? plain : throw chunk.HasWrongHash();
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

    private static ListedBlob[] ReadBlobs(ref BcsReader reader)
    {
        ListedBlob[] blobs = reader.Vector(static (ref BcsReader r) => new ListedBlob(BlobId.Read(ref r), r.U32()), minimumSize: 36);
        Require(Array.TrueForAll(blobs, static blob => blob.Size > 0), "it lists an empty blob");
        Require(Ascends(blobs, static (left, right) => left.Id.CompareTo(right.Id)), "its blobs are out of order");
        return blobs;
    }

    private static ManifestRoot ReadPrivate(ref BcsReader reader, CollectionKey? key)
    {
        ListedBlob[] blobs = ReadBlobs(ref reader);
        ReadOnlySpan<byte> head = reader.Since(0), rest = reader.Fixed(reader.Remaining);
        Require(rest.Length >= CollectionKey.SaltBytes + MinBodyBytes + CollectionKey.TagBytes, "its root is cut short");
        if (key?.DecryptRoot(head, rest) is not { } plain)
            return new ManifestRoot(FileCount: 0, Size: 0, blobs, Pages: []) { IsLocked = true };
        BcsReader body = new(plain);
        return ReadBody(ref body, blobs, key);
    }

    /// <summary>Reads the totals and the pages. A public root has its blobs between them.</summary>
    private static ManifestRoot ReadBody(ref BcsReader reader, ListedBlob[]? blobs, CollectionKey? key)
    {
        ulong files = reader.U64();
        ulong size = reader.U64();
        ListedBlob[] listed = blobs ?? ReadBlobs(ref reader);
        PageRef[] pages = reader.Vector((ref BcsReader r) => ReadPage(ref r, listed), minimumSize: 44);
        reader.End();

        Require(size <= MaxTotal, "its size is too large");
        Require(files >= (ulong)pages.Length && files <= (ulong)pages.Length * ManifestPage.MaxFiles, "its count of files is wrong");
        Require(Ascends(pages, PageRef.Order.Compare), "its pages are out of order");
        ManifestRoot root = new((long)files, (long)size, listed, pages) { Key = key };
        Require(PageRef.PlacesOf(pages).All(page => root.PlainLengthOf(page) > 0), "a page is empty");
        return root;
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

/// <summary>A range of a blob, with the SHA-256 of its plain bytes. In a private collection, the range ends with a tag.</summary>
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

    public InvalidManifestException HasWrongHash() => new($"bytes {Offset} to {End} of blob {Blob} do not have the listed SHA-256");
}

/// <summary>Thrown when a manifest is invalid, or content does not match it.</summary>
internal sealed class InvalidManifestException(string fault) : ProtocolException($"Invalid collection: {fault.TrimEnd('.')}.")
{
    /// <summary>Whether the manifest has a later format version, which a newer release may be able to read.</summary>
    public bool IsOfLaterVersion { get; init; }
}
