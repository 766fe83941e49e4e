using System.Text.Json;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Committees;

namespace Walrus.Client.Ledger;

/// <summary>A storage node that is registered on the ledger, whether or not it is in a committee.</summary>
/// <param name="Id">The node's id.</param>
/// <param name="Profile">The node's name and address.</param>
/// <param name="Votes">The node's current votes.</param>
internal sealed record LedgerNode(ObjectId Id, NodeProfile Profile, NodeVotes Votes);

/// <summary>Reads storage nodes from the ledger API.</summary>
internal static class LedgerNodes
{
    private const string NodeType = "storageNode";

    /// <summary>Gets a storage node, or null if the object has another type.</summary>
    /// <exception cref="LedgerApiException">There is no such object, or the ledger API cannot be reached.</exception>
    public static async Task<LedgerNode?> GetNodeAsync(this LedgerClient ledger, ObjectId id, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        LedgerObjectAnswer found = await ledger.GetObjectAsync(id, cancellation).ConfigureAwait(false);
        if (found.Type != NodeType)
            return null;
        try
        {
            return new LedgerNode(found.Id, ReadProfile(found.Fields.Member("profile")), ReadVotes(found.Fields.Member("votes")));
        }
        catch (Exception ex) when (ex is FormatException or InvalidOperationException)
        {
            throw new LedgerApiException($"The ledger API's response is malformed: {ex.Message}", ex);
        }
    }

    private static NodeProfile ReadProfile(JsonElement json)
    {
        JsonElement metadata = json.Member("metadata");
        BlobAttributes extra = BlobAttributes.From(
            metadata.Member("extra").EnumerateObject().Select(static item => KeyValuePair.Create(item.Name, item.Value.GetString() ?? "")));
        return new NodeProfile(
            json.Text("name"), json.Text("url"), json.Base64("networkKey"),
            new NodeMetadata(metadata.Text("imageUrl"), metadata.Text("projectUrl"), metadata.Text("description"), extra));
    }

    private static NodeVotes ReadVotes(JsonElement json) =>
        new(Amount(json, "storagePrice"), Amount(json, "writePrice"), Amount(json, "readPrice"), Amount(json, "nodeCapacity"));

    private static ulong Amount(JsonElement json, string name) => Json.Amount.Parse(json.Text(name));
}
