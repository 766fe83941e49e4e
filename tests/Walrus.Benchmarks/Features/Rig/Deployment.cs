using System.Diagnostics;
using System.Text.Json.Nodes;
using Walrus.Benchmarks.Network;
using Walrus.Benchmarks.S3;
using Walrus.Support;

namespace Walrus.Benchmarks.Features.Rig;

/// <summary>A server on four folders as disks, with a client for each of its interfaces.</summary>
internal sealed class Deployment : IAsyncDisposable
{
    private const int Nodes = 4, Shards = 301;

    private readonly int _port;

    private Deployment(string folder, int port) => (Folder, _port) = (folder, port);

    public string Folder { get; }

    public string Data => Path.Combine(Folder, "data");

    /// <summary>The key file of an account with WAL.</summary>
    public string Wallet => Path.Combine(Data, "keys", "treasury.account.key");

    /// <summary>The options that tell a command which server to back up or restore.</summary>
    public string[] Options =>
    [
        "--data", Data, "--gateway-port", $"{Url.Port}", "--node-base-port", $"{Url.Port + 1}",
        "--dashboard-port", $"{Server.Dashboard.Port}", "--s3-port", $"{Server.Dashboard.Port + 1}",
    ];

    public ServerUnderTest Server { get; private set; } = null!;

    /// <summary>The cost of the first start.</summary>
    public Measurement Start { get; private set; } = null!;

    public HttpClient Http => Server.Gateway;

    public Uri Url => Http.BaseAddress!;

    public ThinS3Client S3 { get; private set; } = null!;

    /// <summary>Starts <c>walrus serve</c>. Only its sign-in is off, so that the pages need no browser.</summary>
    public static Task<Deployment> ServeAsync(string folder, int port, params string[] options) =>
        StartAsync(folder, port, [ServerUnderTest.Serve, .. CreateDisks(folder, Nodes), "--dashboard-sign-in", "false", .. options]);

    public static async Task<Deployment> StartAsync(string folder, int port, params string[] arguments)
    {
        Deployment deployment = new(folder, port);
        deployment.Start = await FamilyMeter.MeasureAsync("server start", () => deployment.LaunchAsync(arguments));
        return deployment;
    }

    public static string[] CreateDisks(string folder, int count) =>
    [
        // A server accepts a folder on the system's disk only if it has this subfolder.
        .. Enumerable.Range(1, count).Select(disk => Directory.CreateDirectory($"{folder}/disk-{disk}/slivers").Parent!.FullName),
    ];

    public async Task RestartAsync(params string[] arguments)
    {
        await Server.StopAsync();
        await DisposeAsync();
        await LaunchAsync(arguments);
    }

    public WalrusClient CreateClient(WalrusClientOptions? options = null)
    {
        options ??= new();
        options.Account = WalrusAccount.FromFile(Wallet);
        options.OnWarning = static _ => { };
        return new WalrusClient(Url, options);
    }

    /// <summary>Stores a blob through HTTP, and returns its id.</summary>
    public async Task<string> PutAsync(byte[] content, string query = "") =>
        IdOf(await SendAsync(new(HttpMethod.Put, $"/v1/blobs?{query}") { Content = new ByteArrayContent(content) }));

    public static string IdOf(JsonNode? stored) => (string)stored!["newlyCreated"]!["blobObject"]!["blobId"]!;

    public Task<JsonNode> GetAsync(string path) => SendAsync(new(HttpMethod.Get, path));

    /// <summary>Returns the status of the server's process, with its disks, jobs and journal.</summary>
    public async Task<JsonNode> GetProcessAsync() => (await GetAsync("/v1/network/status"))["processes"]![0]!;

    public async Task<JsonNode> SendAsync(HttpRequestMessage request)
    {
        using (request)
        {
            using HttpResponseMessage answer = await Http.SendAsync(request);
            string text = await answer.Content.ReadAsStringAsync();
            Check.That(answer.IsSuccessStatusCode, $"{request.RequestUri} succeeds, but it says {text}");
            return JsonNode.Parse(text)!;
        }
    }

    public async Task ReadAsync(string path, ReadOnlyMemory<byte> expected) =>
        await Check.SameAsync(expected, await Http.GetStreamAsync(path));

    /// <summary>Runs the <c>walrus</c> command against this server, and returns its JSON.</summary>
    public async Task<JsonNode> RunAsync(params string[] arguments) => JsonNode.Parse(await RunForTextAsync([.. arguments, "--json"]))!;

    private Task<string> RunForTextAsync(string[] arguments) =>
        RunProgramAsync("dotnet", [Path.Combine(AppContext.BaseDirectory, "walrus.dll"), .. arguments]);

    public async Task<string> RunProgramAsync(string program, string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments) { WorkingDirectory = Folder };
        start.Environment["WALRUS_URL"] = Url.ToString();
        start.Environment["WALRUS_WALLET"] = Wallet;
        start.Environment["XDG_DATA_HOME"] = Directory.CreateDirectory(Path.Combine(Folder, "user")).FullName;
        CommandRun run = await CommandRun.OfAsync(start);
        Check.That(run.ExitCode == 0, $"`{string.Join(' ', arguments)}` succeeds, but it says {run.Error}{run.Out}");
        return run.Out;
    }

    public async ValueTask DisposeAsync()
    {
        S3?.Dispose();
        await Server.DisposeAsync();
    }

    private async Task LaunchAsync(string[] arguments)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "Walrus.Server.dll");
        Server = await ServerUnderTest.StartAsync(program, Data, Nodes, Shards, _port, arguments);
        S3 = new ThinS3Client(S3UnderTest.ReadVariables(Data));
    }
}
