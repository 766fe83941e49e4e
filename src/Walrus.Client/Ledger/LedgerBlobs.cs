using System.Text.Json;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Ledger;

/// <summary>Reads blob objects from the ledger API.</summary>
internal static class LedgerBlobs
{
    /// <summary>Gets a blob object, unwrapping a shared blob. Returns null if the object has another type.</summary>
    /// <exception cref="LedgerApiException">There is no such object, or the ledger API cannot be reached.</exception>
    public static async Task<LedgerBlob?> GetBlobAsync(this LedgerClient ledger, ObjectId id, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        LedgerObjectAnswer found = await ledger.GetObjectAsync(id, cancellation).ConfigureAwait(false);
        JsonElement blob = found.Fields.TryMember("blob", out JsonElement held) ? held : found.Fields;
        return found.Type is "blob" or "sharedBlob" ? ApiJson.Read<BlobObjectBody>(blob).ToBlob() : null;
    }
}
