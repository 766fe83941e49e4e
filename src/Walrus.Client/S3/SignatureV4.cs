using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Walrus.Client.S3;

/// <summary>
/// AWS Signature Version 4 for one secret, timestamp, region and service. The server verifies with it, and our clients sign with it.
/// </summary>
internal sealed class SignatureV4
{
    public const string Algorithm = "AWS4-HMAC-SHA256";
    public const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";
    public const string UnsignedPayload = "UNSIGNED-PAYLOAD";
    public const string DefaultRegion = "us-east-1";
    public const string S3Service = "s3", StsService = "sts";

    private readonly byte[] _key;

    // The last key is cached, because it takes four HMACs to derive and is valid for a day.
    private static SigningKey? s_last;

    public SignatureV4(string secret, DateTimeOffset time, string region = DefaultRegion, string service = S3Service)
    {
        Time = time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);
        string[] scope = [Time[..8], region, service, "aws4_request"];
        Scope = string.Join('/', scope);
        if (s_last is not { } last || last.Scope != Scope || last.Secret != secret)
            s_last = last = new SigningKey(secret, Scope, scope.Aggregate(Encoding.UTF8.GetBytes("AWS4" + secret), Hmac));
        _key = last.Bytes;
    }

    public string Time { get; }

    public string Scope { get; }

    /// <summary>Percent-encodes everything but unreserved characters and slashes.</summary>
    public static string EncodePath(string path) => Uri.EscapeDataString(path).Replace("%2F", "/", StringComparison.Ordinal);

    public static string EncodeQuery(IEnumerable<KeyValuePair<string, string>> query, bool sortsValues = true) => string.Join('&', query
        .Select(static pair => (Name: Uri.EscapeDataString(pair.Key), Value: Uri.EscapeDataString(pair.Value)))
        .OrderBy(static pair => pair.Name, StringComparer.Ordinal).ThenBy(pair => sortsValues ? pair.Value : "", StringComparer.Ordinal)
        .Select(static pair => $"{pair.Name}={pair.Value}"));

    public static string Hash(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    /// <summary>Signs a request. The path and query must be decoded, and the headers must be sorted and have lower-case names.</summary>
    public string SignRequest(
        string method, string path, IEnumerable<KeyValuePair<string, string>> query,
        IReadOnlyCollection<KeyValuePair<string, string>> headers, string payload, bool sortsValues = true)
    {
        string values = string.Concat(headers.Select(
            static header => $"{header.Key}:{string.Join(' ', header.Value.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))}\n"));
        string names = string.Join(';', headers.Select(static header => header.Key));
        string request = $"{method}\n{EncodePath(path)}\n{EncodeQuery(query, sortsValues)}\n{values}\n{names}\n{payload}";
        return Sign(Algorithm, Hash(Encoding.UTF8.GetBytes(request)));
    }

    public string SignChunk(string previous, string chunkHash) => Sign($"{Algorithm}-PAYLOAD", $"{previous}\n{Hash([])}\n{chunkHash}");

    public string SignTrailer(string previous, string trailer) =>
        Sign($"{Algorithm}-TRAILER", $"{previous}\n{Hash(Encoding.UTF8.GetBytes(trailer))}");

    /// <summary>Signs the Base64-encoded policy of a POST form.</summary>
    public string SignPolicy(string policy) => Convert.ToHexStringLower(Hmac(_key, policy));

    private string Sign(string algorithm, string text) => Convert.ToHexStringLower(Hmac(_key, $"{algorithm}\n{Time}\n{Scope}\n{text}"));

    private static byte[] Hmac(byte[] key, string text) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text));

    private sealed record SigningKey(string Secret, string Scope, byte[] Bytes);
}

/// <summary>Creates signed requests and presigned links for one S3 endpoint. Paths start with a slash and are not encoded.</summary>
internal sealed class S3Signer(Uri endpoint, string accessKey, string secretKey, TimeProvider time)
{
    public string Region { get; init; } = SignatureV4.DefaultRegion;

    private string Host => endpoint.HostNameType == UriHostNameType.Dns
        ? endpoint.Authority.Replace(endpoint.Host, endpoint.IdnHost, StringComparison.Ordinal)
        : endpoint.Authority;

    public HttpRequestMessage CreateRequest(
        HttpMethod method, string path, Dictionary<string, string>? query = null,
        Dictionary<string, string>? headers = null, byte[]? body = null)
    {
        SignatureV4 signer = new(secretKey, time.GetUtcNow(), Region);
        SortedDictionary<string, string> signed = new(StringComparer.Ordinal)
        {
            ["host"] = Host,
            ["x-amz-content-sha256"] = SignatureV4.Hash(body),
            ["x-amz-date"] = signer.Time,
        };
        foreach ((string name, string value) in headers ?? [])
            signed[name.ToLowerInvariant()] = value;

        HttpRequestMessage request =
            new(method, CreateUrl(path, query ?? [])) { Content = body is null ? null : new ByteArrayContent(body) };
        foreach ((string name, string value) in signed)
        {
            if (!request.Headers.TryAddWithoutValidation(name, value))
                (request.Content ??= new ByteArrayContent([])).Headers.TryAddWithoutValidation(name, value);
        }

        string signature = signer.SignRequest(method.Method, path, query ?? [], signed, signed["x-amz-content-sha256"]);
        request.Headers.TryAddWithoutValidation(
            "Authorization",
            $"{SignatureV4.Algorithm} Credential={accessKey}/{signer.Scope}, "
                + $"SignedHeaders={string.Join(';', signed.Keys)}, Signature={signature}");
        return request;
    }

    public Uri Presign(HttpMethod method, string path, TimeSpan lifetime, Dictionary<string, string>? query = null)
    {
        SignatureV4 signer = new(secretKey, time.GetUtcNow(), Region);
        Dictionary<string, string> signed = new(query ?? [])
        {
            ["X-Amz-Algorithm"] = SignatureV4.Algorithm,
            ["X-Amz-Credential"] = $"{accessKey}/{signer.Scope}",
            ["X-Amz-Date"] = signer.Time,
            ["X-Amz-Expires"] = ((long)lifetime.TotalSeconds).ToString(CultureInfo.InvariantCulture),
            ["X-Amz-SignedHeaders"] = "host",
        };
        signed["X-Amz-Signature"] = signer.SignRequest(method.Method, path, signed, [new("host", Host)], SignatureV4.UnsignedPayload);
        return CreateUrl(path, signed);
    }

    // Path canonicalization is disabled, because "a/../b" is a valid object key.
    private Uri CreateUrl(string path, Dictionary<string, string> query) => new(
        $"{endpoint.Scheme}://{Host}{SignatureV4.EncodePath(path)}{(query.Count > 0 ? "?" : "")}{SignatureV4.EncodeQuery(query)}",
        new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
}
