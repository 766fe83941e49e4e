using System.Globalization;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.Reading;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Aggregating;

/// <summary>
/// The <c>Range</c> header as RFC 9110 has it: <c>a-b</c>, the open <c>a-</c> and the suffix <c>-n</c>. One that makes no sense is ignored,
/// as are several: everything is sent then. Only ranges that begin behind the last byte are refused.
/// </summary>
internal static class RangeHeader
{
    private const string Unit = "bytes=";

    /// <summary>Reads the header of a request for a blob of <paramref name="size"/> bytes.</summary>
    /// <param name="request">The request.</param>
    /// <param name="tag">What <c>If-Range</c> has to name, if it is there.</param>
    /// <param name="size">Bytes of the blob.</param>
    /// <param name="part">The part that is wanted, never empty; null: the whole blob.</param>
    /// <returns>False when nothing can be sent.</returns>
    public static bool TryRead(HttpRequest request, string tag, long size, out ByteRange? part)
    {
        part = null;
        return request.Headers.Range.Count == 0 || !Preconditions.WantsRange(request, tag)
            || TryParse(request.Headers.Range.ToString(), size, out part);
    }

    /// <summary>As <see cref="TryRead"/>, of the header alone.</summary>
    public static bool TryParse(string header, long size, out ByteRange? part)
    {
        part = null;
        // Some programs send a range with every request: of an empty blob, all of it is what they want.
        if (size == 0 || !header.StartsWith(Unit, StringComparison.OrdinalIgnoreCase))
            return true;
        List<ByteRange> parts = [];
        foreach (string range in header[Unit.Length..].Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            string[] ends = range.Split('-');
            if (ends.Length != 2 || !TryParseEnd(ends[0], out long? first) || !TryParseEnd(ends[1], out long? last)
                || (first ?? last) is null || last < first)
                return true;
            long start = first ?? Math.Max(size - last!.Value, 0);
            long end = first is null || last is null || last >= size ? size : last.Value + 1;
            parts.Add(new ByteRange(start, end - start));
        }

        ByteRange[] there = [.. parts.Where(static range => range.Length > 0)];
        part = there is [ByteRange only] ? only : null;
        return there.Length > 0 || parts.Count == 0;
    }

    /// <summary>Value of <c>Content-Range</c> for a part of a blob of <paramref name="size"/> bytes.</summary>
    public static string ContentRange(ByteRange range, long size) =>
        string.Create(CultureInfo.InvariantCulture, $"bytes {range.Offset}-{range.End - 1}/{size}");

    /// <summary>Makes an answer one with a part of so many bytes, if there is a part.</summary>
    public static void Announce(HttpResponse answer, ByteRange? part, long size)
    {
        if (part is not { } range)
            return;
        answer.StatusCode = StatusCodes.Status206PartialContent;
        answer.Headers.ContentRange = ContentRange(range, size);
    }

    /// <summary>Answers a request for a part that is not there.</summary>
    public static Task RefuseAsync(HttpContext http, long size)
    {
        http.Response.Headers.ContentRange = string.Create(CultureInfo.InvariantCulture, $"bytes */{size}");
        return http.ErrorAsync(
            ErrorStatus.RangeNotSatisfiable, "INVALID_BYTE_RANGE",
            $"'{http.Request.Headers.Range}' starts beyond the end of the {size} bytes");
    }

    /// <summary>A number of any length: those that no blob reaches are as good as the largest.</summary>
    private static bool TryParseEnd(string text, out long? end)
    {
        end = null;
        if (text.Length == 0)
            return true;
        if (text.AsSpan().ContainsAnyExceptInRange('0', '9'))
            return false;
        end = long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long value) ? value : long.MaxValue;
        return true;
    }
}
