using Walrus.Client.Collections;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>How long a collection lasts: as long as its shortest blob (collections 4).</summary>
/// <param name="PaidEnd">Its end without further renewals.</param>
/// <param name="End">Its end after the renewals that its funds pay for at today's price.</param>
/// <param name="IsKept">Whether every blob is kept.</param>
internal sealed record Lifespan(Epoch PaidEnd, Epoch End, bool IsKept)
{
    /// <summary>Why the manifest was not read, so that this covers only the root; null if it covers every blob.</summary>
    public string? ManifestFailure { get; init; }

    /// <summary>Null if a blob is gone.</summary>
    public static Lifespan? Of(HoldingBody[] blobs)
    {
        if (Array.Exists(blobs, static blob => blob.EndEpoch is null))
            return null;
        Epoch paidEnd = new(blobs.Min(static blob => blob.EndEpoch!.Value));
        return new Lifespan(paidEnd, blobs.Min(EndOf), Array.TrueForAll(blobs, static blob => blob.Kept is not null));
    }

    public static Epoch EndOf(HoldingBody blob) => new(Math.Max(blob.EndEpoch ?? 0, blob.Kept?.FundedUntilEpoch ?? 0));
}

/// <summary>Asks the gateway for the <see cref="Lifespan"/> of collections. It never pays for a read.</summary>
internal sealed class Lifespans(ClientParts parts)
{
    private readonly Holdings _holdings = new(parts);
    private readonly ChunkSource _source = new(parts) { MayBuyRoots = false };

    /// <summary>Null if the collection, or a part of it, is gone.</summary>
    public async Task<Lifespan?> FindAsync(BlobId collection, CancellationToken cancellationToken)
    {
        HoldingBody root = await _holdings.GetAsync(collection, cancellationToken).ConfigureAwait(false);
        return await FindAsync(root, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The epoch until which a site is kept. After an update that was not funded, its previous version has the date.</summary>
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

    /// <summary>The epoch until which a collection is kept; null if it is not kept.</summary>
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
        catch (WalrusException unreadable)
        {
            // A blocked or damaged version must not break a list, or stop its site from moving to another.
            bool hasPrice = unreadable.Error == WalrusError.PaymentRequired;
            return ofRoot with { ManifestFailure = hasPrice ? "Reading its manifest has a price." : unreadable.Message };
        }

        HoldingsBody all = await _holdings.GetAsync(manifest.Blobs, cancellationToken).ConfigureAwait(false);
        return Lifespan.Of(all.Blobs);
    }
}
