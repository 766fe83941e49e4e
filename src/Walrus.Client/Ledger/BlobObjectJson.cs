using System.Text.Json;
using Walrus.Client.Json;

namespace Walrus.Client.Ledger;

/// <summary>Writes a blob object in the JSON format that publishers and the CLI use.</summary>
internal static class BlobObjectJson
{
    /// <summary>Writes the object as a JSON value.</summary>
    public static void Write(Utf8JsonWriter json, LedgerBlob blob)
    {
        ArgumentNullException.ThrowIfNull(json);
        ArgumentNullException.ThrowIfNull(blob);
        ApiJson.Write(json, BlobBody.Of(blob));
    }
}
