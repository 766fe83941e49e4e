using System.Text.Json;
using Walrus.Client.Json;

namespace Walrus.Client.Ledger;

/// <summary>A blob object as publishers and the command show it.</summary>
public static class BlobObjectJson
{
    /// <summary>Writes the object as a value.</summary>
    public static void Write(Utf8JsonWriter json, LedgerBlob blob)
    {
        ArgumentNullException.ThrowIfNull(json);
        ArgumentNullException.ThrowIfNull(blob);
        ApiJson.Write(json, BlobBody.Of(blob));
    }
}
