using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Network;

/// <summary>Blobs that the network stored once.</summary>
internal static class PastBlobs
{
    /// <summary>How a blob ended, or null if the gateway cannot tell.</summary>
    public static async Task<BlobEnd?> TryFindPastEndAsync(this LedgerClient ledger, BlobId blob, CancellationToken cancellationToken)
    {
        try
        {
            return await ledger.FindPastEndAsync(blob, cancellationToken);
        }
        catch (LedgerApiException)
        {
            // It keeps no events, or they are damaged: that the blob is not there is true all the same.
            return null;
        }
    }

    /// <summary>The blob's fate, as the end of a sentence.</summary>
    public static string Describe(this BlobEnd end) =>
        $"{(end.IsDeleted ? "was deleted" : "expired")} at {HumanText.Time(end.Time)}, epoch {end.Epoch}";
}
