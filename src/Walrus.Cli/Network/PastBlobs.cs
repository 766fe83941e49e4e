using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Network;

/// <summary>Looks up blobs that the network no longer stores.</summary>
internal static class PastBlobs
{
    /// <summary>Finds when a blob expired or was deleted, or returns null if the gateway does not know.</summary>
    public static async Task<BlobEnd?> TryFindPastEndAsync(this LedgerClient ledger, BlobId blob, CancellationToken cancellationToken)
    {
        try
        {
            return await ledger.FindPastEndAsync(blob, cancellationToken);
        }
        catch (LedgerApiException)
        {
            // The gateway keeps no events, or its events are corrupt. The caller can still report that the blob is missing.
            return null;
        }
    }

    /// <summary>Describes how the blob ended, as a phrase that completes a sentence.</summary>
    public static string Describe(this BlobEnd end) =>
        $"{(end.IsDeleted ? "was deleted" : "expired")} at {HumanText.Time(end.Time)}, epoch {end.Epoch}";
}
