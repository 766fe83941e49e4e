using System.Text.Json;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Evm;

[Suite(Suite.Contracts)]
[Needs(Tool.Hardhat)]
public sealed class HardhatTests
{
    [Fact]
    public async Task Orders_endowments_renewals_and_revert_reasons_work_on_Hardhat()
    {
        using TemporaryFolder project = new();
        await using KeeperRig rig = await KeeperRig.StartAsync(await StartNodeAsync(project.Path), static rig => rig.DeployAsync());
        byte[] blob = [1];
        await File.WriteAllBytesAsync(rig.PathOf("blob"), blob);
        await rig.RunAsync("order", rig.PathOf("blob"), "--for", "17d");
        await rig.RunAsync("endow", rig.PathOf("blob"), "--for", "1y");
        Endowment terms = await ReadAsync();
        Assert.InRange(rig.FindEnd(blob)!.Value, 18u, 21u);

        for (int day = 0; day < 8; day++)
            await rig.Anvil.CallAsync("evm_mine", (await rig.AdvanceNetworkAsync("""{"epochs":1}""")).ToUnixTimeSeconds());

        await Until("the keeper has claimed", async () => (await ReadAsync()).Balance < terms.Balance, rig.Describe);
        Assert.True(rig.FindEnd(blob) > 54);
        Assert.DoesNotContain("keeper_", await rig.Http.GetStringAsync("/health"), StringComparison.Ordinal);
        ChainException refusal = await Assert.ThrowsAsync<ChainException>(() => rig.SendAsync(rig.Escrow.Fund(2, default, 1)));
        Assert.Contains("UnknownEndowment", refusal.Message, StringComparison.Ordinal);

        async Task<Endowment> ReadAsync() => (await rig.Escrow.FindEndowmentAsync(1, Chain.Latest, default))!;
    }

    /// <summary>
    /// Starts a Hardhat node without the Hardhat CLI, which may access the internet. The accounts and the chain id match anvil's.
    /// </summary>
    private static async Task<AnvilChain> StartNodeAsync(string project)
    {
        string package = Path.Combine(Repository.Root, "artifacts", "hardhat", "node_modules", "hardhat");
        string runtime = new Uri(Path.Combine(package, "dist", "src", "hre.js")).AbsoluteUri;
        Directory.CreateDirectory(project);
        await File.WriteAllTextAsync(Path.Combine(project, "package.json"), """{ "type": "module" }""");
        int port = FreePorts.Take();
        string script = $$"""
            import { createHardhatRuntimeEnvironment } from {{JsonSerializer.Serialize(runtime)}};
            const hardhat = await createHardhatRuntimeEnvironment({}, {}, {{JsonSerializer.Serialize(project)}});
            await hardhat.tasks.getTask('node').run({ hostname: '127.0.0.1', port: {{port}} });
            """;
        return new AnvilChain(await ServerProcess.StartAsync("node", ["-e", script], listens: "Started HTTP"), port);
    }
}
