using System.Globalization;
using System.Numerics;
using System.Text.Json;
using Walrus.Evm.Chains;

namespace Walrus.Scenario.Tests.Evm;

/// <summary>Shared helpers for the tests of <c>walrus evm</c>.</summary>
internal static class EvmCommands
{
    public static byte[] Blob => [1, 2, 3];

    public static string Text(this JsonElement result, string name) => result.GetProperty(name).GetString()!;

    public static BigInteger Number(this JsonElement result, string name) =>
        BigInteger.Parse(result.Text(name), CultureInfo.InvariantCulture);

    /// <summary>Returns the option with which a command that pays accepts any price.</summary>
    public static string[] ConsentTo(string command) => command is "order" or "endow" or "raise-rate" ? ["--yes"] : [];

    public static string WriteFile(this KeeperRig rig)
    {
        File.WriteAllBytes(rig.PathOf("blob"), Blob);
        return rig.PathOf("blob");
    }

    public static async Task<string> OrderFileAsync(this KeeperRig rig)
    {
        string file = rig.WriteFile();
        await rig.RunAsync("order", file);
        return file;
    }

    public static Task<ulong> CountUserTransactionsAsync(this KeeperRig rig) =>
        rig.Chain.GetNonceAsync(KeeperRig.User, Chain.Pending, default);

    /// <summary>Asserts that the command fails with the given reason and sends no transaction.</summary>
    public static async Task RefusesAsync(this KeeperRig rig, string reason, string command, params string[] more)
    {
        ulong sent = await rig.CountUserTransactionsAsync();
        CommandRun run = await rig.TryAsync(command, more);
        Assert.True(run.ExitCode != 0 && run.Error.Contains(reason, StringComparison.Ordinal), $"Expected '{reason}': {run.Error}");
        Assert.Equal(sent, await rig.CountUserTransactionsAsync());
    }

    /// <summary>
    /// Advances only the chain's clock. The network's clock stays behind, so the keeper's proofs are rejected afterwards.
    /// </summary>
    public static async Task SkipOnChainAsync(this KeeperRig rig, int days)
    {
        ulong now = (await rig.Chain.GetNextBlockAsync(default)).Time;
        await rig.Anvil.MoveToAsync(DateTimeOffset.FromUnixTimeSeconds((long)now).AddDays(days));
    }
}
