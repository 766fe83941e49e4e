using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Walrus.Client.Http;

/// <summary>Reads untrusted JSON without assuming its shape.</summary>
internal static class JsonElementAccess
{
    /// <summary>Gets a property. Returns false if it is missing or the element is not an object.</summary>
    public static bool TryMember(this JsonElement element, string name, out JsonElement member)
    {
        member = default;
        return element.ValueKind == JsonValueKind.Object && element.TryGetProperty(name, out member);
    }

    /// <summary>Gets a string property. Returns false if it is missing or is not a string.</summary>
    public static bool TryText(this JsonElement element, string name, [NotNullWhen(true)] out string? text)
    {
        text = element.TryMember(name, out JsonElement member) && member.ValueKind == JsonValueKind.String ? member.GetString() : null;
        return text is not null;
    }

    /// <summary>Gets a required property.</summary>
    /// <exception cref="FormatException">The property is missing.</exception>
    public static JsonElement Member(this JsonElement element, string name) =>
        element.TryMember(name, out JsonElement member) ? member : throw new FormatException($"'{name}' is missing.");

    /// <summary>Gets a required string property.</summary>
    /// <exception cref="FormatException">The property is missing or is not a string.</exception>
    public static string Text(this JsonElement element, string name) =>
        element.TryText(name, out string? text) ? text : throw new FormatException($"'{name}' is not a string.");

    /// <summary>Gets a required unsigned 64-bit integer property.</summary>
    /// <exception cref="FormatException">The property is missing, is not an integer, or is out of range.</exception>
    public static ulong Number(this JsonElement element, string name) =>
        element.Member(name) is { ValueKind: JsonValueKind.Number } member && member.TryGetUInt64(out ulong number)
            ? number
            : throw new FormatException($"'{name}' is not a whole number.");

    /// <summary>Gets a required unsigned 32-bit integer property.</summary>
    /// <exception cref="FormatException">The property is missing, is not an integer, or is out of range.</exception>
    public static uint Number32(this JsonElement element, string name) =>
        element.Number(name) is var number and <= uint.MaxValue ? (uint)number : throw new FormatException($"'{name}' exceeds 32 bits.");

    /// <summary>Decodes a required property from padded Base64.</summary>
    /// <exception cref="FormatException">The property is missing or is not Base64.</exception>
    public static byte[] Base64(this JsonElement element, string name) => Convert.FromBase64String(element.Text(name));
}
