using System.Net;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Networks;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Following;

/// <summary>
/// The founder is the only orderer and runs one of four nodes. Its clock is ten days behind, and it makes one-day epochs pass in seconds.
/// The other nodes run in separate processes with the correct time.
/// </summary>
[Suite(Suite.Operators)]
public sealed class DishonestOrdererCampaign : IDisposable
{
    private const int Shards = 12;
    private static readonly int[] Independent = [1, 2, 3];

    private readonly TemporaryFolder _folder = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly HttpClient _http = new();

    [Fact]
    public async Task The_orderer_cannot_expire_a_blob_early_and_reads_work_without_its_gateways()
    {
        await FoundAsync();
        await using HostedServer founder = await HostedServer.StartAsync(
            [.. Arguments(0), "--roles", "node,gateway", "--gateway-port", $"{_ports.Gateway}", "--dev", "true"],
            environment: null, time: new ShiftedClock(TimeSpan.FromDays(-10)));
        ServerProcessHandle[] nodes = await Task.WhenAll(Independent.Select(StartNodeAsync));
        try
        {
            await RunAsync(founder, nodes);
        }
        finally
        {
            foreach (ServerProcessHandle node in nodes)
                await node.DisposeAsync();
        }
    }

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    /// <summary>
    /// Founds a network without storage challenges. The fast clock would make nodes miss them, and a node that misses two loses its shards.
    /// </summary>
    private async Task FoundAsync()
    {
        string[] urls = [.. Enumerable.Range(0, 4).SelectMany(node => new[] { "--node-url", NodeUrl(node) })];
        CommandRun founding = await CommandRun.OfAsync(
            ["genesis", "--out", In("genesis.bin"), "--keys", In("keys"), "--n-shards", $"{Shards}", "--development", .. urls]);
        Assert.True(founding.ExitCode == 0, founding.Error);
        Genesis genesis = BcsFormat.FromBytes<Genesis>(await File.ReadAllBytesAsync(In("genesis.bin")));
        Genesis unchallenged = genesis with
        {
            Parameters = genesis.Parameters.RemoveAll(static set => set.Parameter == GovernedParameter.ChallengeRounds),
        };
        await File.WriteAllBytesAsync(In("genesis.bin"), BcsFormat.ToBytes(unchallenged));
    }

    private async Task RunAsync(HostedServer founder, ServerProcessHandle[] nodes)
    {
        WalrusTestClient client = new(founder.Gateway);
        await Until(
            "the epoch change is done",
            async () => (await new LedgerClient(founder.Gateway).GetInfoAsync()).EpochState != "ChangeSync");
        BlobId oneDay = (await client.StoreAsync(new byte[] { 1 }, epochs: 1)).BlobId;
        BlobId fiveDays = (await client.StoreAsync(new byte[] { 5 }, epochs: 5)).BlobId;
        BlobId fiftyDays = (await client.StoreAsync(new byte[] { 5, 0 }, epochs: 50)).BlobId;
        await Until("all nodes serve the blob of one day", () => AllAsync(node => ServesAsync(node, oneDay)));
        await Until("all nodes serve the blob of five days", () => AllAsync(node => ServesAsync(node, fiveDays)));

        // While the ledger is behind real time, it expires both blobs. The nodes delete only the one whose paid time has really passed.
        (await AdvanceAsync(founder, epochs: 7)).EnsureSuccessStatusCode();
        await Until(
            "all nodes see that the blob has ended",
            () => AllAsync(node => SaysAsync(node, $"/v1/blobs/{fiveDays}/status", "nonexistent")));
        await Until(
            "all nodes have dropped the blob of one day",
            () => AllAsync(node => SaysAsync(node, $"/v1/blobs/{oneDay}/metadata/status", "nonexistent")));
        await nodes[0].KillAsync();
        await nodes[0].DisposeAsync();
        nodes[0] = await StartNodeAsync(Independent[0]);
        (await AdvanceAsync(founder, epochs: 1)).EnsureSuccessStatusCode();
        Assert.True(await AllAsync(node => ServesAsync(node, fiveDays)));

        // The nodes do not accept blocks that are dated in the future. The request never completes, because the founder has no quorum
        // without them.
        Task leap = AdvanceAsync(founder, epochs: 50);
        await Until("all nodes report ledger_ahead", () => AllAsync(node => SaysAsync(node, "/health", "ledger_ahead")));
        await founder.DisposeAsync();
        await leap.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await nodes[1].KillAsync();
        await nodes[1].DisposeAsync();
        nodes[1] = await StartNodeAsync(Independent[1]);
        Assert.True(await AllAsync(node => ServesAsync(node, fiveDays)));

        foreach (string url in new[] { $"http://127.0.0.1:{_ports.Gateway}", NodeUrl(3) })
        {
            CommandRun read = await CommandRun.OfAsync("read", $"{fiftyDays}", "--genesis", In("genesis.bin"), "--url", url);
            Assert.Equal((0, "\u0005\0", ""), (read.ExitCode, read.Out, read.Error));
        }
    }

    private static async Task<bool> AllAsync(Func<int, Task<bool>> holds) =>
        !(await Task.WhenAll(Independent.Select(holds))).Contains(false);

    private static Task<HttpResponseMessage> AdvanceAsync(HostedServer founder, int epochs) =>
        founder.Gateway.PostAsJsonAsync(new Uri("/dev/v1/clock/advance", UriKind.Relative), new { epochs });

    private string In(string name) => Path.Combine(_folder.Path, name);

    private string NodeUrl(int node) => $"http://127.0.0.1:{_ports.NodeBase + node}";

    private string[] Arguments(int node) =>
    [
        "--node-index", $"{node}", "--node-base-port", $"{_ports.NodeBase}", "--genesis", In("genesis.bin"), "--keys", In("keys"),
        "--data", In($"operator-{node}"),
    ];

    private Task<ServerProcessHandle> StartNodeAsync(int node) => ServerProcessHandle.StartAsync(
        [.. Arguments(node), "--roles", "node", "--ledger", $"http://127.0.0.1:{_ports.Gateway}"], environment: null);

    private async Task<bool> SaysAsync(int node, string path, string text)
    {
        using HttpResponseMessage answer = await _http.GetAsync(new Uri(NodeUrl(node) + path));
        return (await answer.Content.ReadAsStringAsync()).Contains(text, StringComparison.Ordinal);
    }

    /// <summary>Whether the node sends as many primary slivers as it has shards.</summary>
    private async Task<bool> ServesAsync(int node, BlobId blob)
    {
        int served = 0;
        for (int pair = 0; pair < Shards; pair++)
        {
            using HttpResponseMessage answer = await _http.GetAsync(new Uri($"{NodeUrl(node)}/v1/blobs/{blob}/slivers/{pair}/primary"));
            served += answer.StatusCode == HttpStatusCode.OK ? 1 : 0;
        }

        return served == Shards / 4;
    }
}
