using System.Numerics;
using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Contracts;
using Walrus.Scenario.Tests.Server;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Evm;

public sealed class CommandTests
{
    [Fact]
    [Needs(Tool.Anvil)]
    public async Task A_user_without_WAL_can_place_an_order_create_an_endowment_and_get_a_refund()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync(more: ["--dashboard-port", $"{DashboardPort}"]);
        await File.WriteAllTextAsync(rig.PathOf("a"), "first");
        await File.WriteAllTextAsync(rig.PathOf("b"), "second");
        BigInteger before = await rig.Chain.GetBalanceAsync(KeeperRig.Keeper, default);

        Assert.Contains("no shared", (await rig.TryAsync("endow", rig.PathOf("a"), "--for", "1y")).Error, StringComparison.Ordinal);
        Assert.Contains("longer than an epoch", (await rig.TryAsync("deploy", "--trusting-period", "1d")).Error, StringComparison.Ordinal);
        JsonElement order = await rig.RunAsync("order", rig.PathOf("a"), rig.PathOf("b"));
        Assert.Equal("second", await rig.Http.GetStringAsync($"/v1/blobs/{order.GetProperty("blobs")[1]}"));
        Assert.True(await rig.Chain.GetBalanceAsync(KeeperRig.Keeper, default) > before);

        await rig.RunAsync("endow", rig.PathOf("a"), rig.PathOf("b"), "--for", "1y");
        JsonElement added = await rig.RunAsync("endow", "--endowment", "1", "--for", "1y");
        JsonElement status = await rig.RunAsync("status", "--order", $"{order.GetProperty("order")}", "--endowment", "1");
        Assert.Equal(("live", "settled"), (status.GetProperty("state").GetString(), status.GetProperty("order").GetString()));
        Assert.Equal(added.GetProperty("balance").GetString(), status.GetProperty("balance").GetString());
        await Until("the dashboard shows both", async () => await rig.Http.GetStringAsync($"http://127.0.0.1:{DashboardPort}/keeper")
            is var page && page.Contains(">Kept<", StringComparison.Ordinal) && page.Contains(">Settled<", StringComparison.Ordinal));

        await AssertCompactIsRefusedAsync(rig);

