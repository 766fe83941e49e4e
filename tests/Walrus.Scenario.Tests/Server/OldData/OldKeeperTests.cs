using System.Text.Json;
using Walrus.Network.Support.Server;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Tests that a keeper still works with the folder and the contracts of an earlier release.</summary>
[Needs(Tool.Anvil)]
public sealed class OldKeeperTests
{
    // The address of the second contract that anvil's first account deploys.
    private const string Escrow = "0xe7f1725e7734ce288f8367e1bb143e90bb3f0512";
    private const string ChainFile = "chain.hex", OrderFile = "order.json", Ordered = "ordered.txt";

    [Theory]
    [InlineData("v5")]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task A_keeper_loads_its_old_orders_and_settles_a_new_one_on_the_old_contracts(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Keeper);
        await using AnvilChain chain = await AnvilChain.StartAsync();
        await using HostedServer server = await ResumeAsync(network, chain);
        await UntilServedAsync(server.Gateway, "/v1/evm/quote?sizes=1");

        var order = JsonElement.Parse(await File.ReadAllTextAsync(In(network, OrderFile)));
        var known = JsonElement.Parse(await server.Gateway.GetStringAsync($"/v1/evm/orders/{order.GetProperty("order")}"));
        Assert.Equal("settled", known.GetProperty("state").GetString());
        Assert.Equal("ordered and endowed", await ReadAsync(order));

        string[] client = ClientOptions(network, chain, server.Gateway);
        await HostedCommand.OutputAsync(["evm", "endow", "--endowment", "1", "--for", "10y", "--yes", .. client]);
        await File.WriteAllTextAsync(In(network, Ordered), "ordered later");
        string later = await HostedCommand.OutputAsync(["evm", "order", In(network, Ordered), "--yes", .. client]);
        Assert.Equal("ordered later", await ReadAsync(JsonElement.Parse(later)));
        await server.StopAsync();

        Task<string> ReadAsync(JsonElement settled) => server.Gateway.GetStringAsync($"/v1/blobs/{settled.GetProperty("blobs")[0]}");
    }

    internal static async Task RecordAsync(ReleasedPrograms release, string output)
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Keeper);
        await using AnvilChain chain = await AnvilChain.StartAsync();
        await File.WriteAllTextAsync(In(network, "user.key"), AnvilChain.Keys[0]);
        await File.WriteAllTextAsync(In(network, "keeper.key"), AnvilChain.Keys[1]);
        await File.WriteAllTextAsync(In(network, Ordered), "ordered and endowed");
        await using ServerProcessHandle server =
            await release.StartAsync(network, [.. OldNetwork.Founding, .. ServerOptions(network, chain)]);
        string[] client = ClientOptions(network, chain, server.Gateway);

        await UntilServedAsync(server.Gateway, "/v1/ledger/checkpoint");
        await release.RunAsync(["evm", "deploy", "--trusting-period", "100y", .. client]);
        await UntilServedAsync(server.Gateway, "/v1/evm/quote?sizes=1");
        string order = await release.RunAsync(["evm", "order", In(network, Ordered), "--yes", .. client]);
        await File.WriteAllTextAsync(In(network, OrderFile), order);
        await release.RunAsync(["evm", "endow", In(network, Ordered), "--for", "100y", "--yes", .. client]);
        string books = Assert.Single(Directory.GetDirectories(Path.Combine(network.Data, "keeper")));
        await Until("the keeper has noted the endowment", () => Directory.Exists(Path.Combine(books, "endowments")));
        Assert.Equal(0, await server.TerminateAsync());

        JsonElement state = await chain.CallAsync("anvil_dumpState");
        await File.WriteAllTextAsync(In(network, ChainFile), state.GetString());
        await network.PackAsync(output);
    }

    /// <summary>
    /// Resumes both clocks at the end of the recording. Otherwise the server would wait a minute before it accepted today's date.
    /// </summary>
    private static async Task<HostedServer> ResumeAsync(OldNetwork network, AnvilChain chain)
    {
        DateTimeOffset recorded = File.GetLastWriteTimeUtc(In(network, ChainFile)).AddSeconds(5);
        await chain.CallAsync("anvil_loadState", await File.ReadAllTextAsync(In(network, ChainFile)));
        await chain.MoveToAsync(recorded);
        IEnumerable<string> arguments = ServerProcessHandle.Arguments(ServerPorts.Find(), network.Data, ServerOptions(network, chain));
        return await HostedServer.StartAsync(arguments, environment: null, time: new ShiftedClock(recorded - DateTimeOffset.UtcNow));
    }

    private static string In(OldNetwork network, string name) => Path.Combine(network.Root, name);

    private static string[] ServerOptions(OldNetwork network, AnvilChain chain) =>
    [
        "--evm-chain", $"{chain.Url}", "--evm-escrow", Escrow, "--evm-key", In(network, "keeper.key"),
        "--evm-tokens", "native=1000000000000000000", "--evm-poll", "100ms", "--dev", "true",
    ];

    private static string[] ClientOptions(OldNetwork network, AnvilChain chain, HttpClient gateway) =>
        ["--chain", $"{chain.Url}", "--key", In(network, "user.key"), "--url", $"{gateway.BaseAddress}", "--json"];

    private static Task<TimeSpan> UntilServedAsync(HttpClient gateway, string path) =>
        Until($"{path} is served", async () => (await gateway.GetAsync(path)).IsSuccessStatusCode);
}
