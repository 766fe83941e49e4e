using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>A gateway's maximum blob sizes for uploads and for downloads, and the encodings that it supports for collections.</summary>
internal sealed record GatewayLimits(long Accepted, long Served, bool HasCompactPacks, bool HasBalancedPacks)
{
    // With smaller packs, most of the cost would be overhead.
    private const long MinPackBytes = 1 << 20;

    public long PackBytes => Math.Max(Accepted, MinPackBytes);

    public static async Task<GatewayLimits> GetAsync(ClientDependencies parts, CancellationToken cancellationToken)
    {
        HoldingsBody stated = await new Holdings(parts).GetAsync([default(BlobId)], cancellationToken).ConfigureAwait(false);
        bool uploadsToNodes = parts is { Verified: not null, Account: not null };
        long accepted = uploadsToNodes ? long.MaxValue : BytesOf(stated.MaxBodySize);
        return new GatewayLimits(accepted, BytesOf(stated.MaxBlobSize), stated.CompactPacks is true, stated.BalancedPacks is true);

        static long BytesOf(Amount? limit) => long.CreateSaturating(limit?.Value ?? ulong.MaxValue);
    }

    public void RequireSupported(EncodingType encoding)
    {
        if (encoding switch { EncodingType.Compact => HasCompactPacks, EncodingType.Balanced => HasBalancedPacks, _ => true })
            return;
        string cause = $"{encoding} collections need a network that has adopted {encoding.ToName()} blobs.";
        throw new WalrusException(WalrusError.Refused, $"{cause} Nothing was stored. Choose the full encoding.");
    }

    public void RequireAccepted(long[] sizes) => Require(sizes.Max(), Accepted, "--max-body-size");

    /// <summary>
    /// Throws if a blob is too large for the gateway to serve. Packs are not made smaller to fit, because the collection's id would then
    /// depend on the gateway.
    /// </summary>
    public void RequireServed(long[] sizes) => Require(sizes.Max(), Served, "--max-blob-size");

    private static void Require(long size, long limit, string option)
    {
        if (size <= limit)
            return;
        string problem = $"The collection needs a blob of {size} bytes, but the gateway's {option} is {limit}.";
        throw new WalrusException(WalrusError.Refused, $"{problem} Nothing was stored. Use another gateway, or ask its operator.");
    }
}
