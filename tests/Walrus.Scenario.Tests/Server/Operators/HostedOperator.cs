using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Consensus;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Operators;

/// <summary>
/// An in-process operator that is set up as described in <c>docs/run/operators.md</c>. Tests can make its network links and its disk fail.
/// </summary>
internal sealed class HostedOperator(HostedOperators network, string name)
{
    private readonly int _gatewayPort = FreePorts.Take(), _s3Port = FreePorts.Take();
    private HostedServer? _server;

    public string Name => name;

    public Uri NodeUrl { get; set; } = new($"https://127.0.0.1:{FreePorts.Take()}");

    public string GatewayUrl => $"http://127.0.0.1:{_gatewayPort}";

    public string Keys => PathOf("keys");

    public string Data => PathOf("data");

    public string PublicFile => PathOf("public.json");

    public HostedServer Server => _server ?? throw new InvalidOperationException($"{name} does not run.");

    public LedgerReplica Ledger => Server.Services.GetRequiredService<LedgerReplica>();

    public ulong Height => Ledger.Read(static machine => machine.Head.Height);

    public bool HasS3 { get; set; }

    /// <summary>Whether all requests to and from the other operators are dropped.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>Whether this operator cannot download blocks, although the others can reach it.</summary>
    public bool GetsNoBlocks { get; set; }

    public bool IsJournalFull { get; set; }

    public Task<JsonElement> InitAsync() => HostedOperators.RunAsync(
        "operator", "init", "--keys", Keys, "--name", name, "--url", $"{NodeUrl}", "--capacity", "10GB", "--out", PublicFile);

    public async Task StartAsync(params string[] more)
    {
        string[] roles = HasS3 ? ["--roles", "node,gateway,s3", "--s3-port", $"{_s3Port}"] : ["--roles", "node,gateway"];
        string[] files = ["--genesis", network.Genesis, "--keys", Keys, "--data", Data];
        _server = await HostedServer.StartAsync(
            [.. files, .. roles, "--gateway-port", $"{_gatewayPort}", "--dev", "false", .. more], environment: null, AddFaults);
    }

    public Task StopAsync() => Interlocked.Exchange(ref _server, null)?.StopAsync() ?? Task.CompletedTask;

    public async Task WipeAsync()
    {
        await StopAsync();
        Directory.Delete(Data, recursive: true);
    }

    /// <summary>Runs a command against this operator's gateway.</summary>
    public Task<JsonElement> RunAsync(params string[] arguments) => HostedOperators.RunAsync([.. arguments, "--url", GatewayUrl]);

    public async Task<NetworkStatusBody> GetStatusAsync() =>
        ApiJson.Read<NetworkStatusBody>(JsonElement.Parse((await HostedCommand.RunAsync("status", "--url", GatewayUrl, "--json")).Out));

    public async Task<(HttpStatusCode Code, string Body)> GetAsync(string path)
    {
        using HttpResponseMessage response = await Server.Gateway.GetAsync(new Uri(path, UriKind.Relative));
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Returns the names of the problems that <c>/health</c> reports.</summary>
    public async Task<string[]> GetProblemsAsync() =>
        [.. (await GetAsync("/health")).Body.Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1).Select(NameOf)];

    public async Task<(BlobId Id, byte[] Bytes)> StoreAsync()
    {
        byte[] bytes = RandomNumberGenerator.GetBytes(2000);
        return ((await new WalrusTestClient(Server.Gateway).StoreAsync(bytes, epochs: 50)).BlobId, bytes);
    }

    public Task<byte[]> ReadAsync(BlobId blob) => new WalrusTestClient(Server.Gateway).ReadAsync(blob);

    private static string NameOf(string problem) => problem.Split(':')[0];

    private static T Registered<T>(IServiceCollection services) =>
        (T)services.Last(static service => service.ServiceType == typeof(T)).ImplementationInstance!;

    private string PathOf(string file) => Path.Combine(Directory.CreateDirectory(Path.Combine(network.Folder, name)).FullName, file);

    private void AddFaults(IServiceCollection services)
    {
        ConsensusDependencies consensus = Registered<ConsensusDependencies>(services);
        services.AddSingleton(consensus with { Connector = new Links(this, consensus.Connector!) });
        services.AddSingleton<IStorageNodeConnector>(new Links(this, Registered<IStorageNodeConnector>(services)));
        services.AddSingleton<ILedgerJournal>(new HinderedJournal(Registered<ILedgerJournal>(services))
        {
            BeforeAppend = () => IsJournalFull ? throw new JournalFullException(Data) : Task.CompletedTask,
        });
    }

    private bool Drops(Uri url) => network.All.FirstOrDefault(each => each.NodeUrl.Port == url.Port) is { } receiver && receiver != this
        && (IsCutOff || receiver.IsCutOff || (GetsNoBlocks && url.AbsolutePath.Contains("/decisions/", StringComparison.Ordinal)));

    private sealed class Links(HostedOperator sender, IStorageNodeConnector sockets) : IStorageNodeConnector
    {
        public HttpMessageHandler HandlerFor(Uri nodeUrl) => new Link(sender, sockets.HandlerFor(nodeUrl));

        public HttpMessageHandler HandlerFor(Uri nodeUrl, ReadOnlyMemory<byte> networkKey) =>
            new Link(sender, sockets.HandlerFor(nodeUrl, networkKey));
    }

    private sealed class Link(HostedOperator sender, HttpMessageHandler socket) : DelegatingHandler(socket)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            sender.Drops(request.RequestUri!)
                ? throw new HttpRequestException(HttpRequestError.ConnectionError, "No route to host")
                : base.SendAsync(request, cancellationToken);
    }
}

/// <summary>A network of independent operators.</summary>
internal sealed class HostedOperators : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();

    public HostedOperator[] All { get; private set; } = [];

    public string Folder => _folder.Path;

    public string Genesis => Path.Combine(Folder, "genesis.bin");

    /// <summary>Runs a command that must succeed, and returns its JSON.</summary>
    public static async Task<JsonElement> RunAsync(params string[] arguments)
    {
        CommandRun run = await HostedCommand.RunAsync([.. arguments, "--json"]);
        Assert.True(run.ExitCode == 0, run.Error);
        return JsonElement.Parse(run.Out);
    }

    public HostedOperator Add() => (All = [.. All, new HostedOperator(this, $"op-{All.Length}")])[^1];

    /// <summary>Writes the genesis, in which each operator has three shards, and starts the operators.</summary>
    public async Task FoundAsync(int operators, string epoch)
    {
        while (All.Length < operators)
            Add();
        await Task.WhenAll(All.Select(static each => each.InitAsync()));
        string[] files = [.. All.SelectMany(static each => new[] { "--operator", each.PublicFile })];
        string shards = $"{Math.Max(3 * operators, 10)}";
        await RunAsync(["genesis", "--ordering", "committee", "--out", Genesis, "--n-shards", shards, "--epoch", epoch, .. files]);
        await Task.WhenAll(All.Select(static each => each.StartAsync()));
        await Until("the ledger runs", () => All.All(static each => each.Height > 0 && !each.Ledger.MayBeOutdated));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(All.Select(static each => each.StopAsync()));
        _folder.Dispose();
    }
}
