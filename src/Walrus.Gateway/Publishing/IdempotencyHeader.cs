using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Walrus.Grains.Blobs;

namespace Walrus.Gateway.Publishing;

/// <summary>Parses the <c>Idempotency-Key</c> header.</summary>
internal static class IdempotencyHeader
{
    private const string Header = "Idempotency-Key";
    private const int MaxLength = 255;

    /// <summary>Returns the request's key, or null if it has none.</summary>
    /// <exception cref="RefusalException">The header is empty, too long or repeated.</exception>
    public static IdempotencyKey? Parse(HttpRequest request)
    {
        if (request.Headers[Header] is not { Count: > 0 } values)
            return null;
        string text = values.ToString();
        return values.Count == 1 && text.Length is > 0 and <= MaxLength
            ? new IdempotencyKey(Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text))))
            : throw RefusalException.Malformed($"{Header} must be given once, with 1 to {MaxLength} characters");
    }
}
