using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Support.Hosts;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Hosts;

namespace Walrus.System.Tests.Cluster.Operators;

/// <summary>The server and the command-line tool of one release.</summary>
internal sealed record Release(string[] Server, string Command)
{
    public static Release Current { get; } = new(HostCluster.Server, Path.Combine(AppContext.BaseDirectory, "walrus.dll"));

    /// <summary>Returns release 1.6.0, which is built from the Git history on first use.</summary>
    public static async Task<Release> BuildPreviousAsync() => new(
        ["dotnet", await ReleasedServer.BuildAsync(ReleasedServer.Release16)],
        await ReleasedServer.BuildCommandAsync(ReleasedServer.Release16));
}

/// <summary>
/// An operator that is set up as described in <c>docs/run/operators.md</c>. It runs one process and stores its files in the host's folder.
/// </summary>
internal sealed class OperatorHost(TestHost host, TestHost client) : IDisposable
{
    private readonly HttpClient _gateway = client.CreateClient(new Uri($"http://{host.Address}:{HostCluster.GatewayPort}"));

    public TestHost Host => host;

    public string Name => host.Name;

    public string NodeUrl => $"https://{host.Address}:{HostCluster.NodeBasePort}";

    public string GatewayUrl => $"http://{host.Address}:{HostCluster.GatewayPort}";

    /// <summary>The release that is used for the next server start and the next command.</summary>
    public Release Release { get; set; } = Release.Current;

    /// <summary>The server process, or null if it has never been started.</summary>
    public HostService? Service { get; private set; }

    public WalrusTestClient Blobs => new(_gateway);

    public LedgerClient Ledger => new(_gateway);

    /// <summary>Loads the account that pays for the gateway's uploads. The caller must dispose it.</summary>
    public Ed25519Account LoadGatewayAccount() =>
        new KeyRing(Path.Combine(host.Folder, "keys"), seed: null).Account(NetworkFounder.GatewayAccount);

    /// <summary>Runs a script in the host's folder. In the script, <c>walrus</c> connects to this operator's gateway.</summary>
    public Task<string> RunAsync(string script) => host.RunAsync($$"""
        export WALRUS_URL={{GatewayUrl}}
        walrus() { dotnet {{Release.Command}} "$@"; }
        {{script}}
        """);

    /// <summary>Creates the operator's keys and its public description file.</summary>
    public Task<string> InitAsync() =>
        RunAsync($"walrus operator init --keys keys --name {Name} --url {NodeUrl} --capacity 10GB --out {Name}.json --json");

    /// <summary>Starts the operator's server, and waits until it is ready.</summary>
    public Task StartAsync(params string[] moreOptions) => StartAsync(Release.Server,
    [
        "--genesis", "genesis.bin", "--keys", "keys", "--node-name", Name, "--node-port", $"{HostCluster.NodeBasePort}",
        "--public-url", NodeUrl, "--node-tls", "true", .. moreOptions,
    ]);

    /// <summary>Starts a server program on the operator's data folder, and waits until it is ready.</summary>
    public Task StartAsync(string[] program, string[] options)
    {
        // See HostCluster for why the call count threshold and the temporary folder are set.
        Dictionary<string, string> environment = new() { ["DOTNET_TC_CallCountThreshold"] = "7d0", ["TMPDIR"] = host.Folder };
        string[] listener = ["--bind", "0.0.0.0", "--gateway-port", $"{HostCluster.GatewayPort}"];

        // The client is another host, and stores without a token.
        string[] command = [.. program, "--data", "data", .. listener, "--open-gateway", "true", .. options];
        if (Service is null)
        {
            Service = host.Start(command, environment);
            return WaitUntilReadyAsync();
        }

        Service.Command.Clear();
        Service.Command.AddRange(command);
        return RestartAsync();
    }

    public Task RestartAsync()
    {
        Service!.Start();
        return WaitUntilReadyAsync();
    }

    public Task KillAsync() => Service!.KillAsync();

    public async Task<ConsensusBody> GetConsensusAsync() =>
        ApiJson.Read<ConsensusBody>(JsonElement.Parse(await _gateway.GetStringAsync(new Uri("/v1/ledger/consensus", UriKind.Relative))));

    /// <summary>Returns the fields of all events of the given kind, oldest first.</summary>
    public async Task<JsonElement[]> GetEventsAsync(string kind)
    {
        List<JsonElement> found = [];
        for (ulong from = 0; ;)
        {
            LedgerEventPage page = await Ledger.GetEventsAsync(from, kinds: [kind]);
            found.AddRange(page.Events.Select(static answer => answer.Fields));
            if ((from = page.Next) >= page.End)
                return [.. found];
        }
    }

    public void Dispose() => _gateway.Dispose();

    private Task WaitUntilReadyAsync() => Service!.WaitForLineAsync(static line => line == "ready");
}
