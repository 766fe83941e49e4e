using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Following;

/// <summary>A founder with four nodes that orders a development network, and a second operator with a gateway that follows it.</summary>
internal sealed class TwoOperators : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<HostedServer> _servers = [];

    public ServerPorts Ports { get; } = ServerPorts.Find();

    public int FollowerPort { get; } = FreePorts.Take();

    public HostedServer Founder { get; private set; } = null!;

    public string FounderData => Path.Combine(_folder.Path, "founder");

    public string FollowerData => Path.Combine(_folder.Path, "follower");

    public string GenesisFile => Path.Combine(_folder.Path, "genesis.bin");

    public string GatewayUrl => $"http://127.0.0.1:{Ports.Gateway}";

    public static async Task<TwoOperators> StartAsync(params string[] options)
    {
        TwoOperators operators = new();
        await operators.StartFounderAsync(options);
        byte[] genesis = BcsFormat.ToBytes(await new LedgerClient(operators.Founder.Gateway).GetGenesisAsync());
        await File.WriteAllBytesAsync(operators.GenesisFile, genesis);
        return operators;
    }

    public static async Task<ulong> HeightAsync(HostedServer server) => (await new LedgerClient(server.Gateway).GetInfoAsync()).HeadHeight;

    public static async Task<string> HealthAsync(HostedServer server)
    {
        using HttpResponseMessage answer = await server.Gateway.GetAsync(new Uri("/health", UriKind.Relative));
        return await answer.Content.ReadAsStringAsync();
    }

    public string NodeUrl(int index) => $"http://127.0.0.1:{Ports.NodeBase + index}";

    public async Task StartFounderAsync(params string[] more) =>
        _servers.Add(Founder = await HostedServer.StartAsync(Ports, FounderData, ["--nodes", "4", "--shards", "10", .. more]));

    public async Task<HostedServer> StartFollowerAsync(string ledger, params string[] more)
    {
        string[] arguments =
            ["--roles", "gateway", "--gateway-port", $"{FollowerPort}", "--data", FollowerData, "--genesis", GenesisFile];
        _servers.Add(await HostedServer.StartAsync([.. arguments, "--ledger", ledger, .. more], environment: null));
        return _servers[^1];
    }

    public async Task<BlobId> StoreAsync(byte[] bytes) =>
        (await new WalrusTestClient(Founder.Gateway).StoreAsync(bytes, epochs: 20)).BlobId;

    public async Task AdvanceAsync(int epochs)
    {
        Uri advance = new("/dev/v1/clock/advance", UriKind.Relative);
        using HttpResponseMessage answer = await Founder.Gateway.PostAsJsonAsync(advance, new { epochs });
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    /// <summary>Waits until the follower has every block that the founder has now.</summary>
    public async Task<ulong> ReachedAsync(HostedServer follower)
    {
        ulong height = await HeightAsync(Founder);
        await Until("the follower has caught up", async () => await HeightAsync(follower) >= height);
        return height;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (HostedServer server in Enumerable.Reverse(_servers))
            await server.DisposeAsync();
        _folder.Dispose();
    }
}
