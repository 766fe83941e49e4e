using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Walrus.Gateway.Http;

/// <summary>
/// Reads JSON bodies: bad syntax is 400, a wrong type or an unknown member 422, another media type
/// 415, and too many bytes 413 (HTTP API 2.2).
/// </summary>
internal static class JsonBody
{
    private const int MaxBytes = 1 << 20;

    /// <exception cref="RefusalException">There is no JSON.</exception>
    public static async Task<JsonDocument> ReadAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        if (!request.HasJsonContentType())
            throw new RefusalException(
                StatusCodes.Status415UnsupportedMediaType, "the body must be JSON, with Content-Type: application/json");
        // The limit below has an answer that explains it.
        ServerBodyLimit.Lift(request.HttpContext);
        using MemoryStream body = new();
        byte[] piece = new byte[16 << 10];
        for (int count; (count = await request.Body.ReadAsync(piece, cancellationToken)) > 0;)
        {
            if (body.Length + count > MaxBytes)
                throw new RefusalException(StatusCodes.Status413PayloadTooLarge, $"the body exceeds the limit of {MaxBytes} bytes");
            body.Write(piece, 0, count);
        }

        try
        {
            return JsonDocument.Parse(body.ToArray());
        }
        catch (JsonException malformed)
        {
            throw new RefusalException(StatusCodes.Status400BadRequest, $"the body is not JSON: {malformed.Message}");
        }
    }

    /// <exception cref="RefusalException">The body is not an object, or has other members.</exception>
    public static void RequireMembers(JsonElement body, params ReadOnlySpan<string> known)
    {
        if (body.ValueKind != JsonValueKind.Object)
            throw Wrong("the body must be a JSON object");
        foreach (JsonProperty member in body.EnumerateObject())
        {
            if (!known.Contains(member.Name))
                throw Wrong($"unknown member '{member.Name}'");
        }
    }

    /// <summary>A member that is true or false; false when it is not there.</summary>
    /// <exception cref="RefusalException">It is something else.</exception>
    public static bool Flag(JsonElement body, string name) =>
        !body.TryGetProperty(name, out JsonElement value) || value.ValueKind == JsonValueKind.Null
            ? false
            : value.ValueKind is JsonValueKind.True or JsonValueKind.False ? value.GetBoolean()
            : throw Wrong($"'{name}' must be true or false");

    /// <summary>A member that is a list of strings.</summary>
    /// <exception cref="RefusalException">It is missing, or something else.</exception>
    public static IReadOnlyList<string> Texts(JsonElement body, string name)
    {
        if (!body.TryGetProperty(name, out JsonElement list) || list.ValueKind != JsonValueKind.Array
            || list.EnumerateArray().Any(static item => item.ValueKind != JsonValueKind.String))
            throw Wrong($"'{name}' must be a list of strings");
        return [.. list.EnumerateArray().Select(item => item.Text() ?? throw Wrong($"'{name}' has a string that is not valid Unicode"))];
    }

    /// <summary>The text of a string, or null: JSON may spell halves of characters.</summary>
    public static string? Text(this JsonElement item)
    {
        try
        {
            return item.GetString();
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    private static RefusalException Wrong(string message) => new(StatusCodes.Status422UnprocessableEntity, message);
}
