using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using Walrus.Cli.Development;
using Walrus.Client.S3;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Scenario.Tests.Cli.S3;

/// <summary>Tests the commands against a server process. There is only one test, because each server start takes several seconds.</summary>
[Needs(Tool.Shell)]
public sealed class S3ServerTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly int _port = FreePorts.Take();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    private string Endpoint => $"http://127.0.0.1:{_port}";

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Suite(Suite.Backups)]
    public async Task Buckets_keys_and_objects_can_be_restored_after_the_database_is_lost()
    {
        Dictionary<string, byte[]> objects =
            new() { ["/photos/a b+é"] = [1, 2, 3], ["/photos/large"] = RandomNumberGenerator.GetBytes(90_000) };
        S3Signer signer;
        await using (ServerProcessHandle server = await StartAsync())
        {
            await FindServerAsync(server);
            await ManageBucketsAsync();
            await ChangeBucketAsync();
            await ManageKeysAsync();
            JsonElement key = (await RunAsync("key create --bucket photos --json")).Json();
            signer = new(
                new Uri(Endpoint), key.GetProperty("accessKey").GetString()!,
                key.GetProperty("secretKey").GetString()!, TimeProvider.System);
            foreach ((string path, byte[] bytes) in objects)
                (await _http.SendAsync(signer.CreateRequest(HttpMethod.Put, path, body: bytes))).EnsureSuccessStatusCode();
            Assert.Equal(2, (await RunAsync("snapshot --json")).Json().GetProperty("objects").GetInt32());
            (await RunAsync("restore")).AssertFails(1, "DatabaseIsCurrent: ");

            // This object is included only in the snapshot that a clean shutdown takes.
            (await _http.SendAsync(signer.CreateRequest(HttpMethod.Put, "/photos/last", body: objects["/photos/last"] = [4])))
                .EnsureSuccessStatusCode();
            Assert.Equal(0, await server.TerminateAsync());
        }

        Directory.Delete(_folder.Of("data/s3"), recursive: true);
        await using ServerProcessHandle again = await StartAsync();
        Assert.Equal(
            HttpStatusCode.ServiceUnavailable, (await _http.SendAsync(signer.CreateRequest(HttpMethod.Get, "/photos/large"))).StatusCode);
        (await RunAsync("status")).AssertFails(1, "ServiceUnavailable: ", "walrus s3 restore");

        // A slow restore reports its progress on standard error.
        JsonElement restored = JsonElement.Parse((await RunAsync("restore --json")).Out);
        Assert.Equal((2, 3), (restored.GetProperty("buckets").GetInt32(), restored.GetProperty("objects").GetInt32()));
        foreach ((string path, byte[] bytes) in objects)
            Assert.Equal(bytes, await _http.GetByteArrayAsync(signer.Presign(HttpMethod.Get, path, TimeSpan.FromMinutes(5))));
        Assert.Matches(@"epochs covered +\d+\nlast snapshot +\d{4}-", (await RunAsync("status")).Out);
        await VerifyAsync(again);
    }

    private async Task VerifyAsync(ServerProcessHandle server)
    {
        Assert.Matches(@"^keys +3\nlost +0\nat risk +0\n$", (await RunAsync("verify")).Out);
        CliRun read = await RunAsync("verify --read --rate 1GiB");
        Assert.Matches(@"^keys +3\nlost +0\nat risk +0\nread +[1-9].*B\n$", read.Out);
        Assert.StartsWith("Read 0 ", read.Error, StringComparison.Ordinal);
        Assert.Equal((2, 2), ((await RunAsync("verify --rate 1GiB")).ExitCode, (await RunAsync("verify --read --rate 1")).ExitCode));
        (await RunAsync("verify --bucket unknown")).AssertFails(1, "NoSuchBucket: ");

        (await server.Gateway.PostAsync("/dev/v1/nodes/0/stop", content: null)).EnsureSuccessStatusCode();
        CliRun run = await RunAsync("verify --bucket photos");
        Assert.Equal(1, run.ExitCode);
        Assert.Matches(@"at risk +photos/large \(version \w+\) +only 0 of 10 shards have the blob, and 10 do not respond", run.Out);
    }

    private async Task FindServerAsync(ServerProcessHandle server)
    {
        ServerBanner banner = new();
        server.Output.ToList().ForEach(banner.Read);
        Assert.Equal((Endpoint, _folder.Of("data")), (banner.S3Url, banner.S3Folder));
        Assert.Equal(await RunAsync("env"), await S3Run.OfAsync("env", "--url", banner.Url!));
        CliRun session = await S3Run.InShellAsync(
            _folder.Path, """eval "$(walrus s3 env)" && walrus s3 status --json --endpoint-url "$AWS_ENDPOINT_URL" """);
        Assert.True(session.Json().GetProperty("key").GetProperty("isRoot").GetBoolean());
    }

    private async Task ManageBucketsAsync()
    {
        (await RunAsync("bucket create photos")).AssertDone();
        (await RunAsync("bucket create site --public")).AssertDone();
        (await RunAsync("bucket create site")).AssertFails(1, "BucketAlreadyOwnedByYou: ", "stays public");
        (await RunAsync("bucket create photos/object")).AssertFails(1, "InvalidBucketName: ");
        Assert.Matches("photos +admin +private .*\nsite +admin +public ", (await RunAsync("bucket list")).Out);
        Assert.Equal(
            [false, true],
            (await RunAsync("bucket list --json")).Json().EnumerateArray()
                .Select(static bucket => bucket.GetProperty("isPublic").GetBoolean()));
    }

    private async Task ChangeBucketAsync()
    {
        (await RunAsync("bucket set photos")).AssertFails(2, "Name a setting");
        (await RunAsync("bucket set photos --cors-origin app.example")).AssertFails(2, "an origin such as");
        (await RunAsync("bucket set absent --quota 1KiB")).AssertFails(1, "NoSuchBucket: ");
        (await RunAsync("bucket set photos --quota 1KiB --versioning on --cors-origin https://app.example/")).AssertDone();
        Assert.Equal(1024, (await RunAsync("bucket list --json")).Json().EnumerateArray()
            .Single(static bucket => bucket.GetProperty("name").GetString() == "photos").GetProperty("quotaBytes").GetInt64());
        Assert.True(await MayCallAsync("https://app.example"));
        Assert.False(await MayCallAsync("https://other.example"));
        (await RunAsync("bucket set photos --quota none --cors-origin none")).AssertDone();
        Assert.DoesNotContain("quotaBytes", (await RunAsync("bucket list --json")).Out, StringComparison.Ordinal);

        async Task<bool> MayCallAsync(string origin)
        {
            using HttpRequestMessage preflight = new(HttpMethod.Options, $"{Endpoint}/photos/key");
            preflight.Headers.Add("Origin", origin);
            preflight.Headers.Add("Access-Control-Request-Method", "PUT");
            using HttpResponseMessage answer = await _http.SendAsync(preflight, TestContext.Current.CancellationToken);
            return answer.IsSuccessStatusCode;
        }
    }

    private async Task ManageKeysAsync()
    {
        CliRun created = await RunAsync("key create --user zoë --bucket notes --read-only --json");
        Assert.Contains("The bucket 'notes' does not exist yet", created.Error, StringComparison.Ordinal);
        string id = JsonElement.Parse(created.Out).GetProperty("accessKey").GetString()!;
        Assert.Matches($"{id} +zoë +reads notes ", (await RunAsync("key list")).Out);
        (await RunAsync($"key delete {id}")).AssertDone();
        (await RunAsync($"key delete {id}")).AssertFails(1, "NoSuchEntity: ", id);
        Assert.False(Assert.Single((await RunAsync("key list --json")).Json().EnumerateArray()).TryGetProperty("secretKey", out _));
    }

    private Task<CliRun> RunAsync(string arguments) => S3Run.OfAsync([.. arguments.Split(' '), "--data", _folder.Of("data")]);

    private Task<ServerProcessHandle> StartAsync() =>
        ServerProcessHandle.StartAsync(
            _ports, _folder.Of("data"), "--roles", "node,gateway,s3", "--dev", "true", "--nodes", "1", "--shards", "10", "--s3-port",
            $"{_port}");
}
