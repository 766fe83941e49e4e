using Walrus.Client.Collections;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>The lifespan of a collection, which ends when its first blob expires (collections 4).</summary>
/// <param name="PaidEnd">The end epoch without further renewals.</param>
/// <param name="End">The end epoch after all renewals that the funds cover at the current price.</param>
/// <param name="IsKept">Whether every blob is renewed automatically.</param>
internal sealed record Lifespan(Epoch PaidEnd, Epoch End, bool IsKept)
{
    /// <summary>The reason that the manifest was not read, in which case the lifespan covers only the root. Otherwise null.</summary>
    public string? ManifestFailure { get; init; }

    /// <summary>Computes the lifespan of a set of blobs, or returns null if any of them is missing.</summary>
    public static Lifespan? Of(HoldingBody[] blobs)
    {
        if (Array.Exists(blobs, static blob => blob.EndEpoch is null))
            return null;
        Epoch paidEnd = new(blobs.Min(static blob => blob.EndEpoch!.Value));
        return new Lifespan(paidEnd, blobs.Min(EndOf), Array.TrueForAll(blobs, static blob => blob.Kept is not null));
    }

    public static Epoch EndOf(HoldingBody blob) => new(Math.Max(blob.EndEpoch ?? 0, blob.Kept?.FundedUntilEpoch ?? 0));
}

/// <summary>Queries the gateway for the <see cref="Lifespan"/> of collections. It never pays for a read.</summary>
internal sealed class Lifespans(ClientDependencies parts)
{
    private readonly Holdings _holdings = new(parts);
    private readonly ChunkSource _source = new(parts) { MayBuyRoots = false };

    /// <summary>Gets a collection's lifespan, or null if any of its blobs is missing.</summary>
    public async Task<Lifespan?> FindAsync(BlobId collection, CancellationToken cancellationToken)
    {
        HoldingBody root = await _holdings.GetAsync(collection, cancellationToken).ConfigureAwait(false);
        return await FindAsync(root, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Gets the epoch until which a site's automatic renewal is funded. If the current version is not renewed automatically, the previous
    /// version is used.
    /// </summary>
    public async Task<Epoch?> FindKeptEndAsync(WalrusSite site, CancellationToken cancellationToken)
    {
        Epoch? end = await FindKeptEndAsync(site.CollectionId, cancellationToken).ConfigureAwait(false);
        if (end is null && site.PreviousCollectionId is { } previous)
            return await FindKeptEndAsync(previous, cancellationToken).ConfigureAwait(false);
        return end;
    }

    /// <summary>Whether a price spike makes the collection's funds seem to run out early.</summary>
    public async Task<bool> IsPriceSpikeAsync(BlobId collection, CancellationToken cancellationToken) =>
        (await _holdings.GetAsync([collection], cancellationToken).ConfigureAwait(false)).PriceSpike is true;

    /// <summary>
    /// Gets the epoch until which a collection's automatic renewal is funded, or null if it is not renewed automatically.
    /// </summary>
    private async Task<Epoch?> FindKeptEndAsync(BlobId collection, CancellationToken cancellationToken)
    {
        HoldingBody root = await _holdings.GetAsync(collection, cancellationToken).ConfigureAwait(false);
        if (root.Kept is null)
            return null;
        return await FindAsync(root, cancellationToken).ConfigureAwait(false) is { IsKept: true } kept ? kept.End : null;
    }

    /// <inheritdoc cref="FindAsync(BlobId, CancellationToken)"/>
    public async Task<Lifespan?> FindAsync(HoldingBody root, CancellationToken cancellationToken)
    {
        if (Lifespan.Of([root]) is not { } ofRoot)
            return null;

        Manifest manifest;
        try
        {
            manifest = await _source.OpenAsync(root.BlobId, cancellationToken).ConfigureAwait(false);
        }
        catch (WalrusException exception)
        {
            // A blocked or damaged version must not break a listing, or prevent its site from moving to another version.
            bool hasPrice = exception.Error == WalrusError.PaymentRequired;
            return ofRoot with { ManifestFailure = hasPrice ? "Reading its manifest has a price." : exception.Message };
        }

        HoldingsBody all = await _holdings.GetAsync(manifest.Blobs, cancellationToken).ConfigureAwait(false);
        return Lifespan.Of(all.Blobs);
    }
}
