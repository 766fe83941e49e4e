using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>How long a collection lasts: as long as its shortest blob (collections 4).</summary>
/// <param name="PaidEnd">Its end without further renewals.</param>
/// <param name="End">Its end after the renewals that its funds pay for at today's price.</param>
/// <param name="IsKept">Whether every blob is kept.</param>
internal sealed record Lifespan(Epoch PaidEnd, Epoch End, bool IsKept)
{
    /// <summary>Why the manifest could not be read, so that this covers only the root; null if it covers every blob.</summary>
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

/// <summary>Asks the gateway for the <see cref="Lifespan"/> of collections.</summary>
internal sealed class Lifespans(ClientParts parts)
{
    private readonly Holdings _holdings = new(parts);

    /// <summary>Null if the collection, or a part of it, is gone.</summary>
    public async Task<Lifespan?> FindAsync(BlobId collection, CancellationToken cancellationToken)
    {
        HoldingBody root = await _holdings.GetAsync(collection, cancellationToken).ConfigureAwait(false);
        return await FindAsync(root, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The epoch until which a collection is kept; null if it is not kept.</summary>
    public async Task<Epoch?> FindKeptEndAsync(BlobId collection, CancellationToken cancellationToken)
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

        WalrusCollection collection;
        try
        {
            collection = await parts.Client.Collections.OpenAsync(root.BlobId, cancellationToken).ConfigureAwait(false);
        }
        catch (WalrusException unreadable)
        {
            // A blocked or damaged version must not break a list, or stop its site from moving to another.
            return ofRoot with { ManifestFailure = unreadable.Message };
        }

        HoldingsBody all = await _holdings.GetAsync(collection.Blobs, cancellationToken).ConfigureAwait(false);
        return Lifespan.Of(all.Blobs);
    }
}
