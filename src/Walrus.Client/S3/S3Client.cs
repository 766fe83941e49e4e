using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Xml;
using System.Xml.Linq;
using Walrus.Client.Http;

namespace Walrus.Client.S3;

/// <summary>Thrown when an <see cref="S3Client"/> call fails. The message is intended for the user.</summary>
internal sealed class S3ClientException(string? code, string sentence, Exception? cause = null)
    : Exception(code is null ? sentence : $"{code}: {sentence}", cause)
{
    /// <summary>The S3 error code, or null if no S3 server responded.</summary>
    public string? Code { get; } = code;
}

internal sealed record S3ListedObject(string Key, ulong Size, DateTimeOffset Modified);

/// <summary>One page of a folder. <c>Next</c> is the token of the following page, if there is one.</summary>
internal sealed record S3FolderPage(string[] Folders, S3ListedObject[] Objects, string? Next);

/// <summary>An arbitrary request for a bucket or one of its objects.</summary>
internal sealed record S3Call(HttpMethod Method, string Bucket, string? Key = null)
{
    public Dictionary<string, string> Query { get; init; } = [];

    public Dictionary<string, string> Headers { get; init; } = [];

    public byte[]? Body { get; init; }

    /// <summary>The maximum time to wait without receiving data from the server.</summary>
    public TimeSpan Timeout { get; init; } = S3Client.RequestTimeout;
}

/// <summary>The response to a successful call. Header names are in lower case.</summary>
internal sealed record S3Answer(byte[] Body, Dictionary<string, string> Headers);

/// <summary>
/// The S3 client of <c>walrus s3</c> and the dashboard, which signs requests with one access key. Every method throws
/// <see cref="S3ClientException"/> if it fails.
/// </summary>
internal sealed partial class S3Client(HttpMessageHandler network, Uri endpoint, string accessKey, string secretKey, TimeProvider time)
{
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    // Checking a page of keys may have to wait for several unresponsive nodes.
    private static readonly TimeSpan PageTimeout = TimeSpan.FromMinutes(5);

    private const int MaxAnswerBytes = 16 << 20;
    private static readonly XNamespace Xml = "http://s3.amazonaws.com/doc/2006-03-01/";

    private readonly S3Signer _signer = new(endpoint, accessKey, secretKey, time);

    private string Origin => $"{endpoint.Scheme}://{endpoint.Authority}";

    public async Task<S3StatusBody> GetStatusAsync(CancellationToken cancellationToken) => ReadJson(
        await SendAsync(HttpMethod.Get, "/_walrus/status", [], cancellationToken), S3Json.Default.S3StatusBody,
        static status => status is { Key: not null, Buckets: not null });

    public async Task<S3KeyBody[]> ListKeysAsync(CancellationToken cancellationToken) => ReadJson(
        await SendAsync(HttpMethod.Get, "/_walrus/keys", [], cancellationToken),
        S3Json.Default.S3KeyBodyArray, static keys => keys is [{ IsRoot: true }, ..]);

    public async Task<S3KeyBody> CreateKeyAsync(S3KeyOrder order, CancellationToken cancellationToken)
    {
        (string, string?)[] query =
            [("user", order.User), ("bucket", order.Buckets?.FirstOrDefault()), ("read-only", order.ReadOnly ? "true" : null)];
        byte[] body = order.IsExtended
            ? await PutKeyAsync(order, cancellationToken)
            : await SendAsync(HttpMethod.Post, "/_walrus/keys", query, cancellationToken);
        return ReadJson(body, S3Json.Default.S3KeyBody, static key => key.SecretKey is not null);
    }

