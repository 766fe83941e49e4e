using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using System.Xml.Linq;
using Walrus.Client.Buffers;
using Walrus.Client.Http;
using Walrus.Client.S3;
using Walrus.Core.Encoding;
using static Walrus.Hosting.Backups.Targets.BucketConnection;

namespace Walrus.Hosting.Backups.Targets;

/// <summary>A target in a bucket of any S3 service. Only <see cref="DeleteAsync"/> needs more than to list, get and put.</summary>
internal sealed class BucketStore(BucketConnection connection, string bucket, string root) : ITargetStore
{
    public const string Scheme = "s3://";

    private const int PartBytes = 8 << 20, MaxParts = 10_000;

    private volatile bool _lacksConditions;

    public string Place => $"{Scheme}{bucket}/{root}".TrimEnd('/');

    /// <summary>Connects to <c>s3://BUCKET/PREFIX</c> with the variables of AWS's tools. The endpoint has no default.</summary>
    public static BucketStore Connect(string url, Func<string, string?> variables, TimeProvider time)
    {
        string address = Find("AWS_ENDPOINT_URL_S3") ?? Require("AWS_ENDPOINT_URL");
        if (!Uri.TryCreate(address, UriKind.Absolute, out Uri? endpoint)
            || endpoint is not { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "" })
            throw new BackupException("AWS_ENDPOINT_URL must have only a scheme, a host and a port, as in https://s3.example.com.");

        S3Signer signer = new(endpoint, Require("AWS_ACCESS_KEY_ID"), Require("AWS_SECRET_ACCESS_KEY"), time)
        {
            Region = Find("AWS_REGION") ?? Find("AWS_DEFAULT_REGION") ?? SignatureV4.DefaultRegion,
        };
        (string name, string prefix) = Split(url);
        HttpMessageHandler network = HttpHandlers.Create(static sockets => sockets.AllowAutoRedirect = false);
        return new BucketStore(new BucketConnection(network, signer, name, Find("AWS_SESSION_TOKEN"), time), name, prefix);

        string? Find(string variable) => variables(variable)?.Trim() is { Length: > 0 } value ? value : null;

        string Require(string variable) => Find(variable) ?? throw new BackupException(
            $"{variable} is not set. A bucket needs AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.");
    }

    /// <summary>Returns the bucket and the prefix of a URL. A prefix that is not empty ends with a slash.</summary>
    public static (string Bucket, string Root) Split(string url) =>
        url[Scheme.Length..].Split('/', StringSplitOptions.RemoveEmptyEntries) is [var name, .. var folders]
            ? (name, string.Concat(folders.Select(static folder => $"{folder}/")))
            : throw new BackupException($"The URL names no bucket. Write {Scheme}BUCKET/PREFIX.");