        Order idle = await rig.OrderAsync([[1, 2, 3]]);
        Assert.Contains("may still settle", (await rig.TryAsync("refund", "--order", Hex.Of(idle.Id))).Error, StringComparison.Ordinal);
        await rig.Anvil.MoveToAsync(DateTimeOffset.FromUnixTimeSeconds((long)idle.Deadline + 10));
        await rig.RunAsync("refund", "--order", Hex.Of(idle.Id));
        Assert.Equal(OrderState.Refunded, await rig.Escrow.GetStateAsync(idle.Id, default));
        await rig.UntilAsync(idle, "expired");
    }

    [Fact, Suite(Suite.Contracts)]
    [Needs(Tool.Anvil)]
    public async Task A_published_collection_or_blob_can_be_ordered_by_id()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(rig.PathOf("site")).FullName, "index.html"), "hello");
        CommandRun published = await HostedCommand.RunAsync("publish", rig.PathOf("site"), "--url", $"{rig.Http.BaseAddress}", "--json");
        string id = JsonElement.Parse(published.Out).GetProperty("collectionId").GetString()!;

        JsonElement order = await rig.RunAsync("order", "--collection", id, "--for", "10d");
        var proof = JsonElement.Parse(await rig.Http.GetStringAsync($"/v1/evm/proofs?collection={id}"));
        Assert.Equal(proof.GetProperty("root").GetString(), order.GetProperty("root").GetString());

        await rig.RunAsync("order", $"--blob-id={id}");
        Assert.Equal(order.GetProperty("blobs").GetArrayLength(), await rig.CountEventsAsync("BlobShared"));
    }

    [Fact, Suite(Suite.Contracts)]
    [Needs(Tool.Anvil)]
    public async Task Unknown_contract_code_the_wrong_network_and_missing_precompiles_are_rejected()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        await using KeeperRig other = await KeeperRig.StartAsync();
        await using AnvilChain old = await AnvilChain.StartAsync(hardfork: "cancun");
        string client = (await rig.RunAsync("status")).GetProperty("lightClient").GetString()!, url = $"{other.Http.BaseAddress}";

        Assert.Contains("is not the StorageEscrow", (await rig.TryAsync("status", "--escrow", client)).Error, StringComparison.Ordinal);
        CommandRun foreign = await HostedCommand.RunAsync("evm", "status", "--chain", $"{rig.Anvil.Url}", "--url", url);
        Assert.Contains("is for network", foreign.Error, StringComparison.Ordinal);
        CommandRun deploy =
            await HostedCommand.RunAsync("evm", "deploy", "--chain", $"{old.Url}", "--url", url, "--key", rig.PathOf("user.key"));
        Assert.Contains("lacks the precompiles for BLS12-381", deploy.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Needs(Tool.Anvil)]
    public async Task A_gateway_cannot_replace_the_escrow_that_an_account_has_used()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        string other = (await rig.RunAsync("deploy", "--trusting-period", "100y")).GetProperty("escrow").GetString()!;
        string offered = $"{rig.Escrow.Address}", file = rig.WriteFile(), data = Directory.CreateDirectory(rig.PathOf("local")).FullName;
        const string Warning = "Warning: trusting the gateway's escrow";

        await RunAsync("order", file, "--escrow", $"{KeeperRig.Keeper}");
        await RunAsync("withdraw", "--endowment", "1", "--escrow", other);
        await RunAsync("order", file, "--max-amount", "1");
        Assert.Empty(Pins());
        Assert.Contains(Warning, await RunAsync("order", file), StringComparison.Ordinal);
        Assert.DoesNotContain(Warning, await RunAsync("endow", file, "--for", "1y"), StringComparison.Ordinal);

        string pin = Assert.Single(Pins());
        File.Move(pin, Path.Combine(Path.GetDirectoryName(pin)!, other));
        string[][] refused = [["order", file], ["raise-rate", "--endowment", "1"], ["refund", "--order", Hex.Of(default(Bytes32))]];
        foreach (string[] command in refused)
            Assert.Contains($"The gateway names the escrow {offered}, but", await RunAsync(command), StringComparison.Ordinal);

        await RunAsync("endow", "--endowment", "1", "--for", "1y", "--escrow", offered);
        Assert.Equal([pin], Pins());

        string[] Pins() => Directory.GetFiles(data, "*", SearchOption.AllDirectories);

        async Task<string> RunAsync(params string[] command) =>
            (await HostedCommand.RunWithDataAsync(data, ["evm", .. command, .. EvmCommands.ConsentTo(command[0]), .. rig.Options])).Error;
    }

    [Fact]
    public async Task A_key_passed_instead_of_a_file_path_is_not_echoed_in_the_error()
    {
        string url = $"http://127.0.0.1:{FreePorts.Take()}";
        CommandRun run = await HostedCommand.RunAsync("evm", "deploy", "--chain", url, "--url", url, "--key", AnvilChain.Keys[0]);
        Assert.Contains("not the key itself", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(AnvilChain.Keys[0][2..], run.Error, StringComparison.Ordinal);
    }

    private static async Task AssertCompactIsRefusedAsync(KeeperRig rig)
    {
        using WalrusClient walrus = new(rig.Http.BaseAddress!);
        BlobId id = (await walrus.Collections.PublishAsync(
            [CollectionFile.FromBytes("a", [1])], new() { Encoding = EncodingType.Compact })).Id;
        BlobId pack = (await walrus.Collections.OpenAsync(id)).Blobs.First();
        string[][] commands =
            [["order", $"--collection={id}"], ["order", $"--blob-id={pack}"], ["endow", $"--collection={id}", "--for", "1y"]];
        foreach (string[] command in commands)
            Assert.Contains($"{pack} is compact", (await rig.TryAsync(command[0], command[1..])).Error, StringComparison.Ordinal);
    }

    private int DashboardPort { get; } = FreePorts.Take();
}
