using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Storing;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Publishing;

namespace Walrus.Sdk;

/// <summary>A collection of an account. Its lifespan is null if a part of it is gone.</summary>
internal sealed record InventoryEntry(BlobId Id, string? Name, Lifespan? Lifespan);

/// <summary>
/// Lists what an account owns or has kept. A kept collection has no owner, so it counts if it names the account, if the account once
/// published it, or if it is the current or previous version of one of the account's sites.
/// </summary>
internal sealed class CollectionInventory(ClientParts parts)
{
    private readonly Lifespans _lifespans = new(parts);

    /// <summary><c>OwnEnd</c> is the end of the account's own copy, if it has one.</summary>
    private sealed record Candidate(BlobId Id, string? Name, Epoch? OwnEnd = null);

    public async Task<List<InventoryEntry>> ListAsync(CancellationToken cancellationToken)
    {
        List<Candidate> found = await FindCandidatesAsync(cancellationToken).ConfigureAwait(false);
        Candidate[] candidates = [.. found.OrderByDescending(static one => one.OwnEnd).DistinctBy(static one => one.Id)];
        IEnumerable<BlobId> ids = candidates.Select(static candidate => candidate.Id);
        HoldingsBody roots = await new Holdings(parts).GetAsync(ids, cancellationToken).ConfigureAwait(false);

        List<InventoryEntry> entries = [];
        foreach ((Candidate candidate, HoldingBody root) in candidates.Zip(roots.Blobs))
        {
            if (root.Kept is not null)
                entries.Add(new(candidate.Id, candidate.Name, await _lifespans.FindAsync(root, cancellationToken).ConfigureAwait(false)));
            else if (candidate.OwnEnd is { } end && end.Value > roots.Epoch)
                entries.Add(new(candidate.Id, candidate.Name, new Lifespan(end, end, IsKept: false)));
        }

        return entries;
    }

    private async Task<List<Candidate>> FindCandidatesAsync(CancellationToken cancellationToken)
    {
        Address account = parts.Client.Account.Address;
        List<Candidate> candidates = [];
        await foreach (LedgerBlob root in ListRootsAsync("owner").ConfigureAwait(false))
            candidates.Add(new Candidate(root.BlobId, FileHeaders.Of(root.Attributes).Name, root.Storage.End));

        // A gateway of release 1.1 ignores the filter, and lists every collection.
        var mark = KeyValuePair.Create(Keeping.Attribute, account.ToString());
        await foreach (LedgerBlob root in ListRootsAsync("keptBy").Where(root => root.Attributes.Contains(mark)).ConfigureAwait(false))
            candidates.Add(new Candidate(root.BlobId, FileHeaders.Of(root.Attributes).Name));

        await foreach (WalrusSite site in parts.Client.Sites.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            candidates.Add(new Candidate(site.CollectionId, site.Name));
            if (site.PreviousCollectionId is { } previous)
                candidates.Add(new Candidate(previous, site.Name));
        }

        return candidates;

        IAsyncEnumerable<LedgerBlob> ListRootsAsync(string filter) =>
            parts.Gateway.ListObjectsAsync($"/v1/collections?{filter}={account}", cancellationToken);
    }
}
