using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Walrus.Runtime.Replication;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Protocol.Requests;

/// <summary>
/// A request with its bucket, key and query. These are parsed from the raw target, because the web server's path normalizes <c>a/../b</c>
/// and does not decode <c>%2F</c>.
/// </summary>
internal sealed class S3Request
{
    /// <summary>The maximum number of entries in one page of any listing.</summary>
    public const int MaxPageSize = 1000;

    public const string CopySourceHeader = "x-amz-copy-source", VersionHeader = "x-amz-version-id", MarkerHeader = "x-amz-delete-marker";

    public const string MetadataDirective = "x-amz-metadata-directive", TaggingDirective = "x-amz-tagging-directive";

    /// <summary>The parameter of the listening call, which is the only one that may be repeated.</summary>
    public const string EventsParameter = "events";

    private const int MaxKeyBytes = 1024;

    /// <summary>The query parameters that select a different operation on a bucket or object.</summary>
    public static readonly HashSet<string> Subresources =
    [
        "abac", "accelerate", "acl", "analytics", "attributes", "cors", "delete", "encryption", "events", "intelligent-tiering",
        "inventory", "legal-hold", "lifecycle", "location", "logging", "metadataConfiguration", "metadataTable", "metrics", "notification",
        "object-lock", "ownershipControls", "policy", "policyStatus", "publicAccessBlock", "replication", "requestPayment", "restore",
        "retention", "select", "session", "tagging", "torrent", "uploadId", "uploads", "versioning", "versions", "walrus",
        "walrus-receipt", "website",
    ];

    public S3Request(HttpContext http, S3Setup setup, DateTimeOffset now)
    {
        (Http, Now) = (http, now);
        (IPAddress? address, bool isSecure, bool isHidden) = setup.Gateway.Proxies.DescribeClient(http);
        From = new RequestSource(address, isSecure, isHidden);
        string[] target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Split('?', 2);

        // A client that treats the server as a proxy sends an absolute URL.
        string rawPath = target[0].StartsWith('/') ? target[0] : "/" + target[0].Split('/', 4).ElementAtOrDefault(3);
        Path = Decode(rawPath);
        HostName = http.Request.Headers.Host.ToString().Split(':')[0].TrimEnd('.');
        string? inHost = FindBucket(HostName, setup.Settings.Domains);
        IsVirtualHosted = inHost is not null;
        IgnoresPublicAcls = setup.Settings.IgnoresPublicAcls;
        IsWebsite = inHost?.EndsWith(S3Settings.WebsiteLabel, StringComparison.Ordinal) == true;
        inHost = IsWebsite ? inHost![..^S3Settings.WebsiteLabel.Length] : inHost;
        Parameters = SplitQuery(IsWebsite ? null : target.ElementAtOrDefault(1));
        Query = ToDictionary(Parameters, repeatable: EventsParameter);
        (BucketName, Key) = inHost is null ? Split(Path[1..]) : (inHost, Path[1..]);
        RawResource = inHost is null ? rawPath : $"/{inHost}{rawPath}";
        IsForm = Key.Length == 0 && Query.Count == 0;
        if (Key.Length > 0 && BucketName.Length == 0)
            throw new S3Exception(400, "InvalidBucketName", "The path starts with two slashes, so the bucket's name is empty.");
        RequireKeyLength(Key);
        Version = ParseVersion(Parameter("versionId"));
    }

    public HttpContext Http { get; }

    public HttpResponse Response => Http.Response;

    public CancellationToken Aborted => Http.RequestAborted;

    public string Path { get; }

    public Dictionary<string, string> Query { get; }

    /// <summary>The query's parameters in their original order, with repetitions.</summary>
    public KeyValuePair<string, string>[] Parameters { get; }

    public IEnumerable<string> EventTypes => Parameters.Where(static pair => pair.Key == EventsParameter).Select(static pair => pair.Value);

    public string BucketName { get; }

    public string HostName { get; }

    /// <summary>Whether the bucket's name is in the host name instead of the path.</summary>
    public bool IsVirtualHosted { get; }

    /// <inheritdoc cref="S3Settings.IgnoresPublicAcls"/>
    public bool? IgnoresPublicAcls { get; }

    /// <summary>
    /// Whether the request is for a bucket's website. If so, the query string belongs to the page and is not interpreted as S3 parameters.
    /// </summary>
    public bool IsWebsite { get; }

