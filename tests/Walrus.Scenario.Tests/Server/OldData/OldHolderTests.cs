using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Tests that a holder of an earlier release keeps their stakes, earnings and votes. The network is saved with the JSON that the command
/// printed.
/// </summary>
public sealed class OldHolderTests
{
    private const string Wallet = "wallet.key", StakesFile = "stakes.json", ProposalsFile = "proposals.json";

    [Theory]
    [InlineData("v10")]
    public async Task A_holder_keeps_their_stakes_and_votes_and_withdraws_after_an_upgrade(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Holders);
        await using HostedServer server = await HostedServer.StartAsync(ServerPorts.Find(), network.Data, "--dev", "true");
        string[] holder = OptionsOf(network, server.Gateway);
        JsonNode stakes = await ReadAsync(StakesFile), proposals = await ReadAsync(ProposalsFile);

        AssertContains(stakes, JsonNode.Parse(await HostedCommand.OutputAsync(["list-staked-wal", "--by-epoch", .. holder])));
        AssertContains(proposals, JsonNode.Parse(await HostedCommand.OutputAsync(["vote", .. holder])));
        CommandRun again = await HostedCommand.RunAsync(["vote", (string)proposals["proposals"]![0]!["id"]!, "--for", .. holder]);
        Assert.Contains("have voted on this proposal already", again.Error, StringComparison.Ordinal);

        await DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 2);
        JsonNode leaving = Assert.Single(stakes.AsArray(), static stake => (string?)stake!["nodeName"] == "node-2")!;
        await HostedCommand.OutputAsync(["withdraw-stake", (string)leaving["id"]!, .. holder]);
        Assert.Equal(2, JsonElement.Parse(await HostedCommand.OutputAsync(["list-staked-wal", .. holder])).GetArrayLength());
        await server.StopAsync();

        async Task<JsonNode> ReadAsync(string file) => JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(network.Root, file)))!;
    }

    /// <summary>Leaves a stake that has earned and voted, one that is being withdrawn, and one that is not active yet.</summary>
    internal static async Task RecordAsync(ReleasedPrograms release, string output)
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Holders);
        await using ServerProcessHandle server = await release.StartAsync(network, OldNetwork.Founding);
        await OldBlobs.KeepAsync(network, server.Gateway, [.. "Only a network that stores something pays."u8]);
        await release.RunAsync("generate-wallet", "--path", Path.Combine(network.Root, Wallet));
        await RunAsync("get-wal", "--amount", "20000000");
        await RunAsync("stake", "--node", "node-1", "node-2", "--amounts", "1000", "300");
        await RunAsync("fund-subsidy", "--amount", "10000000", "--epochs", "10");
        await DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 3);
        await RunAsync("stake", "--node", "node-3", "--amount", "50");

        string proposed = await release.RunAsync(
            "node", "set-parameter", "ChallengeWindows", "512", "--keys", network.Keys, "--url", $"{server.Gateway.BaseAddress}", "--json");
        await RunAsync("vote", JsonElement.Parse(proposed).GetProperty("proposal").GetString()!, "--against");
        await RunAsync("request-withdraw-stake", "node-2");
        await File.WriteAllTextAsync(Path.Combine(network.Root, StakesFile), await RunAsync("list-staked-wal", "--by-epoch"));
        await File.WriteAllTextAsync(Path.Combine(network.Root, ProposalsFile), await RunAsync("vote"));
        Assert.Equal(0, await server.TerminateAsync());
        await network.PackAsync(output);

        Task<string> RunAsync(params string[] arguments) => release.RunAsync([.. arguments, .. OptionsOf(network, server.Gateway)]);
    }

    private static string[] OptionsOf(OldNetwork network, HttpClient gateway) =>
        ["--url", $"{gateway.BaseAddress}", "--wallet", Path.Combine(network.Root, Wallet), "--json"];

    /// <summary>Asserts that every recorded value is unchanged. A later release may print more fields.</summary>
    private static void AssertContains(JsonNode? recorded, JsonNode? present)
    {
        if (recorded is JsonObject fields)
        {
            Assert.All(fields, field => AssertContains(field.Value, present![field.Key]));
        }
        else if (recorded is JsonArray items)
        {
            Assert.Equal(items.Count, present!.AsArray().Count);
            Assert.All(items, (item, index) => AssertContains(item, present[index]));
        }
        else
        {
            Assert.Equal((recorded?.GetPath(), recorded?.ToJsonString()), (present?.GetPath(), present?.ToJsonString()));
        }
    }
}
