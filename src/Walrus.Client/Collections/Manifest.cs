using System.Runtime.CompilerServices;
using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Collections;

/// <summary>Fetches the bytes of chunks, in the given order. It does not need to verify them.</summary>
internal delegate Task<ReadOnlyMemory<byte>[]> FetchChunks(IReadOnlyList<Chunk> chunks, CancellationToken cancellationToken);

/// <summary>An entry of a folder. The name of a subfolder ends in a slash, and it has no file.</summary>
internal readonly record struct FolderEntry(string Name, ManifestFile? File);

/// <summary>Caches recently used pages by collection and page index.</summary>
internal sealed class PageCache(long bytes)
{
    // A parsed page uses about four times its encoded size in memory, and at most eight times.
    private const int Growth = 4;

    private readonly LruCache<(BlobId, int), ManifestFile[]> _pages = new(bytes);

    public ManifestFile[]? Find(BlobId collection, int index) => _pages.Find((collection, index));

    public ManifestFile[] Add(BlobId collection, int index, ManifestFile[] files, int length) =>
        _pages.GetOrAdd((collection, index), files, (long)Growth * length);
}

/// <summary>Finds and lists the files of a collection. It fetches only the pages that it needs, and verifies them.</summary>
internal sealed class Manifest(BlobId id, ManifestRoot root, FetchChunks fetch, PageCache cache)
{
    private const int BatchBytes = 8 << 20;

    public BlobId Id => id;

    public ManifestRoot Root => root;

    /// <summary>Whether the collection is private and its key is unknown, so that its files cannot be found or listed.</summary>
    public bool IsLocked => root.IsLocked;

    /// <summary>All blobs that the root lists, followed by the root itself.</summary>
    public IEnumerable<BlobId> Blobs => root.Blobs.Select(static blob => blob.Id).Append(id);

    public async ValueTask<ManifestFile?> FindAsync(string path, CancellationToken cancellationToken)
    {
        RequireUnlocked();
        int page = root.FindPage(path);
        if (page < 0)
            return null;
        ManifestFile[] files = await GetPageAsync(page, cancellationToken).ConfigureAwait(false);
        int index = FirstFrom(files, path);
        return index < files.Length && files[index].Path == path ? files[index] : null;
    }

    /// <summary>Lists the files and subfolders of a folder. Its path must be empty or end in a slash.</summary>
    public IAsyncEnumerable<FolderEntry> ListAsync(string folder, CancellationToken cancellationToken) =>
        ListAsync(folder, firstName: "", cancellationToken);

    /// <summary>Lists a folder, starting at a given name.</summary>
    public async IAsyncEnumerable<FolderEntry> ListAsync(
        string folder, string firstName, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        RequireUnlocked();
        string from = folder + firstName;
        for (int page = Math.Max(root.FindPage(from), 0); page < root.Pages.Length; page = Math.Max(root.FindPage(from), page + 1))
        {
            ManifestFile[] files = await GetPageAsync(page, cancellationToken).ConfigureAwait(false);
            for (int index = FirstFrom(files, from); index < files.Length;)
            {
                string path = files[index].Path;
                if (!path.StartsWith(folder, StringComparison.Ordinal))
                    yield break;

                int slash = path.IndexOf('/', folder.Length);
                if (slash < 0)
                {
                    yield return new FolderEntry(path[folder.Length..], files[index++]);
                    continue;
                }

                yield return new FolderEntry(path[folder.Length..(slash + 1)], null);
                // '0' follows '/', so this skips the rest of the subfolder.
                from = $"{path.AsSpan(0, slash)}0";
                index = FirstFrom(files, from);
            }
        }
    }

    /// <summary>Reads all files in path order.</summary>
    /// <exception cref="InvalidManifestException">A page is invalid, or the files do not add up to the root's totals.</exception>
    public IAsyncEnumerable<ManifestFile> ReadAllAsync(CancellationToken cancellationToken) => ReadAroundAsync([""], cancellationToken);

    /// <summary>Reads only the pages that may have a path with one of these prefixes, and returns all their files in path order.</summary>
    /// <exception cref="InvalidManifestException">A page is invalid, or the files contradict the root's totals.</exception>
    public async IAsyncEnumerable<ManifestFile> ReadAroundAsync(
        IEnumerable<string> prefixes, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        RequireUnlocked();
        int[] pages = [.. prefixes.SelectMany(FindPages).Distinct().Order()];
        long count = 0, size = 0;
        await foreach (ManifestFile[] page in ReadPagesAsync(pages, cancellationToken).ConfigureAwait(false))
        {
            count += page.Length;
            size += page.Sum(static file => file.Size);
            ManifestRoot.Require(count <= root.FileCount && size <= root.Size, "its files exceed the totals of its root");
            foreach (ManifestFile file in page)
                yield return file;
        }

        if (pages.Length == root.Pages.Length)
            ManifestRoot.Require(count == root.FileCount && size == root.Size, "its files fall short of the totals of its root");
    }

    private static int FirstFrom(ManifestFile[] files, string path)
    {
        int found = files.AsSpan().BinarySearch(new PathKey(path));
        return found >= 0 ? found : ~found;
    }

    private IEnumerable<int> FindPages(string prefix)
    {
        int last = root.FindPage(prefix);
        if (last >= 0)
            yield return last;
        while (++last < root.Pages.Length && root.Pages[last].FirstPath.StartsWith(prefix, StringComparison.Ordinal))
            yield return last;
    }

    /// <summary>Fetches pages in batches, bypassing the cache.</summary>
    private async IAsyncEnumerable<ManifestFile[]> ReadPagesAsync(int[] pages, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (int first = 0, end; first < pages.Length; first = end)
        {
            long bytes = 0;
            for (end = first; end < pages.Length && bytes < BatchBytes; end++)
                bytes += root.Pages[pages[end]].Length;

            int[] batch = pages[first..end];
            Chunk[] places = [.. PageRef.PlacesOf(Array.ConvertAll(batch, index => root.Pages[index]))];
            Queue<ReadOnlyMemory<byte>> fetched = new(await fetch(places, cancellationToken).ConfigureAwait(false));
            foreach (int index in batch)
                yield return Parse(index, root.Pages[index].Place is null ? root.Pages[index].Inline : fetched.Dequeue());
        }
    }

    private async ValueTask<ManifestFile[]> GetPageAsync(int index, CancellationToken cancellationToken)
    {
        if (cache.Find(id, index) is { } known)
            return known;
        PageRef page = root.Pages[index];
        ReadOnlyMemory<byte> bytes =
            page.Place is { } place ? (await fetch([place], cancellationToken).ConfigureAwait(false))[0] : page.Inline;
        return cache.Add(id, index, Parse(index, bytes), page.Length);
    }

    private ManifestFile[] Parse(int index, ReadOnlyMemory<byte> bytes) =>
        ManifestPage.Parse(root, index, (root.Pages[index].Place is { } place ? root.Open(place, bytes) : bytes).Span);

    private void RequireUnlocked()
    {
        if (IsLocked)
            throw new PrivateCollectionException($"Collection {id} is private. Reading it needs its encryption key.");
    }

    private readonly struct PathKey(string path) : IComparable<ManifestFile>
    {
        public int CompareTo(ManifestFile? other) => CollectionPath.Compare(path, other!.Path);
    }
}
