using System.Net;
using Microsoft.Extensions.Configuration;
using Walrus.Client.S3;
using Walrus.Hosting.Backups;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Backups;

/// <summary>A small network with S3 that can be stopped, backed up, restored and started again.</summary>
internal sealed class BackupNetwork : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly int _s3Port = FreePorts.Take();
    private readonly SocketsHttpHandler _connections = new();
    private HostedServer? _server;

    public ServerPorts Ports { get; } = ServerPorts.Find();

    /// <summary>The name of the data folder. A change applies to the next start or command.</summary>
    public string DataName { get; set; } = "data";

    public string Data => PathOf(DataName);

    /// <summary>The options other than the data folder and the ports. A change applies to the next start or command.</summary>
    public List<string> Options { get; } = ["--nodes", "4", "--shards", "10"];

    public Dictionary<string, string> Environment { get; } = [];

    /// <summary>What the operator types when a command asks. If it is null, there is no terminal.</summary>
    public string? Answer { get; set; }

    public HttpClient Gateway => _server!.Gateway;

    public IServiceProvider Services => _server!.Services;

    public Uri S3Url => RootKey.Endpoint;

    public S3Client Management
    {
        get
        {
            (Uri endpoint, string accessKey, string secretKey) = RootKey;
            return new S3Client(_connections, endpoint, accessKey, secretKey, TimeProvider.System);
        }
    }

    public IEnumerable<string> Arguments =>
        ServerProcessHandle.Arguments(Ports, Data, ["--roles", "node,gateway,s3", "--dev", "true", "--s3-port", $"{_s3Port}", .. Options]);

    private (Uri Endpoint, string AccessKey, string SecretKey) RootKey
    {
        get
        {
            Dictionary<string, string> variables = new S3Probe(Data).Variables;
            return (new Uri(variables["AWS_ENDPOINT_URL"]), variables["AWS_ACCESS_KEY_ID"], variables["AWS_SECRET_ACCESS_KEY"]);
        }
    }

    public string PathOf(string name) => Path.Combine(_folder.Path, name);

    public async Task StartAsync() => _server = await HostedServer.StartAsync(Arguments, Environment);

    public Task StopAsync() => Interlocked.Exchange(ref _server, null)!.StopAsync();

    /// <summary>Runs <c>backup</c> or <c>restore</c> in this process, with the server's options.</summary>
    public async Task<CommandRun> TryAsync(string command, string archive, params string[] more)
    {
        using StringWriter output = new(), error = new();
        Dictionary<string, string?> settings = Environment.ToDictionary(
            static pair => pair.Key.Replace("__", ":", StringComparison.Ordinal), static string? (pair) => pair.Value);
        BackupCommands commands = new(output, error, () => new ConfigurationBuilder().AddInMemoryCollection(settings))
        {
            ReadAnswer = Answer is { } answer ? () => answer : null,
        };
        int code = await commands.InvokeAsync([command, PathOf(archive), .. Arguments, .. more]);
        return new CommandRun(code, output.ToString(), error.ToString());
    }

    /// <inheritdoc cref="TryAsync"/>
    public async Task<CommandRun> RunAsync(string command, string archive, params string[] more)
    {
        CommandRun run = await TryAsync(command, archive, more);
        Assert.True(run.ExitCode == 0, run.Error);
        return run;
    }

    /// <summary>Advances the clock, and waits until S3's maintenance has run.</summary>
    public async Task AdvanceAsync(TimeSpan time)
    {
        using HttpResponseMessage moved = await Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { seconds = (long)time.TotalSeconds });
        Assert.True(moved.IsSuccessStatusCode, await moved.Content.ReadAsStringAsync());
    }

    public async Task CreateBucketsAsync()
    {
        await Management.CreateBucketAsync("private", isPublic: false, CancellationToken.None);
        await Management.CreateBucketAsync("public", isPublic: true, CancellationToken.None);
    }

    /// <summary>Sends a PUT request that must succeed. The path may end in a subresource, such as <c>?policy</c>.</summary>
    public Task PutAsync(string path, byte[] bytes) => RequireAsync(HttpMethod.Put, path, bytes);

    public Task DeleteAsync(string path) => RequireAsync(HttpMethod.Delete, path, body: null);

    public async Task AssertReadsAsync(IEnumerable<KeyValuePair<string, byte[]>> objects)
    {
        foreach ((string path, byte[] bytes) in objects)
            Assert.Equal(bytes, await RequireAsync(HttpMethod.Get, path, body: null));
    }

    public async Task<(HttpStatusCode Status, byte[] Body)> SendAsync(HttpMethod method, string path, byte[]? body = null)
    {
        (Uri endpoint, string accessKey, string secretKey) = RootKey;
        using HttpClient http = new();
        S3Signer signer = new(endpoint, accessKey, secretKey, TimeProvider.System);
        string[] target = path.Split('?');
        Dictionary<string, string> query = target.Skip(1).ToDictionary(static name => name, static _ => "");
        using HttpRequestMessage request = signer.CreateRequest(method, target[0], query, body: body);
        using HttpResponseMessage response = await http.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsByteArrayAsync());
    }

    /// <summary>Returns the findings of <c>walrus s3 verify</c>, keyed by object path.</summary>
    public async Task<Dictionary<string, S3FindingBody>> VerifyAsync()
    {
        List<S3VerifiedBody> pages = [];
        await Management.VerifyAsync(bucket: null, pages.Add, CancellationToken.None);
        return pages.SelectMany(static page => page.Findings).DistinctBy(PathOf).ToDictionary(PathOf);

        static string PathOf(S3FindingBody finding) => $"/{finding.Bucket}/{finding.Key}";
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
            await _server.DisposeAsync();
        _connections.Dispose();
        _folder.Dispose();
    }

    private async Task<byte[]> RequireAsync(HttpMethod method, string path, byte[]? body)
    {
        (HttpStatusCode status, byte[] answer) = await SendAsync(method, path, body);
        if (status >= HttpStatusCode.Ambiguous)
            Assert.Fail($"{method} {path}: {status} {System.Text.Encoding.UTF8.GetString(answer)}");
        return answer;
    }
}
