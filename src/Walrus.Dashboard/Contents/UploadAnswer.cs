using System.Text.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Dashboard.Contents;

/// <summary>The gateway's response to an upload.</summary>
/// <param name="Blob">The id of the stored blob, or null if the upload failed.</param>
/// <param name="WasKnown">Whether the network already had the blob.</param>
/// <param name="Trouble">The gateway's error message if the upload failed.</param>
internal sealed record UploadAnswer(BlobId? Blob, bool WasKnown, string? Trouble)
{
    /// <summary>The epoch at which the blob expires, or null if the upload failed.</summary>
    public uint? Ends { get; private init; }

    /// <summary>Parses a response.</summary>
    /// <param name="status">The HTTP status code, or 0 if there was no response.</param>
    public static UploadAnswer Read(int status, string body)
    {
        if (status == 0)
            return new UploadAnswer(null, false, "The gateway cannot be reached from this browser.");
        try
        {
            using JsonDocument json = JsonDocument.Parse(body);
            JsonElement root = json.RootElement;
            if (root.TryGetProperty("newlyCreated", out JsonElement created))
                return Stored(created.GetProperty("blobObject"), wasKnown: false, created.GetProperty("blobObject").GetProperty("storage"));
            if (root.TryGetProperty("alreadyCertified", out JsonElement known))
                return Stored(known, wasKnown: true, known);
            if (root.TryGetProperty("error", out JsonElement error) && error.TryGetProperty("message", out JsonElement message))
                return new UploadAnswer(null, false, message.GetString());
        }
        catch (JsonException)
        {
            // Some errors are plain text.
        }

        return new UploadAnswer(null, false, string.IsNullOrWhiteSpace(body) ? $"The gateway returned {status}." : body);
    }

    private static UploadAnswer Stored(JsonElement blob, bool wasKnown, JsonElement storage) =>
        new(BlobId.Parse(blob.GetProperty("blobId").GetString()!), wasKnown, null) { Ends = storage.GetProperty("endEpoch").GetUInt32() };
}
