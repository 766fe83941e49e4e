using System.Buffers.Binary;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;
using Walrus.Sdk;
using Walrus.Support.Vectors;

namespace Walrus.Network.Tests.Packages.Client;

/// <summary>Tests cuts, content digests and private collections against the vectors that the TypeScript client shares.</summary>
public sealed class FolderLayoutTests
{
    private static readonly Vectors Known = VectorFile.Load<Vectors>("folders.json");

    private sealed record Vectors(CutVector[] Cuts, CollectionVector[] Collections, RefusedVector[] Refused);

    private sealed record CutVector(string Name, string? Key, long MaxBlobSize, uint Seed, int Length, int[] Lengths);

    private sealed record CollectionVector(
        string Name, string? Key, long MaxBlobSize, FileVector[] Files, int Many, string ContentDigest, PackVector[] Packs, string Root);

    private sealed record FileVector(string Path, uint Seed, int Length);

    private sealed record PackVector(string Digest, int Length, string Sha256);

    private sealed record RefusedVector(string Name, string Key, string Root, string Fault);

    public static TheoryData<string> CutNames => [.. Known.Cuts.Select(static vector => vector.Name)];

    public static TheoryData<string> CollectionNames => [.. Known.Collections.Select(static vector => vector.Name)];

    public static TheoryData<string> RefusedNames => [.. Known.Refused.Select(static vector => vector.Name)];

    [Theory, MemberData(nameof(CutNames))]
    public async Task A_file_is_cut_as_in_the_vector(string name)
    {
        CutVector vector = Known.Cuts.Single(known => known.Name == name);
        HashedFile[] hashed = await HashAsync([new("a.bin", vector.Seed, vector.Length)], vector.MaxBlobSize, KeyOf(vector.Key));
        int tag = vector.Key is null ? 0 : CollectionKey.TagBytes;
        Assert.Equal(vector.Lengths, hashed[0].Pieces.Select(piece => piece.Length - tag));
    }

    [Theory, MemberData(nameof(CollectionNames))]
    public async Task A_collection_has_the_bytes_of_the_vector_and_reads_back(string name)
    {
        CollectionVector vector = Known.Collections.Single(known => known.Name == name);
        CollectionKey? key = KeyOf(vector.Key);
        FileVector[] files =
            [.. vector.Files, .. Enumerable.Range(0, vector.Many).Select(static i => new FileVector($"many/{i}.bin", (uint)i + 1, 10))];
        CollectionLayout layout = new(await HashAsync(files, vector.MaxBlobSize, key), vector.MaxBlobSize) { Key = key };
        Dictionary<BlobId, byte[]> blobs = [];

        List<PackVector> packs = layout.PackFiles().ConvertAll(Store);
        packs.AddRange(layout.PackPages().ConvertAll(Store));

        Assert.Equal(vector.Packs, packs);
        Assert.Equal(vector.Root, Convert.ToHexStringLower(layout.WriteRoot().Bytes));
        Manifest manifest = new(default, ManifestRoot.Parse(Convert.FromHexString(vector.Root), key), FetchAsync, new PageCache(1 << 24));
        Assert.Equal(vector.ContentDigest, $"{await ContentDigest.OfAsync(manifest, default)}");
        foreach (FileVector file in vector.Files)
        {
            Chunk[] chunks = (await manifest.FindAsync(file.Path, default))!.Chunks;
            byte[] read = [.. chunks.SelectMany(chunk => manifest.Root.Open(chunk, Read(chunk)).ToArray())];
            Assert.Equal(Generate(file), read);
        }

        PackVector Store(Pack pack)
        {
            byte[] bytes = [.. pack.Pieces.SelectMany(ReadPiece)];
            BlobId id = new(Chunk.HashOf(bytes));
            layout.Place(pack, id);
            blobs[id] = bytes;
            return new PackVector($"{pack.Digest}", pack.Length, $"{id.Bytes}");
        }

        ReadOnlyMemory<byte> Read(Chunk chunk) => blobs[chunk.Blob].AsMemory((int)chunk.Offset, chunk.Length);

        Task<ReadOnlyMemory<byte>[]> FetchAsync(IReadOnlyList<Chunk> chunks, CancellationToken _) =>
            Task.FromResult(chunks.Select(Read).ToArray());
    }

    [Theory, MemberData(nameof(RefusedNames))]
    public async Task A_private_root_is_refused_as_in_the_vector(string name)
    {
        RefusedVector vector = Known.Refused.Single(known => known.Name == name);
        await Assert.ThrowsAsync(vector.Fault == "key" ? typeof(PrivateCollectionException) : typeof(InvalidManifestException), () =>
        {
            var root = ManifestRoot.Parse(Convert.FromHexString(vector.Root), KeyOf(vector.Key));
            Manifest manifest = new(default, root, static (_, _) => Task.FromResult<ReadOnlyMemory<byte>[]>([]), new PageCache(bytes: 0));
            return ContentDigest.OfAsync(manifest, default);
        });
    }

    [Fact]
    public async Task A_file_that_changes_after_hashing_is_not_encrypted_under_the_old_key()
    {
        byte[] content = [1, 2, 3];
        CollectionKey key = EncryptionKey.Generate().ForCollections;
        HashedFile[] hashed = await FileHashing.HashAsync([CollectionFile.FromBytes("a", content)], Chunk.MaxBytes, key, null, default);
        content[0] = 9;
        Assert.Throws<FolderException>(() => ReadPiece(hashed[0].Pieces[0]));
    }

    [Fact]
    public async Task A_JSON_file_of_several_chunks_without_an_extension_still_gets_its_type()
    {
        CollectionFile file = CollectionFile.FromBytes("7", [(byte)'{', .. Generate(new("", 1, 3_000_000)), (byte)'}']);
        HashedFile hashed = (await FileHashing.HashAsync([file], Chunk.MaxBytes, null, null, default))[0];
        Assert.Equal((true, "application/json"), (hashed.Pieces.Length > 1, hashed.ContentType));
    }

    private static CollectionKey? KeyOf(string? hex) => hex is null ? null : new(Convert.FromHexString(hex));

    private static byte[] ReadPiece(Piece piece)
    {
        byte[] bytes = new byte[piece.Length];
        piece.Read(bytes);
        return bytes;
    }

    private static Task<HashedFile[]> HashAsync(FileVector[] files, long maxBlobSize, CollectionKey? key)
    {
        CollectionFile[] sorted = FileHashing.Sort(files.Select(static file => CollectionFile.FromBytes(file.Path, Generate(file))));
        return FileHashing.HashAsync(sorted, CollectionLayout.ChunkBytes(maxBlobSize), key, progress: null, default);
    }

    private static byte[] Generate(FileVector file)
    {
        byte[] bytes = new byte[file.Length + 3];
        uint state = file.Seed;
        for (int offset = 0; offset < file.Length; offset += 4)
        {
            state ^= state << 13;
            state ^= state >> 17;
            state ^= state << 5;
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(offset), state);
        }

        return bytes[..file.Length];
    }
}
