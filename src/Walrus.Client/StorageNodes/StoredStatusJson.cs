using System.Text.Json;

namespace Walrus.Client.StorageNodes;

/// <summary>Serializes <see cref="StoredStatus"/> as JSON, in lower case as the native client expects.</summary>
internal static class StoredStatusJson
{
    /// <summary>Returns the JSON name of a status.</summary>
    public static string WireName(this StoredStatus status) => status switch
    {
        StoredStatus.Stored => "stored",
        StoredStatus.Buffered => "buffered",
        _ => "nonexistent",
    };

    /// <summary>Reads a status.</summary>
    /// <exception cref="FormatException">The value is not a known status.</exception>
    public static StoredStatus Read(JsonElement json) => (json.ValueKind == JsonValueKind.String ? json.GetString() : null) switch
    {
        "stored" => StoredStatus.Stored,
        "buffered" => StoredStatus.Buffered,
        "nonexistent" => StoredStatus.Nonexistent,
        _ => throw new FormatException($"{json.GetRawText()} is not a storage status."),
    };
}
