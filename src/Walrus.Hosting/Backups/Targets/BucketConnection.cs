using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography;
using System.Xml;
using System.Xml.Linq;
using Walrus.Client.Http;
using Walrus.Client.S3;
using Walrus.Client.Work;

namespace Walrus.Hosting.Backups.Targets;

/// <summary>A request to a bucket. An empty key means the bucket itself.</summary>
internal sealed record BucketRequest(HttpMethod Method, string Key)
{
    public Dictionary<string, string> Query { get; init; } = [];

    public ReadOnlyMemory<byte>? Body { get; init; }

    /// <summary>Whether the request must fail if the key exists.</summary>
    public bool IsExclusive { get; init; }
}

/// <summary>Thrown when an S3 service answers with an error.</summary>
internal sealed class BucketRefusedException(HttpStatusCode status, string code, string message) : Exception($"{code}: {message}")
{
    public HttpStatusCode Status { get; } = status;

    public string Code { get; } = code;

    public bool MayPass => Code is "SlowDown" or "RequestTimeout" or "InternalError" or "ConditionalRequestConflict"
        || (int)Status is 429 or 500 or 502 or 503 or 504;
}

/// <summary>Sends signed requests to a bucket of any S3 service, and repeats those that fail for a reason that may pass.</summary>
internal sealed class BucketConnection(HttpMessageHandler network, S3Signer signer, string bucket, string? sessionToken, TimeProvider time)
    : IDisposable
{
    private const int Attempts = 8, MaxXmlBytes = 16 << 20;

    // Several parts of 8 MiB may share a slow uplink.
    private static readonly TimeSpan UploadTimeout = TimeSpan.FromMinutes(20), SilenceTimeout = TimeSpan.FromMinutes(2);

    private readonly HttpClient _http = new(network) { Timeout = Timeout.InfiniteTimeSpan };

    private volatile bool _hasAnswered;

    /// <summary>Sends a request. <paramref name="read"/> gets a function that renews the timeout, and returns its token.</summary>
    /// <exception cref="BucketRefusedException">The service has refused.</exception>
    /// <exception cref="IOException">The service cannot be reached.</exception>
    public async Task<T> SendAsync<T>(
        BucketRequest request, Func<HttpResponseMessage, Func<CancellationToken>, Task<T>> read, CancellationToken cancellationToken)
    {
        Backoff backoff = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(15), time);
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await SendOnceAsync(request, read, cancellationToken);
            }
            catch (Exception ex) when (ex is HttpRequestException or TimeoutException or BucketRefusedException { MayPass: true })
            {
                // An endpoint that has never answered is probably mistyped, so that is reported at once.
                if (attempt == Attempts || !_hasAnswered)
                    throw new IOException(ConnectionFailure.WithAdvice(ex.Message, ex), ex);
                await backoff.PauseAsync(cancellationToken);
            }
        }
    }

    /// <summary>Sends a request whose answer is a document. S3 may put an error into it although the status is 200.</summary>
    public Task<XElement> QueryAsync(BucketRequest request, string root, CancellationToken cancellationToken) => SendAsync(
        request,
        async (answer, renew) => await ReadXmlAsync(answer, renew()) is var xml && xml?.Name.LocalName == root
            ? xml
            : throw Refusal(answer, xml),
        cancellationToken);

    public static IEnumerable<XElement> ListChildren(XElement parent, string name) =>
        parent.Elements().Where(child => child.Name.LocalName == name);

    public static string? FindText(XElement? parent, string name) =>
        parent is null ? null : ListChildren(parent, name).FirstOrDefault()?.Value;

    public void Dispose() => _http.Dispose();

    private async Task<T> SendOnceAsync<T>(
        BucketRequest request, Func<HttpResponseMessage, Func<CancellationToken>, Task<T>> read, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(request.Body is null ? SilenceTimeout : UploadTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        using HttpRequestMessage message = Sign(request);
        try
        {
            using HttpResponseMessage answer = await _http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, either.Token);
            _hasAnswered = true;
            return answer.IsSuccessStatusCode ? await read(answer, Renew) : throw Refusal(answer, await ReadXmlAsync(answer, Renew()));
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException("The service has stopped answering.", exception);
        }

        CancellationToken Renew()
        {
            limit.CancelAfter(SilenceTimeout);
            return either.Token;
        }
    }

    [SuppressMessage("Security", "CA5351", Justification = "A bucket with Object Lock demands this checksum. It protects no secret.")]
    private HttpRequestMessage Sign(BucketRequest request)
    {
        Dictionary<string, string> headers = [];
        byte[]? checksum = request.Body is { } bytes ? MD5.HashData(bytes.Span) : null;
        if (checksum is not null)
            (headers["content-md5"], headers["x-amz-content-sha256"]) = (Convert.ToBase64String(checksum), SignatureV4.UnsignedPayload);
        if (sessionToken is not null)
            headers["x-amz-security-token"] = sessionToken;
        if (request.IsExclusive)
            headers["if-none-match"] = "*";

        string path = request.Key is "" ? $"/{bucket}" : $"/{bucket}/{request.Key}";
        HttpRequestMessage message = signer.CreateRequest(request.Method, path, request.Query, headers);
        if (request.Body is { } body)
            message.Content = new ReadOnlyMemoryContent(body) { Headers = { ContentMD5 = checksum } };
        return message;
    }

    private static async Task<XElement?> ReadXmlAsync(HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        await answer.Content.LoadIntoBufferAsync(MaxXmlBytes, cancellationToken);
        try
        {
            // While it completes an upload, S3 keeps the connection alive with spaces.
            return XElement.Parse((await answer.Content.ReadAsStringAsync(cancellationToken)).TrimStart());
        }
        catch (XmlException)
        {
            return null;
        }
    }

    private static BucketRefusedException Refusal(HttpResponseMessage answer, XElement? error) => new(
        answer.StatusCode, FindText(error, "Code") ?? $"HTTP {(int)answer.StatusCode}",
        FindText(error, "Message") ?? "The answer does not look like one of S3.");
}
