using System.Globalization;
using System.Numerics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;

namespace Walrus.Gateway.Http;

/// <summary>Parses path segments. An invalid segment is rejected with a plain-text 400 response (HTTP API 2.2).</summary>
internal static class PathReader
{
    /// <summary>The prefix of paths that identify a file in a quilt.</summary>
    public const string QuiltFiles = "/v1/blobs/by-quilt-id/";

    public static BlobId BlobId(this HttpContext http, string name) => ParseBlobId(Segment(http, name));

    public static ObjectId ObjectId(this HttpContext http, string name) =>
        Core.Identifiers.ObjectId.TryParse(Segment(http, name), out ObjectId id)
            ? id
            : throw RefusalException.Malformed("the path does not contain an object id: 0x and hexadecimal digits");

    public static Address Address(this HttpContext http, string name) =>
        Core.Identifiers.Address.TryParse(Segment(http, name), out Address address)
            ? address
            : throw RefusalException.Malformed("the path does not contain an address: 0x and hexadecimal digits");

    public static Epoch Epoch(this HttpContext http) => new(http.Number<uint>("epoch", "an epoch"));

    public static ulong Height(this HttpContext http) => http.Number<ulong>("height", "a height");

    /// <summary>Parses a segment as a <typeparamref name="T"/>. The error message describes the value as <paramref name="noun"/>.</summary>
    private static T Number<T>(this HttpContext http, string name, string noun) where T : struct, IBinaryInteger<T> =>
        T.TryParse(Segment(http, name), NumberStyles.None, CultureInfo.InvariantCulture, out T value)
            ? value
            : throw RefusalException.Malformed($"the path does not contain {noun}");

    public static QuiltPatchId PatchId(this HttpContext http, string name) =>
        QuiltPatchId.TryParse(Segment(http, name), out QuiltPatchId patch)
            ? patch
            : throw RefusalException.Malformed(
                $"the path does not contain a quilt patch id: {QuiltPatchId.TextLength} characters of URL-safe base64");

    /// <summary>Returns the part of the path after the prefix, without unescaping it.</summary>
    public static string RestOfPath(this HttpContext http, string prefix)
    {
        string path = SentPath(http);
        int start = path.IndexOf(prefix, StringComparison.OrdinalIgnoreCase);
        return start >= 0
            ? path[(start + prefix.Length)..]
            : throw RefusalException.Malformed($"the path must start with {prefix}");
    }

    /// <summary>
    /// Parses a quilt id and a file name from the path. The name is the rest of the path, and its slashes may be escaped as <c>%2F</c>.
    /// </summary>
    public static (BlobId Quilt, string Identifier) QuiltFile(this HttpContext http)
    {
        string path = SentPath(http);
        string[] parts = path[(path.IndexOf(QuiltFiles, StringComparison.Ordinal) + QuiltFiles.Length)..].TrimEnd('/').Split('/', 2);
        return (ParseBlobId(Uri.UnescapeDataString(parts[0])), parts.Length == 1 ? "" : Uri.UnescapeDataString(parts[1]));
    }

    /// <summary>
    /// Returns the path as the client sent it. The server's parsed path drops <c>.</c> and <c>..</c> segments, and does not distinguish
    /// <c>%2F</c> from <c>%252F</c>.
    /// </summary>
    private static string SentPath(HttpContext http)
    {
        string sent = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        // In-memory servers have no request line, and a proxy may send an absolute URL.
        return (sent is ['/', ..] ? sent : http.Request.Path.ToUriComponent()).Split('?')[0];
    }

    private static string? Segment(HttpContext http, string name) => (string?)http.Request.RouteValues[name];

    private static BlobId ParseBlobId(string? text) => Core.Identifiers.BlobId.TryParse(text, out BlobId blob)
        ? blob
        : throw RefusalException.Malformed("the path does not contain a blob id: 43 characters of URL-safe base64");
}