    /// <summary>
    /// The object key. A form upload sets it after reading its fields, and a website request sets it after finding the object.
    /// </summary>
    public string Key { get; set; }

    public string? Version { get; }

    /// <summary>The bucket and key as the client encoded them.</summary>
    public string RawResource { get; }

    /// <summary>The time at which the request arrived, by the calendar.</summary>
    public DateTimeOffset Now { get; set; }

    /// <summary>Whether a POST to this URL is a form upload.</summary>
    public bool IsForm { get; }

    public bool IsPresigned => Query.ContainsKey(Authenticator.SignatureParameter) || Query.ContainsKey(Authenticator.KeyParameterV2);

    public RequestSource From { get; }

    public string Origin => $"{(From.IsSecure ? "https" : "http")}://{Header("Host")}";

    public EventOrigin EventOrigin => new(Caller.Key?.User, From.Address, Header("User-Agent"), Http.TraceIdentifier);

    // S3Api sets the following properties as it validates the request.
    public Caller Caller { get; set; } = Caller.Anonymous;

    /// <summary>The access key that the signature names, whether or not it is valid. For a session, this is its parent.</summary>
    public string? ClaimedKey { get; set; }

    /// <summary>The session that the request names or has started. It is only for the log: access depends on the caller.</summary>
    public KeySession? Session { get; set; }

    /// <summary>The bytes that have been read from the body, without the framing of chunks and the other fields of a form.</summary>
    public long ReceivedBytes { get; set; }

    /// <summary>The permission that the request needs, once its admission has begun.</summary>
    public S3Action? Action { get; set; }

    public Lookup Found { get; set; } = Lookup.Nothing;

    public Bucket Bucket => Found.Bucket ?? throw S3Exception.NoSuchBucket(BucketName, IsVirtualHosted && !IsWebsite);

    /// <summary>The tags from the request's header or form.</summary>
    public Tag[]? Tags { get; set; }

    public RequestBody Body { get; set; } = null!;

    public byte[] Document { get; set; } = [];

    /// <summary>The caller's permissions. A bulk delete instead has a permit for each of its <see cref="Deletions"/>.</summary>
    public Permit Permit { get; set; } = null!;

    public Deletions Deletions { get; set; } = null!;

    public CopySource? Source { get; set; }

    /// <summary>The commit log that must have this request's changes before the client hears of success. Null for a read.</summary>
    public ICommitLog? Commits { private get; set; }

    /// <summary>Waits for <see cref="Commits"/>. Call this after the last change. Further calls do not wait.</summary>
    public Task WaitForCopiesAsync()
    {
        (ICommitLog? commits, Commits) = (Commits, null);
        return commits?.WaitAsync() ?? Task.CompletedTask;
    }

    public string? Header(string name) => Http.Request.Headers.TryGetValue(name, out StringValues values) ? values.ToString() : null;

    public string? Parameter(string name) => Query.GetValueOrDefault(name);

    public long? Number(string parameter, long min = 0, long max = int.MaxValue) => ParseNumber(parameter, Parameter(parameter), min, max);

    public long? HeaderNumber(string header) => ParseNumber(header, Header(header), 0, long.MaxValue);

    public int PageSize(string parameter) => (int)Math.Min(Number(parameter) ?? MaxPageSize, MaxPageSize);

    /// <summary>Throws if the version does not exist or is a delete marker.</summary>
    public StoredObject RequireObject(StoredObject? found)
    {
        if (found is { Summary.IsMarker: false })
            return found;

        // Object settings always belong to a version, even if the request does not specify one.
        bool isSetting = Query.ContainsKey("tagging") || (Query.ContainsKey("acl") && Http.Request.Method == "PUT");
        S3Exception error = (Version, found) switch
        {
            (_, not null) when Version is not null || isSetting =>
                new(405, "MethodNotAllowed", "This version is a delete marker, which can only be deleted."),
            (not null, _) when Bucket.Settings.Versioning != Versioning.Off => S3Exception.NoSuchVersion(Key, Version),
            _ => S3Exception.NoSuchKey(Key),
        };
        throw new S3Exception(error.Status, error.Code, error.Message)
        {
            Details = error.Details,
            Headers = found is null
                ? [(MarkerHeader, "false")]
                : [(MarkerHeader, "true"), (VersionHeader, found.Summary.VersionName), ("Allow", "DELETE")],
        };
    }

