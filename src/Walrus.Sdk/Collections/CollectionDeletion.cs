using Walrus.Client.Collections;
using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;

namespace Walrus.Sdk;

/// <summary>Deletes the account's copy of a collection (collections 2), and reports which files remain readable.</summary>
internal sealed class CollectionDeletion(ClientDependencies parts, BlobId id, Action<string> warn)
{
    private readonly ChunkSource _source = new(parts);
    private readonly Holdings _holdings = new(parts);

    // The account's other collections that share packs with this collection.
    private readonly List<Contents> _sharers = [];
    private BlobId[] _blobs = [];
    private ObjectId[] _copies = [];
    private ManifestFile[] _files = [];

    /// <summary>A collection's packs. The manifest is null if the collection is blocked, or is private and the key is unknown.</summary>
    private sealed record Contents(BlobId Id, BlobId[] Packs, Manifest? Manifest);

    public async Task<DeletedCollection> RunAsync(CancellationToken cancellationToken)
    {
        await PlanAsync(cancellationToken).ConfigureAwait(false);
        await parts.Client.Account.SubmitAllAsync(_copies, static (all, copy) => all.Add(new DeleteBlob(copy)), 1, cancellationToken)
            .ConfigureAwait(false);
        try
        {
            return await FindSurvivorsAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (WalrusException exception)
        {
            warn($"The collection is deleted, but what stays readable is unknown. {exception.Message}");
            return new DeletedCollection(_copies.Length, [], [], []);
        }
    }

    /// <summary>Decides which copies to delete, and warns about missing information. It has no effect on the ledger.</summary>
    private async Task PlanAsync(CancellationToken cancellationToken)
    {
        BlobId[] others = await ListOthersAsync(cancellationToken).ConfigureAwait(false);
        Contents own = await OpenAsync(id, cancellationToken).ConfigureAwait(false);
        _blobs = [.. own.Packs, id];
        HoldingBody[] holdings = (await _holdings.GetAsync(_blobs, cancellationToken).ConfigureAwait(false)).Blobs;
        if (!Deletable(holdings[^1]).Any())
            throw Refused($"Account {parts.Client.Account.Address} has no deletable copy of collection {id}.");

        HashSet<BlobId> packs = [.. own.Packs];
        foreach (BlobId other in packs.Count > 0 ? others : [])
        {
            if (await OpenOtherAsync(other, cancellationToken).ConfigureAwait(false) is { } opened && packs.Overlaps(opened.Packs))
                _sharers.Add(opened);
        }

        // The root is deleted last, so that an interrupted call can be repeated.
        HashSet<BlobId> spared = [.. _sharers.SelectMany(static sharer => sharer.Packs).Intersect(packs)];
        _copies = [.. holdings.Where(holding => !spared.Contains(holding.BlobId)).SelectMany(Deletable)];
        if (own.Manifest is { } manifest)
            await ReadFilesAsync(manifest, spared, cancellationToken).ConfigureAwait(false);
    }

    private async Task<DeletedCollection> FindSurvivorsAsync(CancellationToken cancellationToken)
    {
        HoldingBody[] after = (await _holdings.GetAsync(_blobs, cancellationToken).ConfigureAwait(false)).Blobs;
        HashSet<BlobId> surviving = [.. after.Where(static blob => blob.EndEpoch is not null).Select(static blob => blob.BlobId)];
        string[] paths = [.. FilesIn(surviving).Select(static file => file.Path)];
        return new DeletedCollection(_copies.Length, [.. surviving], paths, [.. _sharers.Select(static sharer => sharer.Id)]);
    }

    private static IEnumerable<ObjectId> Deletable(HoldingBody holding) =>
        holding.Owned.Where(static copy => copy.Deletable && Need.IsOfCollection(copy)).Select(static copy => copy.ObjectId);

    private static WalrusException Refused(string message) => new(WalrusError.Refused, message);

    private IEnumerable<ManifestFile> FilesIn(HashSet<BlobId> packs) =>
        _files.Where(file => file.Chunks.Any(chunk => packs.Contains(chunk.Blob)));

    /// <summary>Lists the other collections that the account owns or that its sites point to.</summary>
    private async Task<BlobId[]> ListOthersAsync(CancellationToken cancellationToken)
    {
        HashSet<BlobId> all = [];
        await foreach (WalrusSite site in parts.Client.Sites.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (site.CollectionId == id)
                throw Refused($"The site {site.Label} shows collection {id}. Move or delete the site first.");
            all.Add(site.CollectionId);
        }

        await foreach (WalrusBlob root in parts.Client.Collections.ListAsync(cancellationToken).ConfigureAwait(false))
            all.Add(root.BlobId);
        return [.. all.Except([id])];
    }

    private async Task<Contents> OpenAsync(BlobId collection, CancellationToken cancellationToken)
    {
        try
        {
            Manifest manifest = await _source.OpenAsync(collection, cancellationToken).ConfigureAwait(false);
            return new Contents(collection, [.. manifest.Root.Blobs.Select(static blob => blob.Id)], manifest.IsLocked ? null : manifest);
        }
        catch (WalrusException ex) when (ex.IsBlocked)
        {
            return new Contents(collection, await ListBlockedPacksAsync(collection, cancellationToken).ConfigureAwait(false), null);
        }
    }

    /// <summary>Gets the packs of a blocked collection. This fails if the nodes also block the root.</summary>
    private async Task<BlobId[]> ListBlockedPacksAsync(BlobId collection, CancellationToken cancellationToken)
    {
        try
        {
            string path = $"/v1/blocked-collections/{collection}";
            var listed = await parts.Gateway.GetAsync<BlockedCollectionBody>(path, cancellationToken).ConfigureAwait(false);
            return [.. listed.Blobs.Except([collection])];
        }
        catch (WalrusException ex) when (ex.Error is WalrusError.Refused or WalrusError.NotFound)
        {
            // Unless the whole network blocks the other collection, another gateway may still serve it.
            if (collection != id && !ex.IsBlocked)
                throw Refused("It is blocked, and its packs are unknown. Delete it first, or use another gateway.");
            string effect = collection == id ? "They stay until they expire." : $"It loses any that it shares with {id}.";
            warn($"Collection {collection} is blocked, and its packs are unknown. {effect}");
            return [];
        }
    }

    private async Task<Contents?> OpenOtherAsync(BlobId other, CancellationToken cancellationToken)
    {
        try
        {
            return await OpenAsync(other, cancellationToken).ConfigureAwait(false);
        }
        catch (WalrusException ex)
            when (ex is { Error: WalrusError.NotFound } or { InnerException: InvalidManifestException { IsOfLaterVersion: false } })
        {
            // The collection has expired, or another account transferred an object that is marked as a collection but is not one.
            return null;
        }
        catch (WalrusException ex)
        {
            throw new WalrusException(ex.Error, $"Nothing was deleted: collection {other} may share blobs with it. {ex.Message}");
        }
    }

    /// <summary>
    /// Reads the file list before its pages are deleted. Only the report needs it, so a failure does not stop the deletion.
    /// </summary>
    private async Task ReadFilesAsync(Manifest manifest, HashSet<BlobId> spared, CancellationToken cancellationToken)
    {
        try
        {
            _files = await manifest.ReadAllAsync(cancellationToken).ToArrayAsync(cancellationToken).ConfigureAwait(false);
            List<string> leftovers = [];
            foreach (ManifestFile file in FilesIn(spared))
            {
                if (!await MayBeListedElsewhereAsync(file, cancellationToken).ConfigureAwait(false))
                    leftovers.Add(file.Path);
            }

            if (leftovers.Count > 0)
                warn($"Shared packs still hold bytes of removed, renamed or changed files: {DeletedCollection.NameSome(leftovers)}.");
        }
        catch (Exception ex) when (ex is WalrusException or InvalidManifestException)
        {
            warn($"The report of files that stay readable may be incomplete. {ex.Message}");
        }
    }

    private async Task<bool> MayBeListedElsewhereAsync(ManifestFile file, CancellationToken cancellationToken)
    {
        foreach (Manifest? sharer in _sharers.Select(static sharer => sharer.Manifest))
        {
            if (sharer is null || (await sharer.FindAsync(file.Path, cancellationToken).ConfigureAwait(false))?.Hash == file.Hash)
                return true;
        }

        return false;
    }
}

/// <summary>The outcome of a deletion.</summary>
/// <param name="Copies">The number of blob objects that were deleted.</param>
/// <param name="SurvivingBlobs">The collection's blobs that can still be read.</param>
/// <param name="SurvivingFiles">The paths of the files with bytes in those blobs.</param>
/// <param name="SharedWith">The account's other collections that list some of those blobs.</param>
internal sealed record DeletedCollection(int Copies, BlobId[] SurvivingBlobs, string[] SurvivingFiles, BlobId[] SharedWith)
{
    private const int MaxNamed = 10;

    public static string NameSome<T>(IReadOnlyCollection<T> items) =>
        string.Join(", ", items.Take(MaxNamed)).Visible() + (items.Count > MaxNamed ? $" and {items.Count - MaxNamed} more" : "");

    /// <summary>Describes the content that remains readable, or returns null if there is none.</summary>
    public string? DescribeSurvivors()
    {
        if (SurvivingBlobs is [])
            return null;
        string what = SurvivingFiles is [] ? $"the blobs {NameSome(SurvivingBlobs)}" : NameSome(SurvivingFiles);
        string why = SharedWith is [] ? "Other copies of the blobs exist." : $"Packs are shared with {NameSome(SharedWith)}.";
        return $"Still readable, in whole or in part: {what}. {why}";
    }
}
