using System.Globalization;
using Microsoft.AspNetCore.Http;

namespace Walrus.Gateway.Resuming;

/// <summary>The headers of resumable uploads: draft-ietf-httpbis-resumable-upload.</summary>
internal static class UploadHeaders
{
    public const string Complete = "Upload-Complete";
    public const string Offset = "Upload-Offset";
    public const string TotalLength = "Upload-Length";
    public const string Limit = "Upload-Limit";

    /// <summary>The content type of a part.</summary>
    public const string PartType = "application/partial-upload";

    // The maximum length of an integer in a structured field (RFC 9651).
    private const int MaxDigits = 15;
    private const string Yes = "?1";
    private const string No = "?0";

    /// <summary>Returns whether this is the last part of the body, or null if the header is missing or malformed.</summary>
    public static bool? IsLast(HttpRequest request) => Item(request, Complete) switch
    {
        Yes => true,
        No => false,
        _ => null,
    };

    /// <summary>Reads a byte count. Returns null if the header is missing or malformed.</summary>
    public static long? Number(HttpRequest request, string name) =>
        Item(request, name) is { Length: <= MaxDigits } text
        && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            ? number
            : null;

    /// <summary>Sets the header that reports an upload's maximum size and the time until it expires.</summary>
    public static void SetLimit(HttpResponse answer, long maxSize, TimeSpan maxAge) =>
        answer.Headers[Limit] = string.Create(CultureInfo.InvariantCulture, $"max-size={maxSize}, max-age={(long)maxAge.TotalSeconds}");

    /// <summary>Sets the header that indicates whether this is the upload's final response.</summary>
    public static void SetComplete(HttpResponse answer, bool isComplete) => answer.Headers[Complete] = isComplete ? Yes : No;

    /// <summary>Sets the header that reports the number of bytes received.</summary>
    public static void SetOffset(HttpResponse answer, long offset) => answer.Headers[Offset] = Text(offset);

    /// <summary>Sets the headers that report an upload's progress.</summary>
    public static void Set(HttpResponse answer, ResumableUpload upload, long offset)
    {
        answer.Headers.CacheControl = "no-store";
        SetComplete(answer, upload.IsComplete);
        SetOffset(answer, offset);
        if (upload.Record.Length is { } length)
            answer.Headers[TotalLength] = Text(length);
    }

    /// <summary>Returns the value of a structured header field, without its parameters.</summary>
    private static string? Item(HttpRequest request, string name) =>
        request.Headers[name] is { Count: 1 } value ? value.ToString().Split(';')[0].Trim() : null;

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
