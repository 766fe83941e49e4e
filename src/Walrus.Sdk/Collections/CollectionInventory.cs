using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Storing;
using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>One of an account's collections. The lifespan is null if any of its blobs is missing.</summary>
/// <remarks>An entry is unverified if only an attribute associates it with the account, because anyone can write attributes.</remarks>
internal sealed record InventoryEntry(BlobId Id, string? Name, Lifespan? Lifespan, bool IsUnverified)
{
    /// <summary>The epoch in which the first known copy of its root was registered. The ledger records no finer time.</summary>
    public Epoch? Published { get; init; }
}

/// <summary>
/// Lists the collections that an account owns or has kept (funded for renewal). A kept collection has no owner, so it is included if an
/// attribute names the account, if the account once published it, or if it is the current or previous version of one of the account's
/// sites.
/// </summary>
internal sealed class CollectionInventory(ClientDependencies parts)
{
    // Anyone can add unverified entries, so the work spent on them is limited.
    private const int MaxUnverified = 1000;
    private const int MaxUnverifiedReads = 10;

    private readonly Lifespans _lifespans = new(parts);

    /// <summary>A possible entry. <c>OwnEnd</c> is the end epoch of the account's own copy, if it has one.</summary>
    private sealed record Candidate(BlobId Id, string? Name, Epoch? OwnEnd = null, bool IsUnverified = false, Epoch? Published = null)
    {
        public static Candidate Of(LedgerBlob root) =>
            new(root.BlobId, FileHeaders.Of(root.Attributes).Name, Published: root.RegisteredEpoch);
    }

    private Address Account => parts.Client.Account.Address;

    /// <summary>Lists the account's collections. If the list may be incomplete, <paramref name="onPartial"/> receives the reason.</summary>
    public async Task<List<InventoryEntry>> ListAsync(Action<string> onPartial, CancellationToken cancellationToken)
    {
        List<Candidate> found = await FindOwnAsync(cancellationToken).ConfigureAwait(false);
        found.AddRange(await FindUnverifiedAsync(onPartial, cancellationToken).ConfigureAwait(false));
        Candidate[] candidates = [.. found.OrderByDescending(static one => one.OwnEnd).DistinctBy(static one => one.Id)];
        IEnumerable<BlobId> ids = candidates.Select(static candidate => candidate.Id);
        HoldingsBody roots = await new Holdings(parts).GetAsync(ids, cancellationToken).ConfigureAwait(false);

        ILookup<BlobId, Epoch?> published = found.ToLookup(static one => one.Id, static one => one.Published);
        List<InventoryEntry> entries = [];
        int unverified = 0;
        foreach ((Candidate candidate, HoldingBody root) in candidates.Zip(roots.Blobs))
        {
            bool isOwned = candidate.OwnEnd?.Value > roots.Epoch;
            if (!isOwned && root.Kept is null)
                continue;
            if (candidate.IsUnverified)
                unverified++;

            Lifespan? lifespan = candidate.IsUnverified && unverified > MaxUnverifiedReads
                ? OfRootOnly(root)
                : await _lifespans.FindAsync(root, cancellationToken).ConfigureAwait(false);
            Epoch? first = published[candidate.Id].Min();
            entries.Add(new InventoryEntry(candidate.Id, candidate.Name, lifespan, candidate.IsUnverified) { Published = first });
        }

        return entries;
    }

    private static Lifespan? OfRootOnly(HoldingBody root) => Lifespan.Of([root]) is { } lifespan
        ? lifespan with { ManifestFailure = $"A list reads at most {MaxUnverifiedReads} unverified collections." }
        : null;

    private async Task<List<Candidate>> FindOwnAsync(CancellationToken cancellationToken)
    {
        List<Candidate> candidates = [];
        await foreach (LedgerBlob root in ListRootsAsync("owner", cancellationToken).ConfigureAwait(false))
            candidates.Add(Candidate.Of(root) with { OwnEnd = root.Storage.End });

        await foreach (WalrusSite site in parts.Client.Sites.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            candidates.Add(new Candidate(site.CollectionId, site.Name));
            if (site.PreviousCollectionId is { } previous)
                candidates.Add(new Candidate(previous, site.Name));
        }

        return candidates;
    }

    private async Task<List<Candidate>> FindUnverifiedAsync(Action<string> onPartial, CancellationToken cancellationToken)
    {
        List<Candidate> candidates = [];
        await foreach (LedgerBlob root in ListRootsAsync("keptBy", cancellationToken).ConfigureAwait(false))
        {
            if (candidates.Count == MaxUnverified)
            {
                onPartial($"More than {MaxUnverified} kept collections name this account.");
                break;
            }

            candidates.Add(Candidate.Of(root) with { IsUnverified = true });
        }

        return candidates;
    }

    private IAsyncEnumerable<LedgerBlob> ListRootsAsync(string filter, CancellationToken cancellationToken) =>
        parts.Gateway.ListObjectsAsync($"/v1/collections?{filter}={Account}", cancellationToken);
}
