using System.Net;
using System.Text.Json;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Storing;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Objects;

/// <summary>Helpers that look up and display blob objects.</summary>
internal static class BlobObjects
{
    /// <summary>Prints a table.</summary>
    public static void WriteText(TextWriter output, IEnumerable<LedgerBlob> blobs, NetworkDetails network)
    {
        TextTable table = new("BLOB ID", "SIZE", "STORED UNTIL", "KIND", "OBJECT ID", "NAME");
        foreach (LedgerBlob blob in blobs)
        {
            string name = FileHeaders.Of(blob.Attributes).Name ?? "";
            table.Add(blob.BlobId.ToString(), HumanText.Size(blob.Size), EndOf(blob, network), KindOf(blob), blob.Id.ToString(), name);
        }

        table.WriteTo(output);
    }

    /// <summary>Writes an array of blob objects in the format that publishers return (HTTP API 5.1).</summary>
    public static void WriteJson(Utf8JsonWriter json, IEnumerable<LedgerBlob> blobs)
    {
        json.WriteStartArray();
        foreach (LedgerBlob blob in blobs)
            BlobObjectJson.Write(json, blob);
        json.WriteEndArray();
    }

    /// <summary>Shows blob objects, and asks for confirmation of an irreversible step.</summary>
    /// <exception cref="CommandFailedException">There is no terminal for the prompt.</exception>
    public static bool ConfirmLoss(this CommandConsole console, string verb, IReadOnlyCollection<LedgerBlob> blobs, NetworkDetails network)
    {
        if (console.ReadAnswer is not null)
            WriteText(console.Error, blobs, network);
        return console.Ask(blobs.Count == 1 ? $"{verb} this blob object?" : $"{verb} these {blobs.Count} blob objects?");
    }

    /// <summary>Gets a blob object, or null if it does not exist.</summary>
    public static async Task<LedgerBlob?> FindBlobAsync(this LedgerClient ledger, ObjectId id, CancellationToken cancellationToken)
    {
        try
        {
            return await ledger.GetBlobAsync(id, cancellationToken);
        }
        catch (LedgerApiException ex) when (ex.Code == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>Gets a blob object that the user specified.</summary>
    /// <exception cref="CommandFailedException">The object does not exist.</exception>
    public static async Task<LedgerBlob> RequireBlobAsync(this LedgerClient ledger, ObjectId id, CancellationToken cancellationToken) =>
        await ledger.FindBlobAsync(id, cancellationToken)
        ?? throw new CommandFailedException($"There is no blob object {id}.", "`walrus list-blobs` shows the blob objects of the account.");

    /// <summary>Resolves a blob id or a blob object id to a blob id.</summary>
    /// <exception cref="CommandFailedException">There is no such object.</exception>
    public static async Task<BlobId> ResolveBlobAsync(this LedgerClient ledger, string id, CancellationToken cancellationToken) =>
        BlobId.TryParse(id, out BlobId blob) ? blob : (await ledger.RequireBlobAsync(ObjectId.Parse(id), cancellationToken)).BlobId;

    public static bool IsOver(this LedgerBlob blob, NetworkDetails network) => blob.Storage.End <= network.Info.Epoch;

    private static string EndOf(LedgerBlob blob, NetworkDetails network) =>
        blob.IsOver(network) ? $"epoch {blob.Storage.End}, expired" : HumanText.Start(network, blob.Storage.End);

    private static string KindOf(LedgerBlob blob) =>
        (blob.Deletable ? "deletable" : "permanent") + (blob.CertifiedEpoch is null ? ", not confirmed" : "");
}
