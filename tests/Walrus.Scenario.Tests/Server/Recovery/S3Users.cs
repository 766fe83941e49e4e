using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Xml.Linq;
using Walrus.Client.S3;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Sends S3 requests to a server, and records which changes the server acknowledged.</summary>
internal sealed class S3Users(string data) : IDisposable
{
    public const string Bucket = "confidential";
    public const int Small = 1000, Large = 300_000;

    private const string KeyPolicy = """{"Statement": {"Effect": "Allow", "Action": "s3:GetObject", "Resource": "*"}}""";
    private const string Policy =
        """{"Statement":{"Effect":"Deny","Principal":"*","Action":"s3:PutObject","Resource":"arn:aws:s3:::vault/closed"}}""";

    private readonly SocketsHttpHandler _connections = new();
    private readonly ConcurrentDictionary<string, byte[]?> _objects = [];
    private (S3KeyBody Key, string[] Versions)? _settings;
    private readonly ConcurrentDictionary<string, string> _keyNames = [];
    private readonly ConcurrentDictionary<string, bool> _held = [];
    private int _seed;

    public int Count => _objects.Count;

    /// <summary>The clock that dates the signatures.</summary>
    public TimeProvider Clock { get; set; } = TimeProvider.System;

    public S3Client Management => new(_connections, Url, Root["AWS_ACCESS_KEY_ID"], Root["AWS_SECRET_ACCESS_KEY"], Clock);

    private Dictionary<string, string> Root => field ??= new S3Probe(data).Variables;

    private Uri Url => new(Root["AWS_ENDPOINT_URL"]);

    /// <summary>Continues at another address, with the same keys.</summary>
    public void MoveTo(Uri url) => Root["AWS_ENDPOINT_URL"] = $"{url}";

    public Task CreateBucketAsync(bool isPublic = false) => Management.CreateBucketAsync(Bucket, isPublic, CancellationToken.None, "full");

    public async Task PutAsync(string key, int length, Dictionary<string, string>? headers = null)
    {
        byte[] content = Bytes.Random(Interlocked.Increment(ref _seed), length);
        Forget(key);
        await RequireAsync(HttpMethod.Put, $"/{Bucket}/{key}", content, headers);
        _objects[key] = content;
    }

    /// <summary>Stores an object that is not verified later. Returns false if the server refuses it.</summary>
    public async Task<bool> TryPutAsync(string key, int length) =>
        (await SendAsync(HttpMethod.Put, $"/{Bucket}/{key}", Bytes.Random(Interlocked.Increment(ref _seed), length))).Status
        == HttpStatusCode.OK;

    /// <summary>Turns Object Lock on for the bucket, and stores an object in compliance mode.</summary>
    public async Task PutLockedAsync(string key, int length)
    {
        await EnableLocksAsync();
        await PutAsync(key, length, CreateLockHeaders());
    }

    public Task LockAsync(string key)
    {
        string terms = $"<Mode>COMPLIANCE</Mode><RetainUntilDate>{DateTime.UtcNow.AddDays(20):s}Z</RetainUntilDate>";
        return RequireAsync(HttpMethod.Put, $"/{Bucket}/{key}?retention=", Encoding.UTF8.GetBytes($"<Retention>{terms}</Retention>"));
    }

    public async Task EnableLocksAsync()
    {
        await RequireAsync(
            HttpMethod.Put, $"/{Bucket}?versioning=", [.. "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"u8]);
        await RequireAsync(
            HttpMethod.Put, $"/{Bucket}?object-lock=",
            [.. "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>"u8]);
    }

    public Task CloseBucketAsync() => RequireAsync(HttpMethod.Delete, $"/{Bucket}?policy=");

    public async Task PutBothSizesAsync(string prefix)
    {
        await PutAsync($"{prefix}-large", Large);
        await PutAsync($"{prefix}-small", Small);
    }

    public async Task DeleteAsync(string key)
    {
        Forget(key);
        await RequireAsync(HttpMethod.Delete, $"/{Bucket}/{key}");
        _objects[key] = null;
    }

    /// <summary>Creates two versions of an object, a lock, a policy and an access key.</summary>
    public async Task ChangeSettingsAsync()
    {
        await RequireAsync(HttpMethod.Put, "/vault", headers: new() { ["x-amz-bucket-object-lock-enabled"] = "true" });
        await RequireAsync(HttpMethod.Put, "/held", headers: new() { ["x-amz-bucket-object-lock-enabled"] = "true" });
        await RequireAsync(HttpMethod.Put, "/vault/deed", [1]);
        await RequireAsync(HttpMethod.Put, "/vault/deed", [2], CreateLockHeaders());
        await RequireAsync(HttpMethod.Put, "/vault?policy=", Encoding.UTF8.GetBytes(Policy));
        S3KeyBody key = await Management.CreateKeyAsync(new("reader", Policy: KeyPolicy), CancellationToken.None);
        _settings = (key, await ListVersionsAsync());
    }

