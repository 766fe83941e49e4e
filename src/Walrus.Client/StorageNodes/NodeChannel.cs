using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text.Json;
using Walrus.Client.Buffers;
using Walrus.Client.Http;
using Walrus.Client.Work;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// Sends requests to one node, each with a timeout and a response size limit. Failures throw a <see cref="StorageNodeException"/>.
/// </summary>
internal sealed class NodeChannel(HttpClient http, Uri url, TimeProvider time)
{
    private readonly Progress _downloads = new(time);

    public Uri Url => url;

    /// <summary>
    /// Downloads blob data. Progress on any download from this node restarts the timeout, because a busy node queues requests.
    /// </summary>
    public Task<PooledBytes> DownloadAsync(string path, int limit, TimeSpan timeout, CancellationToken cancellationToken) => SendAsync(
        HttpMethod.Get, path, content: null, timeout,
        (response, token) => ReadBytesAsync(RequireOk(response), limit, token, _downloads.Record), cancellationToken, progress: _downloads);

    public Task<PooledBytes> GetBytesAsync(
        string path, int limit, TimeSpan timeout, CancellationToken cancellationToken, Action<HttpRequestHeaders>? addHeaders = null) =>
        SendAsync(
            HttpMethod.Get, path, content: null, timeout,
            (response, token) => ReadBytesAsync(RequireOk(response), limit, token), cancellationToken, addHeaders);

    public Task<T> GetJsonAsync<T>(string path, TimeSpan timeout, Func<JsonElement, T> read, CancellationToken cancellationToken) =>
        SendAsync(
            HttpMethod.Get, path, content: null, timeout, (response, token) => ReadJsonAsync(response, read, token), cancellationToken);

    public Task<StoreOutcome> PutBytesAsync(
        string path, ReadOnlyMemory<byte> body, TimeSpan timeout, CancellationToken cancellationToken) =>
        SendAsync(
            HttpMethod.Put, path, new UploadContent(body), timeout,
            (response, _) => Task.FromResult(OutcomeOf(response)), cancellationToken);

    private StoreOutcome OutcomeOf(HttpResponseMessage response) => response.StatusCode switch
    {
        HttpStatusCode.Created => StoreOutcome.Stored,
        HttpStatusCode.OK => StoreOutcome.AlreadyStored,
        HttpStatusCode.Accepted => StoreOutcome.Buffered,
        _ => throw new InvalidNodeAnswerException(url, $"HTTP {(int)response.StatusCode} is not a valid response to a PUT."),
    };