    /// <summary>Adds the version id to the response, unless versioning is irrelevant to this request.</summary>
    public void WriteVersion(ObjectSummary version)
    {
        bool namesVersion = Version is not null || Source is not null || Http.Request.Method is "GET" or "HEAD";
        if (version.Version is not null || Bucket.Settings.Versioning is Versioning.Enabled
            || (namesVersion && Bucket.Settings.Versioning is Versioning.Suspended))
            Response.Headers[VersionHeader] = version.VersionName;
    }

    public void RequireExpectedOwner(string header, Bucket? bucket)
    {
        if (Header(header) is { Length: > 0 } expected && bucket is not null && bucket.Owner != expected)
            throw S3Exception.AccessDenied($"The bucket '{bucket.Name}' does not belong to '{expected}'.");
    }

    /// <summary>Whether a copy takes its metadata or tags from the request instead of the source.</summary>
    public bool Replaces(string directive) => Header(directive)?.ToUpperInvariant() switch
    {
        "REPLACE" => true,
        null or "COPY" => false,
        _ => throw S3Exception.InvalidValue(directive, Header(directive), "COPY or REPLACE"),
    };

    /// <summary>Finds the algorithm for which the request has an <c>x-amz-checksum-…</c> header.</summary>
    public ChecksumAlgorithm? FindChecksumHeader() =>
        ChecksumAlgorithm.All.Where(known => Header(known.Header) is not null).ToArray() switch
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

    /// <summary>Decodes percent-encoding once. Plus signs are left unchanged.</summary>
    public static string Decode(string text)
    {
        byte[] escaped = Encoding.UTF8.GetBytes(text.Replace("+", "%2B", StringComparison.Ordinal));
        byte[] bytes = WebUtility.UrlDecodeToBytes(escaped, 0, escaped.Length);
        return Utf8.IsValid(bytes) && !bytes.Contains((byte)0)
            ? Encoding.UTF8.GetString(bytes)
            : throw new S3Exception(400, "InvalidURI", $"'{text}' is not percent-encoded UTF-8, or contains a zero byte.");
    }

    public static Dictionary<string, string> ParseQuery(string? text) => ToDictionary(SplitQuery(text), repeatable: null);

    public static string RequireKeyLength(string key) => Encoding.UTF8.GetByteCount(key) is > MaxKeyBytes and var bytes
        ? throw new S3Exception(400, "KeyTooLongError", $"The key has {bytes} bytes in UTF-8; the limit is {MaxKeyBytes}.")
        : key;

    public static string? ParseVersion(string? text) => text switch
    {
        null or "" => null,
        _ when text == ObjectTable.NullVersion || ObjectTable.RowOf(text) is not null => text,
        _ => throw S3Exception.InvalidValue("versionId", text, "an id from a listing of versions, or null"),
    };

    /// <summary>Returns the part of a host name before the longest domain that it ends with, or null if there is none.</summary>
    public static string? FindBucket(string host, IReadOnlyList<string> domains)
    {
        string? match = domains.Where(domain => $".{host}".EndsWith($".{domain}", StringComparison.OrdinalIgnoreCase))
            .MaxBy(static domain => domain.Length);
        return match is not null && host.Length > match.Length ? host[..^(match.Length + 1)].ToLowerInvariant() : null;
    }

    private static KeyValuePair<string, string>[] SplitQuery(string? text)
    {
        string[] pairs = text?.Replace('+', ' ').Split('&', StringSplitOptions.RemoveEmptyEntries) ?? [];
        return Array.ConvertAll(pairs, static pair =>
        {
            string[] sides = pair.Split('=', 2);
            return KeyValuePair.Create(Decode(sides[0]), sides.Length > 1 ? Decode(sides[1]) : "");
        });
    }

    private static Dictionary<string, string> ToDictionary(KeyValuePair<string, string>[] parameters, string? repeatable)
    {
        Dictionary<string, string> query = [];
        foreach ((string name, string value) in parameters)
        {
            if (!query.TryAdd(name, value) && name != repeatable)
                throw S3Exception.InvalidArgument($"The query has the parameter '{name}' twice.");
        }

        return query;
    }
}