    public async IAsyncEnumerable<string> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        BucketRequest request = new(HttpMethod.Get, "") { Query = new() { ["list-type"] = "2", ["prefix"] = root + prefix } };
        while (true)
        {
            XElement page = await UseAsync(() => connection.QueryAsync(request, "ListBucketResult", cancellationToken));
            foreach (string key in ListChildren(page, "Contents").Select(static item => FindText(item, "Key")).OfType<string>())
                yield return key[root.Length..];
            if (FindText(page, "IsTruncated") != "true")
                yield break;
            request.Query["continuation-token"] = FindText(page, "NextContinuationToken")
                ?? throw new BackupException($"The target {Place} does not say how its listing continues.");
        }
    }

    public Task<T?> ReadAsync<T>(string name, Func<long, FillBuffer, Task<T>> read, CancellationToken cancellationToken) where T : class =>
        UseAsync<T?>(async () =>
        {
            try
            {
                BucketRequest request = new(HttpMethod.Get, root + name);
                return await connection.SendAsync(request, (answer, renew) => ReadBodyAsync(answer, renew, read), cancellationToken);
            }
            catch (BucketRefusedException refusal) when (refusal.Code == "NoSuchKey")
            {
                return null;
            }
            catch (IOException ex) when (ex.InnerException is BucketRefusedException && TargetNames.FindCopy(name) is not null)
            {
                // An outage must not make anybody give a blob up, so only the operator may decide that this one is lost.
                throw new IOException($"{ex.Message} If only {root}{name} fails, delete it, and it counts as missing.", ex);
            }
        });

    // The parts of a killed upload are invisible, and only a lifecycle rule or a key that may abort uploads can remove them.
    public Task PrepareAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<bool> AddAsync(string name, IBlobSource content, CancellationToken cancellationToken) => UseAsync(async () =>
    {
        try
        {
            await (content.Length <= PartBytes
                ? PutAsync(name, content, cancellationToken)
                : PutInPartsAsync(name, content, cancellationToken));
            return true;
        }
        catch (BucketRefusedException refusal) when (refusal.Status == HttpStatusCode.PreconditionFailed)
        {
            return false;
        }
    });

    public Task DeleteAsync(string name, CancellationToken cancellationToken) =>
        UseAsync(() => SendAsync(new BucketRequest(HttpMethod.Delete, root + name), cancellationToken));

    public void Sync() { }

    public void Dispose() => connection.Dispose();

    private static async Task<T> ReadBodyAsync<T>(
        HttpResponseMessage answer, Func<CancellationToken> renew, Func<long, FillBuffer, Task<T>> read)
    {
        long length = answer.Content.Headers.ContentLength ?? throw new HttpRequestException("The answer has no length.");
        await using Stream body = await answer.Content.ReadAsStreamAsync(renew());
        return await read(length, async buffer =>
        {
            try
            {
                await body.ReadExactlyAsync(buffer, renew());
            }
            catch (IOException exception)
            {
                throw new HttpRequestException(exception.Message, exception);
            }
        });
    }

    private async Task PutAsync(string name, IBlobSource content, CancellationToken cancellationToken)
    {
        using PooledBytes body = PooledBytes.Rent((int)content.Length);
        content.Read(0, body.Memory.Span);
        await CreateAsync(
            name, new BucketRequest(HttpMethod.Put, root + name) { Body = body.Memory },
            request => SendAsync(request, cancellationToken), cancellationToken);
    }

    private async Task PutInPartsAsync(string name, IBlobSource content, CancellationToken cancellationToken)
    {
        BucketRequest post = new(HttpMethod.Post, root + name) { Query = new() { ["uploads"] = "" } };
        string upload = FindText(await connection.QueryAsync(post, "InitiateMultipartUploadResult", cancellationToken), "UploadId") ?? "";
        int partBytes = (int)Math.Max(PartBytes, content.Length / MaxParts + 1);
        using PooledBytes buffer = PooledBytes.Rent(partBytes);
        XElement parts = new("CompleteMultipartUpload");
        for (long offset = 0, number = 1; offset < content.Length; offset += partBytes, number++)
        {
            Memory<byte> part = buffer.Memory[..(int)Math.Min(partBytes, content.Length - offset)];
            content.Read(offset, part.Span);
            BucketRequest put = new(HttpMethod.Put, post.Key) { Query = new() { ["uploadId"] = upload, ["partNumber"] = $"{number}" } };
            string? tag = await SendAsync(put with { Body = part }, cancellationToken);
            parts.Add(new XElement("Part", new XElement("PartNumber", number), new XElement("ETag", tag)));
        }

        await CreateAsync(
            name, post with { Query = new() { ["uploadId"] = upload }, Body = Encoding.UTF8.GetBytes(parts.ToString()) },
            request => connection.QueryAsync(request, "CompleteMultipartUploadResult", cancellationToken), cancellationToken);
    }

    /// <summary>Sends the request that makes a file appear. A service without conditional writes is first asked for the name.</summary>
    private async Task CreateAsync(string name, BucketRequest request, Func<BucketRequest, Task> send, CancellationToken cancellationToken)
    {
        if (!_lacksConditions)
        {
            try
            {
                await send(request with { IsExclusive = true });
                return;
            }
            catch (BucketRefusedException refusal) when (refusal.Status == HttpStatusCode.NotImplemented)
            {
                _lacksConditions = true;
            }
        }

        if (await ListAsync(name, cancellationToken).ContainsAsync(name, cancellationToken: cancellationToken))
            throw new BucketRefusedException(HttpStatusCode.PreconditionFailed, "PreconditionFailed", "The key exists.");
        await send(request);
    }

    /// <summary>Sends a request, and returns the ETag of the answer.</summary>
    private Task<string?> SendAsync(BucketRequest request, CancellationToken cancellationToken) => connection.SendAsync(
        request,
        static (answer, _) => Task.FromResult(answer.Headers.NonValidated.TryGetValues("ETag", out var tag) ? tag.ToString() : null),
        cancellationToken);

    private async Task<T> UseAsync<T>(Func<Task<T>> use)
    {
        try
        {
            return await use();
        }
        catch (Exception exception) when (exception is BucketRefusedException or IOException)
        {
            throw new BackupException($"The target {Place} cannot be used: {exception.Message}", exception);
        }
    }
}
