using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;

namespace Walrus.Client.Quilts;

/// <summary>Writes the files of a quilt as JSON, in the quilt's order. Gateways and the CLI share this format.</summary>
internal static class QuiltJson
{
    /// <summary>Writes an array of names, patch ids and tags.</summary>
    public static void WriteListing(Utf8JsonWriter json, BlobId quilt, QuiltIndex index)
    {
        ArgumentNullException.ThrowIfNull(json);
        ArgumentNullException.ThrowIfNull(index);
        ApiJson.Write(
            json,
            index.Patches.Select(file => new QuiltPatchBody(file.Identifier, file.IdIn(quilt).ToString(), new(file.Tags.Entries)))
                .ToArray());
    }

    /// <summary>Writes the field <c>storedQuiltBlobs</c>: the position of each stored file.</summary>
    public static void WriteStored(Utf8JsonWriter json, BlobId quilt, IEnumerable<QuiltPatch> files)
    {
        ArgumentNullException.ThrowIfNull(json);
        ArgumentNullException.ThrowIfNull(files);
        json.WritePropertyName("storedQuiltBlobs");
        ApiJson.Write(json, StoredPatchBody.Of(quilt, files));
    }

    /// <summary>Writes the field <c>tags</c>.</summary>
    public static void WriteTags(Utf8JsonWriter json, QuiltTags tags)
    {
        ArgumentNullException.ThrowIfNull(json);
        ArgumentNullException.ThrowIfNull(tags);
        json.WriteStartObject("tags");
        foreach ((string key, string value) in tags.Entries)
            json.WriteString(key, value);
        json.WriteEndObject();
    }
}
