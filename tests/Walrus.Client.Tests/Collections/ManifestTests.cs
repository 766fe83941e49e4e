using System.Text;
using CsCheck;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;
using Walrus.Support.Vectors;

namespace Walrus.Client.Tests.Collections;

public sealed class ManifestTests
{
    private const int MiB = 1 << 20;

    private static readonly Vectors Known = VectorFile.Load<Vectors>("collections.json");

    private sealed record Vectors(Vector[] Valid, Vector[] Invalid);

    private sealed record Vector(string Name, string Root, string[] StoredPages, VectorEntry[]? Files);

    private sealed record VectorEntry(string Path, string ContentType, long Size, string Sha256);

    public static TheoryData<string> InvalidNames => [.. Known.Invalid.Select(static vector => vector.Name)];

    [Fact]
    public async Task Valid_vectors_parse_to_the_expected_files_and_round_trip()
    {
        foreach (Vector vector in Known.Valid)
        {
            byte[] root = Convert.FromHexString(vector.Root);
            ManifestFile[] files = await ReadAsync(root, vector.StoredPages);
            Assert.Equal(
                vector.Files, files.Select(static file => new VectorEntry(file.Path, file.ContentType, file.Size, $"{file.Hash}")));
            Assert.Equal(root, ManifestRoot.Parse(root).ToBytes());
        }
    }

    [Theory, MemberData(nameof(InvalidNames))]
    public async Task Invalid_vectors_are_rejected(string name)
    {
        Vector vector = Known.Invalid.Single(known => known.Name == name);
        await Assert.ThrowsAsync<InvalidManifestException>(() => ReadAsync(Convert.FromHexString(vector.Root), vector.StoredPages));
    }

