using System.Globalization;
using System.Net.Http.Headers;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.Reading;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Aggregating;

/// <summary>
/// Parses the <c>Range</c> header as defined by RFC 9110: <c>a-b</c>, <c>a-</c> and the suffix form <c>-n</c>. If the header is invalid or
/// has multiple ranges, the whole content is sent. Only ranges that start after the last byte are rejected.
/// </summary>
internal static partial class RangeHeader
{
    /// <summary>Reads the header of a request for a blob of <paramref name="size"/> bytes.</summary>
    /// <param name="tag">The ETag that <c>If-Range</c> must match, if that header is present.</param>
    /// <param name="size">The size of the blob in bytes.</param>
    /// <param name="part">The requested range, which is never empty, or null for the whole blob.</param>
    /// <returns>False if the range cannot be satisfied.</returns>
    public static bool TryRead(HttpRequest request, string tag, long size, out ByteRange? part)
    {
        part = null;
        return request.Headers.Range.Count == 0 || !Preconditions.WantsRange(request, tag)
            || TryParse(request.Headers.Range.ToString(), size, out part);
    }

    /// <summary>Like <see cref="TryRead"/>, but parses only the header value.</summary>
    public static bool TryParse(string header, long size, out ByteRange? part)
    {
        part = null;
        // Some clients send a range with every request, so ignore the range for an empty blob.
        if (size == 0 || !RangeHeaderValue.TryParse(HugeNumber().Replace(header, $"{long.MaxValue}"), out RangeHeaderValue? parsed)
            || !parsed.Unit.Equals("bytes", StringComparison.OrdinalIgnoreCase))
            return true;
        ByteRange[] there = [.. parsed.Ranges.Select(range => Fit(range, size)).Where(static range => range.Length > 0)];
        part = there is [ByteRange only] ? only : null;
        return there.Length > 0;
    }

    /// <summary>Formats the <c>Content-Range</c> value for a range of a blob of <paramref name="size"/> bytes.</summary>
    public static string ContentRange(ByteRange range, long size) =>
        string.Create(CultureInfo.InvariantCulture, $"bytes {range.Offset}-{range.End - 1}/{size}");

    /// <summary>Sets status 206 and <c>Content-Range</c> if a range was requested.</summary>
    public static void Announce(HttpResponse answer, ByteRange? part, long size)
    {
        if (part is not { } range)
            return;
        answer.StatusCode = StatusCodes.Status206PartialContent;
        answer.Headers.ContentRange = ContentRange(range, size);
    }

    /// <summary>Sends the error response for a range that cannot be satisfied.</summary>
    public static Task RefuseAsync(HttpContext http, long size)
    {
        http.Response.Headers.ContentRange = string.Create(CultureInfo.InvariantCulture, $"bytes */{size}");
        return http.ErrorAsync(
            ErrorStatus.RangeNotSatisfiable, "INVALID_BYTE_RANGE",
            $"'{http.Request.Headers.Range}' starts beyond the end of the {size} bytes");
    }

    private static ByteRange Fit(RangeItemHeaderValue range, long size)
    {
        long start = range.From ?? Math.Max(size - range.To!.Value, 0);
        long last = range.From is null ? size - 1 : Math.Min(range.To ?? size, size - 1);
        return new ByteRange(start, last - start + 1);
    }

    /// <summary>Some clients write 2⁶⁴ − 1 for the end of the content, which the parser would reject.</summary>
    [GeneratedRegex("[1-9][0-9]{18,}")]
    private static partial Regex HugeNumber();
}
