using Walrus.Client.Collections;
using Walrus.Client.Http;
using Walrus.Client.Reading;
using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Websites;

namespace Walrus.Gateway.Collections;

/// <summary>Opens collections and caches their roots, pages and rules. These are immutable, but a collection can expire.</summary>
internal sealed class OpenCollections(Aggregator aggregator, BlobPieces pieces)
{
    private const int RootBytes = 64 << 20, PageBytes = 64 << 20, RuleBytes = 16 << 20;

    // A parsed root or rule uses several times as much memory as its serialized form.
    private const int RootGrowth = 3, RuleGrowth = 32, EntryBytes = 512;

    private readonly LruCache<BlobId, Manifest> _roots = new(MemoryPlan.Current.Cache(RootBytes));
    private readonly LruCache<BlobId, WebsiteRules> _rules = new(MemoryPlan.Current.Cache(RuleBytes));
    private readonly PageCache _pages = new(MemoryPlan.Current.Cache(PageBytes));
    private readonly KeyedLock<BlobId> _loads = new(8);

    /// <summary>Opens a collection and returns its manifest.</summary>
    /// <exception cref="RefusalException">There is no such blob, or it is blocked.</exception>
    /// <exception cref="InvalidManifestException">The blob is not a collection.</exception>
    public async ValueTask<Manifest> OpenAsync(BlobId id, CancellationToken cancellationToken)
    {
        try
        {
            await aggregator.RequireCertifiedAsync(id, cancellationToken);
        }
        catch (RefusalException ex) when (ex.Reason == "BLOB_NOT_FOUND")
        {
            throw new RefusalException(ErrorStatus.NotFound, "COLLECTION_NOT_FOUND", $"the collection {id} is unknown, expired or deleted");
        }

        return _roots.Find(id) ?? await _loads.RunAsync(id, LoadOnceAsync, cancellationToken);

        async Task<Manifest> LoadOnceAsync() => _roots.Find(id) ?? await LoadAsync(id, cancellationToken);
    }

    /// <summary>Returns the rules that apply when a collection is served at its own origin (collections 6).</summary>
    public async ValueTask<WebsiteRules> GetRulesAsync(Manifest collection, CancellationToken cancellationToken)
    {
        if (_rules.Find(collection.Id) is { } known)
            return known;

        string redirects = await ReadRulesAsync(collection, SiteFiles.Redirects, cancellationToken);
        string headers = await ReadRulesAsync(collection, SiteFiles.Headers, cancellationToken);
        bool hasIndex = await collection.FindAsync(WebsiteRules.Plain.Index, cancellationToken) is not null;
        // Ignore warnings, because they were already shown when the collection was published.
        WebsiteRules rules = new()
        {
            Redirects = SiteFiles.ReadRedirects(redirects, warn: static _ => { }),
            Headers = SiteFiles.ReadHeaders(headers, warn: static _ => { }),
            HiddenFile = headers.Contains(SiteFiles.PasswordHeader, StringComparison.OrdinalIgnoreCase) ? SiteFiles.Headers : null,
            ErrorPage = "404.html",
            AddsHtml = true,
            ListsFolders = !hasIndex,
            FallsBackToIndex = hasIndex,
        };
        return _rules.GetOrAdd(collection.Id, rules, EntryBytes + RuleGrowth * (redirects.Length + headers.Length));
    }

    private async Task<Manifest> LoadAsync(BlobId id, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = await aggregator.FindAsync(id, cancellationToken);
        if (metadata.HasColumns)
            throw new InvalidManifestException(
                $"blob {id} is {metadata.EncodingType.ToName()}, and the root of a collection is a full blob");

        long length = metadata.UnencodedLength;
        ByteRange start = new(0, Math.Min(length, ManifestRoot.Magic.Length));
        // Check the first bytes so that most blobs that are not collections are rejected without a full read.
        if (length is 0 or > ManifestRoot.MaxBytes
            || !(await pieces.ReadAsync(id, start, cancellationToken)).Span.SequenceEqual(ManifestRoot.Magic))
            throw new InvalidManifestException("the blob is not a collection");

        var root = ManifestRoot.Parse((await pieces.ReadAsync(id, new ByteRange(0, length), cancellationToken)).Span);
        return _roots.GetOrAdd(id, new Manifest(id, root, FetchAsync, _pages), EntryBytes + RootGrowth * length);
    }

    private async Task<string> ReadRulesAsync(Manifest collection, string path, CancellationToken cancellationToken)
    {
        if (await collection.FindAsync(path, cancellationToken) is not { Chunks: [{ Length: <= SiteFiles.MaxBytes }] } file)
            return "";
        return PublishedText.Decode((await ReadAsync(file.Chunks[0], cancellationToken)).Span);
    }

    private async Task<ReadOnlyMemory<byte>[]> FetchAsync(IReadOnlyList<Chunk> chunks, CancellationToken cancellationToken)
    {
        var fetched = new ReadOnlyMemory<byte>[chunks.Count];
        foreach ((int index, Chunk chunk) in chunks.Index())
            fetched[index] = await ReadAsync(chunk, cancellationToken);
        return fetched;
    }

    private async Task<ReadOnlyMemory<byte>> ReadAsync(Chunk chunk, CancellationToken cancellationToken) =>
        await pieces.ReadAsync(chunk.Blob, new ByteRange(chunk.Offset, chunk.Length), cancellationToken);
}