    [Fact]
    public void Parsing_fuzzed_manifests_accepts_only_canonical_input_and_uses_bounded_memory()
    {
        byte[][] seeds = [.. Known.Valid.Concat(Known.Invalid).Select(static vector => Convert.FromHexString(vector.Root))];
        Gen<(int At, int Kind, byte Value)> change = Gen.Select(Gen.Int[0, 400], Gen.Int[0, 2], Gen.OneOf(Gen.Byte, Gen.Byte[0, 3]));
        int accepted = 0;
        Gen.Select(Gen.OneOf(Gen.Int[1, 2], Gen.Int[0, seeds.Length - 1]), change.Array[1, 3]).ForAll(
            (seed, changes) =>
            {
                byte[] bytes = changes.Aggregate(seeds[seed], Mutate);
                long before = GC.GetAllocatedBytesForCurrentThread();
                accepted += IsAcceptedAndCanonical(bytes) ? 1 : 0;
                Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, MiB);
            },
            iter: 10_000);
        Assert.InRange(accepted, 100, 9_000);
    }

    [Fact]
    public void Paths_are_ordered_by_their_UTF8_bytes()
    {
        string[] letters = ["a", "/", "é", "\uff5e", "\U0001f600", "\ud7ff"];
        Gen<string> paths = Gen.Int[0, letters.Length - 1].Array[0, 4].Select(picks => string.Concat(picks.Select(pick => letters[pick])));
        Gen.Select(paths, paths).ForAll(static (left, right) => Assert.Equal(
            Math.Sign(Encoding.UTF8.GetBytes(left).AsSpan().SequenceCompareTo(Encoding.UTF8.GetBytes(right))),
            Math.Sign(CollectionPath.Compare(left, right))));
    }

    [Fact]
    public async Task Listings_and_lookups_are_correct_across_page_boundaries()
    {
        string[] names = ["a", "a.b", "a0", "b c", "é"];
        Random random = new(TestSeed.Value);
        string[] paths = [.. Enumerable.Range(0, 3000).Select(i => string.Join('/', [.. random.GetItems(names, random.Next(4)), $"{i}"]))];
        Network network = new();
        Manifest manifest = network.Publish([.. paths.Select(static path => Hashed(path))]);
        Assert.InRange(manifest.Root.Pages.Length, 5, 30);

        foreach (string folder in (string[])["", "a/", "a.b/", "a/é/", "a/a/a/", "none/"])
        {
            IEnumerable<string> expected = paths.Where(path => path.StartsWith(folder, StringComparison.Ordinal))
                .Order(CollectionPath.Order)
                .Select(path => path[folder.Length..].Split('/', 2) is [var name, _] ? $"{name}/" : path[folder.Length..]).Distinct();
            Assert.Equal(expected, await manifest.ListAsync(folder, default).Select(static entry => entry.Name).ToArrayAsync());
        }

        foreach (string path in paths)
        {
            Assert.Equal(path, (await manifest.FindAsync(path, default))?.Path);
            Assert.Null(await manifest.FindAsync($"{path}!", default));
        }
    }

    [Fact]
    public async Task Reading_around_prefixes_returns_their_files_and_at_most_two_further_pages_for_each()
    {
        string[] paths = [.. Enumerable.Range(0, 6000).Select(static i => $"{i % 60}/{i}").Order(CollectionPath.Order)];
        Manifest manifest = new Network().Publish([.. paths.Select(static path => Hashed(path))]);
        Assert.InRange(manifest.Root.Pages.Length, 10, 60);

        foreach (string[] prefixes in (string[][])[["0/"], ["9/", "21/", "21/81"], ["3"], ["!"], ["none"], [""]])
        {
            string[] read = await manifest.ReadAroundAsync(prefixes, default).Select(static file => file.Path).ToArrayAsync();
            Assert.Equal(paths.Where(IsWanted), read.Where(IsWanted));
            Assert.InRange(read.Where(path => !IsWanted(path)).DistinctBy(manifest.Root.FindPage).Count(), 0, 2 * prefixes.Length);

            bool IsWanted(string path) => prefixes.Any(prefix => path.StartsWith(prefix, StringComparison.Ordinal));
        }
    }

    [Fact, Scenario]
    public async Task Finding_or_changing_one_of_100000_files_transfers_little_of_the_manifest()
    {
        HashedFile[] files = [.. Enumerable.Range(0, 100_000).Select(static i => Hashed($"images/{i % 100}/{i}.png", length: 10_000))];
        Network network = new() { AllowsLeftovers = true };
        Manifest first = network.Publish(files);
        Assert.NotNull(await first.FindAsync("images/21/54321.png", default));
        Assert.InRange(first.Root.ToBytes().Length + network.Fetched, 1, 200_000);

        long stored = network.Stored;
        files[777] = Hashed(files[777].Path, length: 10_001);
        Manifest second = network.Publish([.. files, Hashed("images/5/new.png")], first);
        Assert.InRange(network.Stored - stored + second.Root.ToBytes().Length, 10_000, 300_000);
        Assert.Equal(100_001, await second.ReadAllAsync(default).CountAsync());
    }

    [Fact]
    public void Republishing_replaces_small_or_mostly_unused_packs_only_if_the_folder_changed()
    {
        Network network = new() { AllowsLeftovers = true };
        HashedFile[] files = [.. Enumerable.Range(0, 8).Select(static i => Hashed($"{i}", length: MiB))];
        Manifest version = network.Publish(files);
        for (int i = 0; i < 5; i++)
            version = network.Publish(files = [.. files, Hashed($"small {i}")], version);
        Assert.Equal([50u, 8 * MiB], version.Root.Blobs.Select(static blob => blob.Size).Order().ToArray());
        Assert.Equal(version.Id, network.Publish(files, version).Id);

        Assert.Equal([8u * MiB], network.Publish(files[..4], version).Root.Blobs.Select(static blob => blob.Size));
        Assert.Equal([3u * MiB], network.Publish(files[..3], version).Root.Blobs.Select(static blob => blob.Size));
    }

    [Fact, Scenario]
    public void Packs_contain_no_unused_bytes_after_random_updates()
    {
        Random random = new(TestSeed.Value);
        List<HashedFile> files = [.. Enumerable.Range(0, 1200).Select(_ => Draw())];
        Network network = new();
        Manifest version = network.Publish([.. files]);
        Assert.NotEmpty(PageRef.PlacesOf(version.Root.Pages));
        for (int update = 0; update < 30; update++)
        {
            for (int edits = random.Next(1, 4); edits > 0; edits--)
                Edit(random.Next(files.Count));

            // Some versions use the layout of release 1.1, which leaves unused bytes that the next version must remove.
            network.AllowsLeftovers = update % 5 == 4;
            version = network.Publish([.. files], version);
            if (network.AllowsLeftovers)
                continue;
            IEnumerable<Chunk> used = Network.ChunksOf(version).Concat(PageRef.PlacesOf(version.Root.Pages)).Distinct();
            Assert.Equal(version.Root.Blobs.Sum(static blob => blob.Size), used.Sum(static chunk => (long)chunk.Length));
            Assert.Equal(version.Id, network.Publish([.. files], version).Id);
        }

        // Long names make the pages too large to be stored inline in the root.
        HashedFile Draw() => Hashed($"{random.NextInt64()}{new string('n', 300)}", random.Next(1, 400_000));

        void Edit(int index)
        {
            HashedFile old = files[index], moved = old with { Path = Draw().Path };
            HashedFile[][] outcomes = [[], [moved], [old, moved], [old, Draw()], [Draw() with { Path = old.Path }]];
            files.RemoveAt(index);
            files.AddRange(outcomes[random.Next(outcomes.Length)]);
        }
    }

    [Fact]
    public void Changing_one_of_3000_files_uploads_under_one_percent_of_the_collection()
    {
        HashedFile[] files = [.. Enumerable.Range(0, 3000).Select(static i => Hashed($"images/original/{i}.png", length: 1_000_000))];
        Network network = new();
        Manifest version = network.Publish(files);
        foreach (int index in (int[])[0, 1500, 1501, 2999, 999])
        {
            long before = network.Stored;
            files[index] = Hashed(files[index].Path, length: 1_000_001);
            version = network.Publish(files, version);
            Assert.InRange(network.Stored - before + version.Root.ToBytes().Length, 1_000_000, 16_500_000);
        }
    }

    [Theory]
    [InlineData("models/ship.GLB", "", "model/gltf-binary")]
    [InlineData("meta.d/7", " {\"name\":7}\n", "application/json")]
    [InlineData("LICENSE", "[see below", "application/octet-stream")]
    [InlineData("7.bin", "{}", "application/octet-stream")]
    public void Content_type_is_guessed_from_the_extension_or_from_JSON_content(string path, string content, string type) =>
        Assert.Equal(type, CollectionLayout.GuessType(path, Encoding.UTF8.GetBytes(content)));

    [Theory]
    [InlineData("Readme", "README", "collide")]
    [InlineData("caf\u00e9", "cafe\u0301", "collide")]
    [InlineData("\ud55c\u30ac", "\u1112\u1161\u11ab\u30ab\u3099", "collide")]
    [InlineData("a", "dir/aux.txt", "Windows")]
    [InlineData("a", "..\\up", "Windows")]
    [InlineData("a", "dot./b", "Windows")]
    [InlineData("cafe", "caf\u00e9/console.log", null)]
    public void Paths_that_other_systems_cannot_save_are_reported(string first, string second, string? warning)
    {
        PortablePaths paths = new();
        Assert.Null(paths.Check(first));
        string? found = paths.Check(second);
        Assert.True(warning is null ? found is null : found?.Contains(warning, StringComparison.Ordinal), found);
    }

    private static byte[] Mutate(byte[] bytes, (int At, int Kind, byte Value) change)
    {
        int at = change.At % bytes.Length;
        return change.Kind switch
        {
            0 => [.. bytes[..at], change.Value, .. bytes[(at + 1)..]],
            1 => [.. bytes[..at], change.Value, .. bytes[at..]],
            _ => [.. bytes[..at], .. bytes[(at + 1)..]],
        };
    }

    private static bool IsAcceptedAndCanonical(byte[] bytes)
    {
        try
        {
            var root = ManifestRoot.Parse(bytes);
            if (root.IsLocked)
                return false;
            Assert.Equal(bytes, root.ToBytes());
            foreach ((int index, PageRef page) in root.Pages.Index().Where(static page => page.Item.Place is null))
                Assert.Equal(page.Inline.ToArray(), ManifestPage.ToBytes(ManifestPage.Parse(root, index, page.Inline.Span)));
            return true;
        }
        catch (InvalidManifestException)
        {
            return false;
        }
    }

    private static async Task<ManifestFile[]> ReadAsync(byte[] root, string[] storedPages)
    {
        ReadOnlyMemory<byte>[] pages = [.. storedPages.Select(static page => Convert.FromHexString(page))];
        Manifest manifest = new(default, ManifestRoot.Parse(root), (_, _) => Task.FromResult(pages), new PageCache(bytes: 0));
        return await manifest.ReadAllAsync(default).ToArrayAsync();
    }

    /// <summary>Creates a file whose content is never read.</summary>
    private static HashedFile Hashed(string path, int length = 10)
    {
        Bytes32 hash = Chunk.HashOf(Encoding.UTF8.GetBytes($"{path}/{length}"));
        return new HashedFile(path, "image/png", length, hash, [new Piece(hash, length, static _ => throw new IOException())]);
    }

    /// <summary>A fake network that stores the published pages and counts the bytes transferred.</summary>
    private sealed class Network
    {
        private readonly Dictionary<Bytes32, byte[]> _pages = [];

        public bool AllowsLeftovers { get; set; }

        public long Stored { get; private set; }

        public long Fetched { get; private set; }

        public Manifest Publish(HashedFile[] files, Manifest? earlier = null)
        {
            HashedFile[] sorted = [.. files.OrderBy(static file => file.Path, CollectionPath.Order)];
            CollectionLayout layout = new(sorted, maxBlobSize: 1 << 30) { AllowsLeftovers = AllowsLeftovers };
            HashSet<BlobId> usable = [.. earlier?.Blobs ?? []];
            if (earlier is not null)
                layout.Reuse(earlier.Root, layout.FindReusable(earlier.Root, ChunksOf(earlier), usable, AllowsLeftovers), usable);
            layout.PackFiles().ForEach(Store);
            List<Pack> pages = layout.PackPages();
            pages.ForEach(Store);
            foreach (Piece page in pages.SelectMany(static pack => pack.Pieces))
                page.Read(_pages[page.Hash] = new byte[page.Length]);
            byte[] root = layout.WriteRoot().Bytes;
            return new Manifest(new BlobId(Chunk.HashOf(root)), ManifestRoot.Parse(root), FetchAsync, new PageCache(64 * MiB));

            void Store(Pack pack)
            {
                layout.Place(pack, new BlobId(pack.Digest));
                Stored += pack.Length;
            }
        }

        public static IEnumerable<Chunk> ChunksOf(Manifest manifest) =>
            manifest.ReadAllAsync(default).ToBlockingEnumerable().SelectMany(static file => file.Chunks);

        private Task<ReadOnlyMemory<byte>[]> FetchAsync(IReadOnlyList<Chunk> chunks, CancellationToken cancellationToken)
        {
            Fetched += chunks.Sum(static chunk => chunk.Length);
            return Task.FromResult<ReadOnlyMemory<byte>[]>([.. chunks.Select(chunk => _pages[chunk.Hash])]);
        }
    }
}