    public async Task<T> SendAsync<T>(
        HttpMethod method, string path, UploadContent? content, TimeSpan timeout,
        Func<HttpResponseMessage, CancellationToken, Task<T>> read, CancellationToken cancellationToken,
        Action<HttpRequestHeaders>? addHeaders = null, Progress? progress = null)
    {
        using Deadline deadline = new(timeout, time, progress);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            // Disposing the request would dispose its content too early. CloseAsync disposes the content below.
            HttpRequestMessage request = Request(method, path, content);
            addHeaders?.Invoke(request.Headers);
            using HttpResponseMessage response = await http
                .SendAsync(request, HttpCompletionOption.ResponseHeadersRead, either.Token).ConfigureAwait(false);
            if (!response.IsSuccessStatusCode)
                throw await RefusalAsync(response, either.Token).ConfigureAwait(false);
            return await read(response, either.Token).ConfigureAwait(false);
        }
        catch (Exception ex) when (TransportFailure.Of(ex, cancellationToken, deadline.Token) is { } kind)
        {
            string message = kind == UnreachableKind.TimedOut
                ? $"{method} {path} timed out after {timeout.TotalSeconds:0.###} s."
                : ex.Message;
            throw new NodeUnreachableException(url, kind, message, ex);
        }
        catch (Exception ex) when (cancellationToken.IsCancellationRequested && ConnectionFailure.IsBroken(ex))
        {
            // The connection failed just as the caller cancelled. HttpClient does not always report that as a cancellation.
            // This catch clause must come second. Otherwise, a cancellation between the two filters would match neither clause.
            throw new OperationCanceledException(ex.Message, ex, cancellationToken);
        }
        finally
        {
            if (content is not null)
                await content.CloseAsync().ConfigureAwait(false);
        }
    }

    private static HttpRequestMessage Request(HttpMethod method, string path, UploadContent? content) => new(method, path)
    {
        Content = content,
        // Cleartext listeners support only HTTP/1.1.
        Version = HttpVersion.Version11,
        VersionPolicy = HttpVersionPolicy.RequestVersionOrLower,
    };

    private async Task<StorageNodeException> RefusalAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        int status = (int)response.StatusCode;
        if (status < 400)
            return new InvalidNodeAnswerException(url, $"HTTP {status} is not a valid response in this API.");
        using PooledBytes? body =
            await BoundedBody.ReadAsync(response.Content, StorageNodeLimits.OtherBody, cancellationToken).ConfigureAwait(false);
        ErrorEnvelope? envelope = null;
        if (body is not null)
            ErrorEnvelope.TryParse(body.Memory, status, out envelope);
        return new StorageNodeRefusedException(url, status, envelope);
    }

    private HttpResponseMessage RequireOk(HttpResponseMessage response) => response.StatusCode == HttpStatusCode.OK
        ? response
        : throw new InvalidNodeAnswerException(url, $"HTTP {(int)response.StatusCode} is not a valid response to a GET.");

    private async Task<PooledBytes> ReadBytesAsync(
        HttpResponseMessage response, int limit, CancellationToken cancellationToken, Action? arrived = null) =>
        await BoundedBody.ReadAsync(response.Content, limit, arrived, cancellationToken).ConfigureAwait(false)
            ?? throw new InvalidNodeAnswerException(url, $"The response exceeds {limit} bytes.");

    /// <summary>Reads the JSON data of a response, which must have status 200.</summary>
    public Task<T> ReadJsonAsync<T>(HttpResponseMessage response, Func<JsonElement, T> read, CancellationToken cancellationToken) =>
        ReadJsonBodyAsync(RequireOk(response), read, cancellationToken);

    /// <summary>Reads the JSON data of any successful response.</summary>
    public async Task<T> ReadJsonBodyAsync<T>(HttpResponseMessage response, Func<JsonElement, T> read, CancellationToken cancellationToken)
    {
        using PooledBytes body = await ReadBytesAsync(response, StorageNodeLimits.OtherBody, cancellationToken).ConfigureAwait(false);
        try
        {
            using JsonDocument document = JsonDocument.Parse(body.Memory);
            return read(document.RootElement.Member("success").Member("data"));
        }
        catch (Exception ex) when (ex is JsonException or FormatException or InvalidOperationException)
        {
            // InvalidOperationException is thrown for a JSON string that is not valid UTF-8.
            throw new InvalidNodeAnswerException(url, $"The response is not the expected JSON: {ex.Message}", ex);
        }
    }
}

/// <summary>Distinguishes transport failures from other exceptions.</summary>
internal static class TransportFailure
{
    /// <summary>
    /// Classifies <paramref name="exception"/>, or returns null if it is not a transport failure. In particular, a cancellation by the
    /// caller remains a cancellation.
    /// </summary>
    public static UnreachableKind? Of(Exception exception, CancellationToken caller, CancellationToken deadline) => exception switch
    {
        _ when caller.IsCancellationRequested => null,
        StorageNodeException => null,
        _ when deadline.IsCancellationRequested => UnreachableKind.TimedOut,
        HttpRequestException e => OfRequest(e),
        // The connection was reset immediately, or the shorter connect timeout expired.
        SocketException or OperationCanceledException { InnerException: TimeoutException } => UnreachableKind.Refused,
        // Handlers report a server abort as a cancellation, even though none was requested.
        OperationCanceledException or IOException => UnreachableKind.Broken,
        _ => null,
    };

    private static UnreachableKind OfRequest(HttpRequestException exception) => exception.HttpRequestError switch
    {
        HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError =>
            UnreachableKind.Refused,
        _ => UnreachableKind.Broken,
    };
}
