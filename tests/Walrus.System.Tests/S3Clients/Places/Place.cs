using System.Diagnostics;
using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;

namespace Walrus.System.Tests.S3Clients.Places;

/// <summary>A development network of real processes that serves S3. A killed process restarts with the same folder and ports.</summary>
public abstract class Place : IAsyncLifetime
{
    public const int Shards = 100;
    public const string AccessKey = "tester";

    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, Func<Task<ServerProcessHandle>>> _launchers = [];
    private readonly List<(string Name, ServerProcessHandle Process)> _launched = [];

    public int Nodes { get; init; } = 10;

    /// <summary>The length of a day in lifecycle rules.</summary>
    public string Day { get; init; } = "1d";

    /// <summary>Additional environment variables for every server.</summary>
    public Dictionary<string, string> Environment { get; } = [];

    /// <summary>The highest peak working set of any running server.</summary>
    public long PeakMemory => Servers.Max(name => Process.GetProcessById(Find(name).Id).PeakWorkingSet64);

    public string SecretKey { get; } = RandomNumberGenerator.GetHexString(40);

    /// <summary>The URL of the S3 endpoint, without a trailing slash.</summary>
    public string Endpoint { get; protected set; } = "";

    /// <summary>The certificate that clients must trust, or null if TLS is not used.</summary>
    public virtual string? CertificateFile => null;

    /// <summary>A client for the first gateway, which is used for the ledger API and the development controls.</summary>
    public HttpClient Gateway { get; } = new() { Timeout = TimeSpan.FromMinutes(5) };

    internal LedgerClient Ledger => new(Gateway);

    /// <summary>The names of the servers, in the order in which they were started.</summary>
    public IReadOnlyCollection<string> Servers => _launchers.Keys;

    public Address Account
    {
        get
        {
            using var account = Ed25519Account.FromSeed(Keys.Buckets());
            return account.Address;
        }
    }

    /// <summary>The last lines that each process has logged since it was ready.</summary>
    public string Log => string.Join('\n', _launched.SelectMany(static launch =>
        launch.Process.Output.SkipWhile(static line => line != "ready").Skip(1).Distinct()
            .TakeLast(200).Select(line => $"{launch.Name}: {line}")));

    protected string Folder => _folder.Path;

    private protected KeyRing Keys => new(Path.Combine(Folder, "keys"), seed: null);

    public abstract ValueTask InitializeAsync();

    public virtual async Task StartAsync(string name) => _launched.Add((name, await _launchers[name]()));

    public virtual Task KillAsync(string name) => Find(name).KillAsync();

    public async Task StopAsync(string name) => Assert.Equal(0, await Find(name).TerminateAsync());

    public async Task ControlAsync(string path, object? body = null)
    {
        using HttpResponseMessage answer = await Gateway.PostAsJsonAsync($"/dev/v1/{path}", body);
        if (!answer.IsSuccessStatusCode)
            throw new HttpRequestException($"{path}: {await answer.Content.ReadAsStringAsync()}", inner: null, answer.StatusCode);
    }

    /// <summary>Advances the network's clock, and waits for the background maintenance that becomes due.</summary>
    public Task AdvanceAsync(int minutes) => ControlAsync("clock/advance", new { seconds = 60 * minutes });

    public virtual HttpClient CreateHttpClient() => new();

    /// <summary>Creates an AWS SDK client with retries disabled, so that a test sees every failure.</summary>
    public AmazonS3Client CreateSdk() => new(new BasicAWSCredentials(AccessKey, SecretKey), new AmazonS3Config
    {
        ServiceURL = Endpoint,
        AuthenticationRegion = "us-east-1",
        DefaultConfigurationMode = DefaultConfigurationMode.Standard,
        ForcePathStyle = true,
        MaxErrorRetry = 0,
        HttpClientFactory = new Connections(this),
    });

    public virtual async ValueTask DisposeAsync()
    {
        foreach ((_, ServerProcessHandle process) in _launched)
            await process.DisposeAsync();
        Gateway.Dispose();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    protected Task AddServerAsync(string name, string[] arguments, Dictionary<string, string> environment) => AddProcessAsync(
        name,
        ["--data", Path.Combine(Folder, name), "--keys", Path.Combine(Folder, "keys"), "--dev", "true", "--s3-day", Day, .. arguments],
        environment);

    protected Task AddProcessAsync(string name, string[] arguments, Dictionary<string, string> environment)
    {
        (environment["Walrus__S3AccessKey"], environment["Walrus__S3SecretKey"]) = (AccessKey, SecretKey);
        _launchers[name] = () => ServerProcessHandle.StartAsync(arguments, environment.Concat(Environment).ToDictionary());
        return StartAsync(name);
    }

    private ServerProcessHandle Find(string name) => _launched.Last(launch => launch.Name == name).Process;

    private sealed class Connections(Place place) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => place.CreateHttpClient();

        public override string GetConfigUniqueString(IClientConfig clientConfig) => place.Endpoint;
    }
}

/// <summary>A single process that runs the nodes, the gateway and S3, using SQLite and plain HTTP.</summary>
public sealed class OneServer : Place
{
    public const string Name = "server";

    public override async ValueTask InitializeAsync()
    {
        int port = FreePorts.Take(2 + Nodes);
        (Gateway.BaseAddress, Endpoint) = (new Uri($"http://127.0.0.1:{port}"), $"http://127.0.0.1:{port + 1}");
        await AddServerAsync(
            Name,
            [
                "--roles", "node,gateway,s3", "--nodes", $"{Nodes}", "--shards", $"{Shards}",
                "--gateway-port", $"{port}", "--s3-port", $"{port + 1}", "--node-base-port", $"{port + 2}",
            ],
            environment: []);
    }
}
