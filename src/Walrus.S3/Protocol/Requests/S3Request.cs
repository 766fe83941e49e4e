using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Protocol.Requests;

/// <summary>
/// A request with its bucket, key and query. They come from the raw target: the web server's path drops <c>a/../b</c> and keeps
/// <c>%2F</c>.
/// </summary>
internal sealed class S3Request
{
    /// <summary>The most entries of one page, in any listing.</summary>
    public const int MaxPageSize = 1000;

    public const string CopySourceHeader = "x-amz-copy-source";

    private const int MaxKeyBytes = 1024;

    public S3Request(HttpContext http, IReadOnlyList<string> domains)
    {
        Http = http;
        string[] target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Split('?', 2);

        // A client that takes the server for a proxy sends the whole URL.
        Path = Decode(target[0].StartsWith('/') ? target[0] : "/" + target[0].Split('/', 4).ElementAtOrDefault(3));
        Query = ParseQuery(target.ElementAtOrDefault(1));
        string host = http.Request.Headers.Host.ToString().Split(':')[0];
        (BucketName, Key) = FindBucket(host, domains) is { } bucket ? (bucket, Path[1..]) : Split(Path[1..]);
        if (Key.Length > 0 && BucketName.Length == 0)
            throw new S3Exception(400, "InvalidBucketName", "The path starts with two slashes, so the bucket's name is empty.");
        RequireKeyLength(Key);
        RequireCurrentVersion(Parameter("versionId"));
    }

    public HttpContext Http { get; }

    public HttpResponse Response => Http.Response;

    public CancellationToken Aborted => Http.RequestAborted;

    public string Path { get; }

    public Dictionary<string, string> Query { get; }

    public string BucketName { get; }

    public string Key { get; }

    // S3Api fills in the following as the request passes its checks.
    public Caller Caller { get; set; } = Caller.Anonymous;

    public Lookup Found { get; set; } = Lookup.Nothing;

    public Bucket Bucket => Found.Bucket ?? throw S3Exception.NoSuchBucket(BucketName);

    public RequestBody Body { get; set; } = null!;

    public byte[] Document { get; set; } = [];

    public string? Header(string name) => Http.Request.Headers.TryGetValue(name, out StringValues values) ? values.ToString() : null;

    public string? Parameter(string name) => Query.GetValueOrDefault(name);

    public long? Number(string parameter, long min = 0, long max = int.MaxValue) => ParseNumber(parameter, Parameter(parameter), min, max);

    public long? HeaderNumber(string header) => ParseNumber(header, Header(header), 0, long.MaxValue);

    public int PageSize(string parameter) => (int)Math.Min(Number(parameter) ?? MaxPageSize, MaxPageSize);

    /// <summary>The algorithm whose <c>x-amz-checksum-…</c> header the request has.</summary>
    public ChecksumAlgorithm? FindChecksumHeader() => ChecksumAlgorithm.All.Where(known => Header(known.Header) is not null).ToArray() switch
    {
        [] => null,
        [ChecksumAlgorithm one] => one,
        _ => throw S3Exception.InvalidRequest("The request has several x-amz-checksum headers. Send only one."),
    };

    public static bool IsAmazonHeader(string name) => name.StartsWith("x-amz-", StringComparison.OrdinalIgnoreCase);

    public static long? ParseNumber(string name, string? text, long min, long max) => string.IsNullOrEmpty(text) ? null
        : long.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out long value) && value >= min && value <= max ? value
        : throw S3Exception.InvalidValue(name, text, $"a number from {min} to {max}");

    public static (string Bucket, string Key) Split(string path) =>
        path.Split('/', 2) is [string bucket, string key] ? (bucket, key) : (path, "");

    /// <summary>Decodes percent escapes once. A plus stays a plus.</summary>
    public static string Decode(string text)
    {
        byte[] escaped = Encoding.UTF8.GetBytes(text.Replace("+", "%2B", StringComparison.Ordinal));
        byte[] bytes = WebUtility.UrlDecodeToBytes(escaped, 0, escaped.Length);
        return Utf8.IsValid(bytes) && !bytes.Contains((byte)0)
            ? Encoding.UTF8.GetString(bytes)
            : throw new S3Exception(400, "InvalidURI", $"'{text}' is not percent-encoded UTF-8, or contains a zero byte.");
    }

    public static Dictionary<string, string> ParseQuery(string? text)
    {
        Dictionary<string, string> query = [];
        foreach (string pair in text?.Replace('+', ' ').Split('&', StringSplitOptions.RemoveEmptyEntries) ?? [])
        {
            string[] sides = pair.Split('=', 2);
            if (!query.TryAdd(Decode(sides[0]), sides.Length > 1 ? Decode(sides[1]) : ""))
                throw S3Exception.InvalidArgument($"The query has the parameter '{sides[0]}' twice.");
        }

        return query;
    }

    public static void RequireKeyLength(string key)
    {
        if (Encoding.UTF8.GetByteCount(key) is > MaxKeyBytes and var bytes)
            throw new S3Exception(400, "KeyTooLongError", $"The key has {bytes} bytes in UTF-8; the limit is {MaxKeyBytes}.");
    }

    /// <summary>Without versioning, S3 calls an object's only version "null".</summary>
    public static void RequireCurrentVersion(string? version)
    {
        if (version is not (null or "" or "null"))
            throw S3Exception.NotImplemented("versions of objects");
    }

    private static string? FindBucket(string host, IReadOnlyList<string> domains)
    {
        string? match = domains.Where(domain => $".{host}".EndsWith($".{domain}", StringComparison.OrdinalIgnoreCase))
            .MaxBy(static domain => domain.Length);
        return match is not null && host.Length > match.Length ? host[..^(match.Length + 1)].ToLowerInvariant() : null;
    }
}
