using System.Text.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Dashboard.Contents;

/// <summary>The gateway's response to an upload.</summary>
/// <param name="Blob">The blob that is stored now; null when it is not.</param>
/// <param name="WasKnown">Whether the network had it already.</param>
/// <param name="Trouble">Why it is not stored, in the gateway's words.</param>
public sealed record UploadAnswer(BlobId? Blob, bool WasKnown, string? Trouble)
{
    /// <summary>The first epoch without it; null when it is not stored.</summary>
    public uint? Ends { get; private init; }

    /// <summary>Reads an answer.</summary>
    /// <param name="status">HTTP status; 0 when none came.</param>
    /// <param name="body">Its body.</param>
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
            // Some refusals are plain text.
        }

        return new UploadAnswer(null, false, string.IsNullOrWhiteSpace(body) ? $"The gateway returned {status}." : body);
    }

    private static UploadAnswer Stored(JsonElement blob, bool wasKnown, JsonElement storage) =>
        new(BlobId.Parse(blob.GetProperty("blobId").GetString()!), wasKnown, null) { Ends = storage.GetProperty("endEpoch").GetUInt32() };
}