    /// <summary>Creates a key and renames it, and puts a legal hold on a new object. Call <c>ChangeSettingsAsync</c> first.</summary>
    public async Task ChangeKeyAndLockAsync(string name)
    {
        S3KeyBody key = await Management.CreateKeyAsync(new($"new-{name}"), CancellationToken.None);
        await RequireAsync(HttpMethod.Patch, $"/_walrus/keys/{key.AccessKey}", Encoding.UTF8.GetBytes($$"""{"name":"{{name}}"}"""));
        _keyNames[key.AccessKey] = name;
        await RequireAsync(HttpMethod.Put, $"/held/{name}", [1]);
        await RequireAsync(HttpMethod.Put, $"/held/{name}?legal-hold=", [.. "<LegalHold><Status>ON</Status></LegalHold>"u8]);
        _held[name] = true;
    }

    /// <summary>Excludes an object from later verification.</summary>
    public void Forget(string key) => _objects.TryRemove(key, out _);

    public async Task<HttpStatusCode> FindAsync(string key) => (await SendAsync(HttpMethod.Get, $"/{Bucket}/{key}")).Status;

    /// <summary>Waits until S3 serves requests, and then verifies every acknowledged change.</summary>
    public async Task VerifyAsync()
    {
        await Until("S3 serves requests", async () => await FindAsync("any") != HttpStatusCode.ServiceUnavailable);
        foreach ((string key, byte[]? content) in _objects)
        {
            if (content is null)
                Assert.Equal((key, HttpStatusCode.NotFound), (key, await FindAsync(key)));
            else
                Assert.Equal(content, await RequireAsync(HttpMethod.Get, $"/{Bucket}/{key}"));
        }

        if (_settings is not ({ } accessKey, { } versions))
            return;
        var keys = (await Management.ListKeysAsync(CancellationToken.None)).ToDictionary(static key => key.AccessKey);
        Assert.All(_keyNames, renamed => Assert.Equal(renamed.Value, keys.GetValueOrDefault(renamed.Key)?.Name));
        foreach (string name in _held.Keys)
            Assert.Contains(">ON<", Encoding.UTF8.GetString(await RequireAsync(HttpMethod.Get, $"/held/{name}?legal-hold=")));
        Assert.Equal(versions, await ListVersionsAsync());
        Assert.Equal([1], await RequireAsync(HttpMethod.Get, $"/vault/deed?versionId={versions[1]}"));
        Assert.Equal([2], (await SendAsync(HttpMethod.Get, "/vault/deed", key: accessKey)).Body);
        Assert.Equal(HttpStatusCode.Forbidden, (await SendAsync(HttpMethod.Get, "/vault", key: accessKey)).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await SendAsync(HttpMethod.Delete, $"/vault/deed?versionId={versions[0]}")).Status);
        Assert.Equal(Policy, Encoding.UTF8.GetString(await RequireAsync(HttpMethod.Get, "/vault?policy=")));
    }

    public void Dispose() => _connections.Dispose();

    public static Dictionary<string, string> CreateLockHeaders() => new()
    {
        ["x-amz-object-lock-mode"] = "COMPLIANCE",
        ["x-amz-object-lock-retain-until-date"] = $"{DateTime.UtcNow.AddDays(20):s}Z",
    };

    private async Task<string[]> ListVersionsAsync()
    {
        XElement list = XElement.Parse(Encoding.UTF8.GetString(await RequireAsync(HttpMethod.Get, "/vault?versions=")));
        return [.. from element in list.Descendants() where element.Name.LocalName == "VersionId" select element.Value];
    }

    private async Task<byte[]> RequireAsync(HttpMethod method, string path, byte[]? body = null, Dictionary<string, string>? headers = null)
    {
        (HttpStatusCode status, byte[] answer) = await SendAsync(method, path, body, headers);
        if (status >= HttpStatusCode.Ambiguous)
            Assert.Fail($"{method} {path}: {status} {Encoding.UTF8.GetString(answer)}");
        return answer;
    }

    private async Task<(HttpStatusCode Status, byte[] Body)> SendAsync(
        HttpMethod method, string path, byte[]? body = null, Dictionary<string, string>? headers = null, S3KeyBody? key = null)
    {
        string[] parts = path.Split('?', '=');
        Dictionary<string, string> query = parts is [_, var name, var value] ? new() { [name] = value } : [];
        S3Signer signer =
            new(Url, key?.AccessKey ?? Root["AWS_ACCESS_KEY_ID"], key?.SecretKey ?? Root["AWS_SECRET_ACCESS_KEY"], Clock);
        using HttpClient http = new(_connections, disposeHandler: false);
        using HttpRequestMessage request = signer.CreateRequest(method, parts[0], query, headers, body);
        using HttpResponseMessage response = await http.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsByteArrayAsync());
    }
}
