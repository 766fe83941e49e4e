using System.Text;
using System.Text.Json;
using Walrus.Client.Http;
using Walrus.Core.Encoding;
using Walrus.Core.Quilts;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Publishing;

/// <summary>The part <c>_metadata</c> of a form: <c>[{"identifier":"a.txt","tags":{"k":"v"}}]</c>. Entries without a file are ignored (HTTP API 5.2).</summary>
internal sealed class QuiltFormTags
{
    private const int MaxBytes = 16 << 20;

    private readonly Dictionary<string, QuiltTags> _tags = new(StringComparer.Ordinal);

    private QuiltFormTags() { }

    /// <summary>No tags for any file.</summary>
    public static QuiltFormTags None { get; } = new();

    /// <exception cref="RefusalException">The part is not what is expected.</exception>
    /// <exception cref="QuiltRefusedException">Tags are too long, or name a key twice.</exception>
    public static QuiltFormTags Read(IBlobSource part)
    {
        if (part.Length > MaxBytes)
            throw Refusals.Invalid($"_metadata has {part.Length} bytes, more than {MaxBytes}");
        byte[] bytes = new byte[part.Length];
        part.Read(0, bytes);
        QuiltFormTags tags = new();
        using JsonDocument json = Parse(bytes);
        if (json.RootElement.ValueKind != JsonValueKind.Array)
            throw Malformed();
        foreach (JsonElement entry in json.RootElement.EnumerateArray())
            tags.Add(entry);
        return tags;
    }

    /// <summary>The tags of a file.</summary>
    public QuiltTags Of(string identifier) => _tags.GetValueOrDefault(identifier, QuiltTags.Empty);

    private void Add(JsonElement entry)
    {
        if (entry.ValueKind != JsonValueKind.Object || !entry.TryGetProperty("identifier", out JsonElement name) || name.ValueKind != JsonValueKind.String || name.Text() is not { } identifier)
            throw Malformed();
        QuiltTags tags = QuiltTags.Empty;
        if (entry.TryGetProperty("tags", out JsonElement given) && given.ValueKind != JsonValueKind.Null)
            tags = new QuiltTags(given.ValueKind == JsonValueKind.Object ? given.EnumerateObject().Select(ReadTag) : throw Malformed());
        if (!_tags.TryAdd(identifier, tags))
            throw Refusals.Invalid($"_metadata names '{identifier}' twice");
    }

    private static KeyValuePair<string, string> ReadTag(JsonProperty tag)
    {
        // What is no text is kept as its JSON.
        string? value = tag.Value.ValueKind == JsonValueKind.String
            ? tag.Value.Text()
            : Encoding.UTF8.GetString(WalrusJson.ToUtf8(tag.Value.WriteTo));
        return new(tag.Name, value ?? throw Malformed());
    }

    private static JsonDocument Parse(byte[] bytes)
    {
        try
        {
            return JsonDocument.Parse(bytes);
        }
        catch (JsonException malformed)
        {
            throw Refusals.Invalid($"_metadata is not JSON: {malformed.Message}");
        }
    }

    private static RefusalException Malformed() => Refusals.Invalid("_metadata must be a list such as [{\"identifier\":\"a.txt\",\"tags\":{\"key\":\"value\"}}]");
}