    public async Task<S3KeyBody> ChangeKeyAsync(string id, S3KeyChange change, CancellationToken cancellationToken)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(change, S3Json.Default.S3KeyChange);
        byte[] answer = await SendLongAsync(HttpMethod.Patch, $"/_walrus/keys/{RequireKeyId(id)}", body, cancellationToken);
        return ReadJson(answer, S3Json.Default.S3KeyBody, key => key.AccessKey == id);
    }

    public async Task DeleteKeyAsync(string id, CancellationToken cancellationToken) =>
        RequireEmpty(await SendLongAsync(HttpMethod.Delete, $"/_walrus/keys/{RequireKeyId(id)}", body: null, cancellationToken));

    /// <summary>Creates a hold. There is no timeout, because the server visits every quilt.</summary>
    public async Task<S3HoldBody> CreateHoldAsync(string name, TimeSpan duration, CancellationToken cancellationToken)
    {
        Dictionary<string, string> query = new() { ["name"] = name, ["seconds"] = $"{(long)duration.TotalSeconds}" };
        using HttpRequestMessage request = _signer.CreateRequest(HttpMethod.Post, "/_walrus/holds", query);
        byte[] body = await SendAsync(request, Timeout.InfiniteTimeSpan, cancellationToken);
        return ReadJson(body, S3Json.Default.S3HoldBody, static hold => hold.Id > 0);
    }

    public Task ReleaseHoldAsync(long id, CancellationToken cancellationToken) => ReleaseAsync($"{id}", cancellationToken);

    public Task ReleaseReplacedAsync(CancellationToken cancellationToken) => ReleaseAsync(S3HoldBody.Replaced, cancellationToken);

    public Task<S3EventCountBody> RetryEventsAsync(string webhook, CancellationToken cancellationToken) =>
        ChangeEventsAsync($"/_walrus/webhooks/{webhook}/retry", [], cancellationToken);

    public Task<S3EventCountBody> ClearEventsAsync(string webhook, bool includesWaiting, CancellationToken cancellationToken) =>
        ChangeEventsAsync($"/_walrus/webhooks/{webhook}/clear", new() { ["waiting"] = $"{includesWaiting}" }, cancellationToken);

    public async Task AcceptClockAsync(CancellationToken cancellationToken) =>
        RequireEmpty(await SendAsync(HttpMethod.Post, "/_walrus/accept-clock", [], cancellationToken));

    public Task<S3SnapshotBody> TakeSnapshotAsync(CancellationToken cancellationToken) =>
        RunLongAsync("/_walrus/snapshot", cancellationToken);

    public Task<S3SnapshotBody> RestoreAsync(CancellationToken cancellationToken) => RunLongAsync("/_walrus/restore", cancellationToken);

    public Task<S3SnapshotBody> RestoreReadableAsync(CancellationToken cancellationToken) =>
        RunLongAsync("/_walrus/restore-readable", cancellationToken);

    public Task<S3SnapshotBody> DiscardSnapshotAsync(CancellationToken cancellationToken) =>
        RunLongAsync("/_walrus/discard-snapshot", cancellationToken);

    public async Task<S3LockedRestoreBody> RestoreLockedAsync(S3LockedRestoreOrder order, CancellationToken cancellationToken)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(order, S3Json.Default.S3LockedRestoreOrder);
        return ReadJson(
            await SendLongAsync(HttpMethod.Post, "/_walrus/restore-locked", body, cancellationToken), S3Json.Default.S3LockedRestoreBody,
            static result => result is { Failures: not null, Renamed: not null });
    }

    public async Task<S3RestoreBody> GetRestoreProgressAsync(bool ofLocked, CancellationToken cancellationToken) => ReadJson(
        await SendAsync(HttpMethod.Get, ofLocked ? "/_walrus/restore-locked" : "/_walrus/restore", [], cancellationToken),
        S3Json.Default.S3RestoreBody, static _ => true);

    public async Task<S3ReceiptBody> GetReceiptAsync(string bucket, string key, string? version, CancellationToken cancellationToken)
    {
        Dictionary<string, string> query = new() { ["walrus-receipt"] = "" };
        if (version is not null)
            query["versionId"] = version;
        using HttpRequestMessage request = _signer.CreateRequest(HttpMethod.Get, PathOf(bucket, key), query);
        byte[] body = await ExchangeAsync(
            request, PageTimeout, static (content, _, stop) => ReadAllAsync(content, S3ReceiptBody.MaxBytes, stop), cancellationToken);
        return ReadJson(body, S3Json.Default.S3ReceiptBody, static receipt => receipt.Proofs is not null);
    }

    /// <summary>Reads the stored bytes of the given extents. Extents that do not exist are omitted.</summary>
    public async Task<S3ExtentBody[]> ReadExtentsAsync(IEnumerable<long> ids, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request =
            _signer.CreateRequest(HttpMethod.Get, "/_walrus/extents", new() { ["ids"] = string.Join(',', ids) });

        // Base64 increases the size by a third.
        byte[] body = await ExchangeAsync(
            request, PageTimeout, static (answer, _, stop) => ReadAllAsync(answer, 2 * S3ExtentBody.MaxBytes, stop), cancellationToken);
        return ReadJson(body, S3Json.Default.S3ExtentBodyArray, static _ => true);
    }

    /// <summary>Reads the stored bytes of one extent of any size.</summary>
    public async Task<byte[]> ReadExtentAsync(long id, long length, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = _signer.CreateRequest(HttpMethod.Get, $"/_walrus/extents/{id}");
        return await ExchangeAsync(request, PageTimeout, (answer, _, stop) => ReadAllAsync(answer, (int)length, stop), cancellationToken);
    }

    /// <summary>Reads the stored bytes of a file, even if no extent refers to it any longer.</summary>
    public async Task<byte[]> ReadBlobAsync(S3BlobPlace place, CancellationToken cancellationToken)
    {
        Dictionary<string, string> query = new() { ["size"] = $"{place.Size}" };
        if (place.FirstColumn is not null)
            (query["first-column"], query["end-column"]) = ($"{place.FirstColumn}", $"{place.EndColumn}");
        if (place.Offset is not null)
            query["offset"] = $"{place.Offset}";
        using HttpRequestMessage request = _signer.CreateRequest(HttpMethod.Get, $"/_walrus/blobs/{place.Blob}", query);
        return await ExchangeAsync(
            request, PageTimeout, (answer, _, stop) => ReadAllAsync(answer, (int)place.Size, stop), cancellationToken);
    }

    /// <summary>
    /// Checks every object in one bucket or in all buckets, and reports the results as they arrive. If <c>readRate</c> is given, the server
    /// also reads each object's content, at that many bytes per second.
    /// </summary>
    public async Task VerifyAsync(string? bucket, Action<S3VerifiedBody> found, CancellationToken cancellationToken, long? readRate = null)
    {
        Dictionary<string, string> query = bucket is null ? [] : new() { ["bucket"] = bucket };
        if (readRate is not null)
            query["read-rate"] = $"{readRate}";
        using HttpRequestMessage request = _signer.CreateRequest(HttpMethod.Get, "/_walrus/verify", query);
        await ExchangeAsync(request, PageTimeout, ReadPagesAsync, cancellationToken);

        async Task<bool> ReadPagesAsync(HttpResponseMessage answer, Action arrived, CancellationToken stop)
        {
            using StreamReader lines = new(await answer.Content.ReadAsStreamAsync(stop));
            while (await lines.ReadLineAsync(stop) is { } line)
            {
                arrived();
                S3VerifiedBody page = ReadJson(
                    Encoding.UTF8.GetBytes(line), S3Json.Default.S3VerifiedBody, static page => page.Findings is not null);
                found(page);
                if (page.IsComplete)
                    return true;
            }

            throw Foreign("a check that ends early");
        }
    }

    /// <summary>Creates a bucket. Without an encoding or an undo period, it gets the server's default.</summary>
    public async Task CreateBucketAsync(
        string bucket, bool isPublic, CancellationToken cancellationToken, string? encoding = null, TimeSpan? undo = null)
    {
        Dictionary<string, string> headers = new() { ["x-amz-acl"] = isPublic ? "public-read" : "private" };
        if (encoding is not null)
            headers[S3Extensions.EncodingHeader] = encoding;
        if (undo is { } period)
            headers[UndoPeriod.Header] = UndoPeriod.Format(period);

        using HttpRequestMessage request = _signer.CreateRequest(HttpMethod.Put, PathOf(bucket), headers: headers);
        RequireEmpty(await SendAsync(request, RequestTimeout, cancellationToken));
    }

    /// <summary>Starts the conversion of a bucket. Show <see cref="S3Extensions.EncodingWarning"/> to the user.</summary>
    public async Task SetEncodingAsync(string bucket, string encoding, CancellationToken cancellationToken) =>
        RequireEmpty(await SendAsync(HttpMethod.Put, $"/_walrus/encodings{PathOf(bucket)}", [("encoding", encoding)], cancellationToken));

    /// <summary>Sets how long a bucket keeps its old versions. Zero turns undo off.</summary>
    public async Task SetUndoAsync(string bucket, TimeSpan period, CancellationToken cancellationToken) => RequireEmpty(
        await SendAsync(HttpMethod.Put, $"/_walrus/undo{PathOf(bucket)}", [("period", UndoPeriod.Format(period))], cancellationToken));

    /// <summary>Counts the old versions that this undo period would let go at once.</summary>
    public async Task<long> CountOutlivedAsync(string bucket, TimeSpan period, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request =
            _signer.CreateRequest(HttpMethod.Get, $"/_walrus/undo{PathOf(bucket)}", new() { ["period"] = UndoPeriod.Format(period) });
        byte[] body = await SendAsync(request, PageTimeout, cancellationToken);
        return ReadJson(body, S3Json.Default.S3OutlivedBody, static _ => true).OldVersions;
    }

    /// <summary>Deletes a version for good, even if undo keeps it.</summary>
    public async Task DeleteVersionAsync(string bucket, string key, string version, CancellationToken cancellationToken)
    {
        (string, string?)[] query = [("key", key), ("versionId", version)];
        RequireEmpty(await SendAsync(HttpMethod.Delete, $"/_walrus/versions{PathOf(bucket)}", query, cancellationToken));
    }

    /// <summary>Checks that a bucket can be rewound, and fixes the moment. This changes nothing.</summary>
    public Task<S3RewindBody> BeginRewindAsync(string bucket, S3RewindOrder order, CancellationToken cancellationToken)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(order, S3Json.Default.S3RewindOrder);
        return PostRewindAsync(PathOf(bucket), query: [], body, cancellationToken);
    }

    /// <summary>Counts what a rewind would change among the next keys.</summary>
    public Task<S3RewindBody> CountRewindAsync(
        string bucket, S3RewindBody rewind, CancellationToken cancellationToken, bool onlyDeleted = false, bool lists = false) =>
        StepRewindAsync($"{PathOf(bucket)}/count", onlyDeleted, lists ? new() { ["list"] = "true" } : [], rewind, cancellationToken);

    /// <summary>Rewinds the next keys. The first call takes the completed count, and starts again at the first key.</summary>
    public Task<S3RewindBody> ApplyRewindAsync(
        string bucket, S3RewindBody rewind, CancellationToken cancellationToken, bool onlyDeleted = false) =>
        StepRewindAsync($"{PathOf(bucket)}/apply", onlyDeleted, query: [], rewind, cancellationToken);

    /// <summary>Replaces a setting such as <c>cors</c> with a document, or deletes the setting if the document is null.</summary>
    public async Task SetBucketAsync(string bucket, string setting, string? document, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = _signer.CreateRequest(
            document is null ? HttpMethod.Delete : HttpMethod.Put, PathOf(bucket), new() { [setting] = "" },
            body: document is null ? null : Encoding.UTF8.GetBytes(document));
        RequireEmpty(await SendAsync(request, RequestTimeout, cancellationToken));
    }

    /// <summary>Sets a bucket's quota. A value of 0 removes the quota.</summary>
    public async Task SetQuotaAsync(string bucket, long bytes, CancellationToken cancellationToken) => RequireEmpty(await SendAsync(
        HttpMethod.Put, $"/_walrus/quotas{PathOf(bucket)}", [("bytes", bytes.ToString(CultureInfo.InvariantCulture))], cancellationToken));

    public async Task DeleteBucketAsync(string bucket, CancellationToken cancellationToken) =>
        RequireEmpty(await SendAsync(HttpMethod.Delete, PathOf(bucket), [], cancellationToken));

    public async Task DeleteObjectAsync(string bucket, string key, CancellationToken cancellationToken) =>
        RequireEmpty(await SendAsync(HttpMethod.Delete, PathOf(bucket, key), [], cancellationToken));

    public async Task<S3SizeBody> GetSizeAsync(string bucket, CancellationToken cancellationToken) => ReadJson(
        await SendAsync(HttpMethod.Get, PathOf(bucket), [("walrus", "")], cancellationToken), S3Json.Default.S3SizeBody, static _ => true);

    public Task<S3PlacementBody> GetPlacementAsync(string bucket, string key, CancellationToken cancellationToken) =>
        GetPlacementAsync(bucket, key, version: null, cancellationToken);

    public async Task<S3PlacementBody> GetPlacementAsync(string bucket, string key, string? version, CancellationToken cancellationToken) =>
        ReadJson(
            await SendAsync(HttpMethod.Get, PathOf(bucket, key), [("walrus", ""), ("versionId", version)], cancellationToken),
            S3Json.Default.S3PlacementBody, static found => found.BlobIds is not null);

    public Task<S3Answer> CallAsync(S3Call call, CancellationToken cancellationToken) => CallAsync(
        call,
        static async (answer, _, stop) => new S3Answer(
            await ReadAllAsync(answer, MaxAnswerBytes, stop),
            answer.Headers.NonValidated.Concat(answer.Content.Headers.NonValidated)
                .ToDictionary(static header => header.Key.ToLowerInvariant(), static header => header.Value.ToString())),
        cancellationToken);

    /// <summary>
    /// Sends a request, and passes a successful response to <paramref name="read"/> with an action that restarts the timeout.
    /// </summary>
    public async Task<T> CallAsync<T>(
        S3Call call, Func<HttpResponseMessage, Action, CancellationToken, Task<T>> read, CancellationToken cancellationToken)
    {
        string path = call.Key is null ? PathOf(call.Bucket) : PathOf(call.Bucket, call.Key);
        using HttpRequestMessage request = _signer.CreateRequest(call.Method, path, call.Query, call.Headers, call.Body);
        return await ExchangeAsync(request, call.Timeout, read, cancellationToken);
    }

    /// <summary>
    /// Sends a request whose response is an XML document. A long copy starts its response early, so the body may still be an error.
    /// </summary>
    public async Task<XElement> CallAsync(S3Call call, string root, CancellationToken cancellationToken)
    {
        byte[] body = (await CallAsync(call, cancellationToken)).Body;
        return ReadXml(body, root) ?? throw ReadError(body) ?? Foreign($"no {root}");
    }

    /// <summary>Lists one page of a folder. Names are URL-encoded, because XML cannot represent every character of a key.</summary>
    public async Task<S3FolderPage> ListFolderAsync(
        string bucket, string prefix, string? token, int count, CancellationToken cancellationToken)
    {
        (string, string?)[] query =
        [
            ("list-type", "2"), ("encoding-type", "url"), ("delimiter", "/"), ("prefix", prefix), ("continuation-token", token),
            ("max-keys", count.ToString(CultureInfo.InvariantCulture)),
        ];
        XElement page = ReadXml(await SendAsync(HttpMethod.Get, PathOf(bucket), query, cancellationToken), "ListBucketResult")
            ?? throw Foreign("not a listing");
        return new S3FolderPage(
            [.. page.Elements(Xml + "CommonPrefixes").Select(folder => Uri.UnescapeDataString(Field(folder, "Prefix").Value))],
            [.. page.Elements(Xml + "Contents").Select(item => new S3ListedObject(
                Uri.UnescapeDataString(Field(item, "Key").Value), (ulong)Field(item, "Size"),
                (DateTimeOffset)Field(item, "LastModified")))],
            page.Element(Xml + "NextContinuationToken")?.Value);

        XElement Field(XElement parent, string name) => parent.Element(Xml + name) ?? throw Foreign($"a listing without {name}");
    }

    /// <summary>Creates a presigned link to an object, for browsers that reach S3 at <paramref name="origin"/>.</summary>
    public string Presign(
        Uri origin, HttpMethod method, string bucket, string key, TimeSpan lifetime, Dictionary<string, string>? query = null)
    {
        string link = new S3Signer(origin, accessKey, secretKey, time).Presign(method, PathOf(bucket, key), lifetime, query).OriginalString;
        if (!key.Split('/').Any(static segment => segment is "." or ".."))
            return link;

        // Browsers would remove the "." and ".." segments. Escaping the slashes prevents that, and keeps the signature valid.
        int path = link.IndexOf('/', origin.Scheme.Length + "://".Length) + 1;
        return link[..path] + link[path..].Replace("/", "%2F", StringComparison.Ordinal);
    }

    private async Task<byte[]> PutKeyAsync(S3KeyOrder order, CancellationToken cancellationToken)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(order, S3Json.Default.S3KeyOrder);
        using HttpRequestMessage request = _signer.CreateRequest(HttpMethod.Put, "/_walrus/keys", body: body);
        return await SendAsync(request, RequestTimeout, cancellationToken);
    }

    private async Task ReleaseAsync(string hold, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = _signer.CreateRequest(HttpMethod.Delete, $"/_walrus/holds/{hold}");
        RequireEmpty(await SendAsync(request, PageTimeout, cancellationToken));
    }

    private async Task<S3EventCountBody> ChangeEventsAsync(
        string path, Dictionary<string, string> query, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = _signer.CreateRequest(HttpMethod.Post, path, query);
        return ReadJson(await SendAsync(request, PageTimeout, cancellationToken), S3Json.Default.S3EventCountBody, static _ => true);
    }

    /// <summary>
    /// Returns a bucket's path. The server validates the name fully. This check only prevents a name such as <c>photos/a</c> from
    /// addressing and overwriting an object.
    /// </summary>
    private static string PathOf(string bucket) =>
        bucket.Length >= 3 && bucket.All(static letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '.' or '-')
            ? $"/{bucket}"
            : throw new S3ClientException(
                "InvalidBucketName", $"'{bucket}' is not a bucket name: use 3 to 63 lower-case letters, digits, dots and hyphens.");

    private static string PathOf(string bucket, string key) =>
        key.Length > 0 ? $"{PathOf(bucket)}/{key}" : throw new S3ClientException("InvalidArgument", "An object needs a name.");

    private static string RequireKeyId(string id) =>
        id.Length > 0 && id.All(static letter => letter is > ' ' and <= '~' and not ('/' or ','))
            ? id
            : throw new S3ClientException("InvalidArgument", "An access key is one word of ASCII characters, without slashes or commas.");

    /// <summary>Takes a step of a rewind. One that only brings back deleted objects has routes of its own.</summary>
    private Task<S3RewindBody> StepRewindAsync(
        string path, bool onlyDeleted, Dictionary<string, string> query, S3RewindBody rewind, CancellationToken cancellationToken)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(rewind with { Listed = null }, S3Json.Default.S3RewindBody);
        return PostRewindAsync(onlyDeleted ? $"{path}/deleted" : path, query, body, cancellationToken);
    }

    private async Task<S3RewindBody> PostRewindAsync(
        string path, Dictionary<string, string> query, byte[] body, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = _signer.CreateRequest(HttpMethod.Post, $"/_walrus/rewinds{path}", query, body: body);
        return ReadJson(
            await SendAsync(request, PageTimeout, cancellationToken), S3Json.Default.S3RewindBody, static rewind => rewind.BucketId > 0);
    }

    private async Task<S3SnapshotBody> RunLongAsync(string path, CancellationToken cancellationToken) => ReadJson(
        await SendLongAsync(HttpMethod.Post, path, body: null, cancellationToken), S3Json.Default.S3SnapshotBody,
        static snapshot => snapshot.Taken != default);

    /// <summary>Checks that the server responds, and then sends the request without a timeout.</summary>
    private async Task<byte[]> SendLongAsync(HttpMethod method, string path, byte[]? body, CancellationToken cancellationToken)
    {
        try
        {
            await SendAsync(HttpMethod.Get, "/_walrus/health", [], cancellationToken);
        }
        catch (S3ClientException ex) when (ex.Code is not null)
        {
            // Ignore an unhealthy status, because a server that has lost its database reports it until the server is restored.
        }

        using HttpRequestMessage request = _signer.CreateRequest(method, path, body: body);
        return await SendAsync(request, Timeout.InfiniteTimeSpan, cancellationToken);
    }

    private async Task<byte[]> SendAsync(
        HttpMethod method, string path, (string Name, string? Value)[] query, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = _signer.CreateRequest(
            method, path,
            query.Where(static pair => pair.Value is not null).ToDictionary(static pair => pair.Name, static pair => pair.Value!));
        return await SendAsync(request, RequestTimeout, cancellationToken);
    }

    private Task<byte[]> SendAsync(HttpRequestMessage request, TimeSpan timeout, CancellationToken cancellationToken) =>
        ExchangeAsync(request, timeout, static (answer, _, stop) => ReadAllAsync(answer, MaxAnswerBytes, stop), cancellationToken);

    private static async Task<byte[]> ReadAllAsync(HttpResponseMessage answer, int maxBytes, CancellationToken cancellationToken)
    {
        // In a response to HEAD, the content length is the object's length, and there is no body.
        if (answer.RequestMessage?.Method == HttpMethod.Head)
            return [];
        await answer.Content.LoadIntoBufferAsync(maxBytes, cancellationToken);
        return await answer.Content.ReadAsByteArrayAsync(cancellationToken);
    }

    private async Task<T> ExchangeAsync<T>(
        HttpRequestMessage request, TimeSpan timeout, Func<HttpResponseMessage, Action, CancellationToken, Task<T>> read,
        CancellationToken cancellationToken)
    {
        RequireKeyId(accessKey);
        using HttpClient http = new(network, disposeHandler: false) { Timeout = Timeout.InfiniteTimeSpan };
        using CancellationTokenSource limit = new(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            using HttpResponseMessage answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, either.Token);
            if (answer.IsSuccessStatusCode)
                return await read(answer, () => limit.CancelAfter(timeout), either.Token);
            if (request.Method == HttpMethod.Head)
                throw new S3ClientException($"{answer.StatusCode}", "S3 did not describe the object.");
            throw ReadError(await ReadAllAsync(answer, MaxAnswerBytes, either.Token)) ?? Foreign($"HTTP {(int)answer.StatusCode}");
        }
        catch (OperationCanceledException ex) when (!cancellationToken.IsCancellationRequested)
        {
            throw new S3ClientException(code: null, $"S3 at {Origin} did not respond within {timeout.TotalSeconds} s.", ex);
        }
        catch (Exception ex) when (ConnectionFailure.IsBroken(ex))
        {
            Exception cause = ex.InnerException is HttpRequestException ? ex : ex.GetBaseException();
            throw new S3ClientException(code: null, $"The connection to S3 at {Origin} failed: {cause.Message.TrimEnd('.')}.", ex);
        }
    }

    private void RequireEmpty(byte[] body)
    {
        if (body.Length > 0)
            throw Foreign("unexpected content");
    }

    private T ReadJson<T>(byte[] body, JsonTypeInfo<T> type, Func<T, bool> isComplete)
    {
        try
        {
            return JsonSerializer.Deserialize(body, type) is { } value && isComplete(value) ? value : throw Foreign("missing fields");
        }
        catch (JsonException)
        {
            throw Foreign("unexpected content");
        }
    }

    private static S3ClientException? ReadError(byte[] body) => ReadXml(body, "Error") is { } error && error.Element("Code") is { } code
        ? new S3ClientException(code.Value, error.Element("Message")?.Value ?? "The request was refused.")
        : null;

    private static XElement? ReadXml(byte[] body, string root)
    {
        try
        {
            using XmlReader reader = XmlReader.Create(new MemoryStream(body), new XmlReaderSettings { CheckCharacters = false });
            return reader.MoveToContent() == XmlNodeType.Element && reader.LocalName == root ? XElement.Load(reader) : null;
        }
        catch (XmlException)
        {
            return null;
        }
    }

    private S3ClientException Foreign(string sign) => new(code: null, $"{Origin} does not look like a Walrus S3 server: {sign}.");
}
