using System.Globalization;
using System.Numerics;
using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Scenario.Tests.Server.Crashes;

namespace Walrus.Scenario.Tests.Evm;

/// <summary>Runs one order and its endowment through a keeper process that is killed at each step in turn.</summary>
[Suite(Suite.Contracts)]
[Needs(Tool.Anvil)]
public sealed class KillTests
{
    private const string Send = "eth_sendRawTransaction";

    [Fact]
    public async Task Killing_the_keeper_at_each_step_causes_no_double_payment_or_lost_order()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        byte[] first = [1], second = [2];
        Order order = await rig.OrderAsync([first, second], static order => order with { Until = order.Until - (45 * Endowment.Day) });
        KeeperQuoteBody quote = await rig.QuoteAsync(first, second);
        await rig.Server!.StopAsync();

        await KillAtAsync(rig, "eth_getLogs", isAfter: true, () => rig.Anvil.CallAsync("evm_mine"));
        await using (ServerProcessHandle server = await StartAsync(rig))
            (await rig.UploadAsync(order, first)).EnsureSuccessStatusCode();
        await using (ServerProcessHandle server = await StartAsync(rig, ServerKillPoint.Registered))
        {
            (await rig.UploadAsync(order, second)).EnsureSuccessStatusCode();
            await server.WaitForExitAsync();
        }

        await using (ServerProcessHandle server = await StartAsync(rig, ServerKillPoint.Certified))
            await server.WaitForExitAsync();
        await KillAtAsync(rig, Send, isAfter: false);

        // The chain produces no blocks during the next two restarts, and rejects proofs that are dated more than a minute after its last
        // block.
        await rig.Anvil.CallAsync("evm_increaseTime", 180);
        await rig.Anvil.CallAsync("evm_mine");
        await rig.Anvil.CallAsync("evm_setAutomine", false);
        await KillAtAsync(rig, Send, isAfter: true);

        // The next process finds an unknown pending transaction, and replaces it.
        await KillAtAsync(rig, Send, isAfter: true);
        await rig.Anvil.CallAsync("evm_setAutomine", true);
        await rig.Anvil.CallAsync("evm_mine");
        Assert.Equal(OrderState.Settled, await rig.Escrow.GetStateAsync(order.Id, default));

        var rate = BigInteger.Parse(quote.RatePerDay, CultureInfo.InvariantCulture);
        Endowment terms =
            new(KeeperRig.User, KeeperRig.Keeper, default, order.Root, order.Size, rate, quote.Notice, order.Until, 200 * rate);
        await rig.SendAsync(rig.Escrow.Endow(terms, KeeperRig.ContentsOf(first, second)));
        await KillAtAsync(rig, "eth_estimateGas", isAfter: false);
        await KillAtAsync(rig, Send, isAfter: true);

        await using ServerProcessHandle last = await StartAsync(rig);
        await rig.UntilReadyAsync();
        await rig.UntilAsync(await rig.StoreAsync([3]), "settled");
        Assert.True((await rig.Escrow.FindEndowmentAsync(1, Chain.Latest, default))!.PaidUntil > quote.Until);
        Assert.Equal((3, 3UL), (await rig.CountEventsAsync("BlobRegistered"), await rig.CountTransactionsAsync()));

        // An extension also emits this event. Each endowed blob is extended for the claim, and may have been extended on credit earlier.
        Assert.InRange(await rig.CountEventsAsync("BlobCertified"), 3 + 2, 3 + 4);
        Assert.Equal(0, await rig.CountEventsAsync("SharedBlobFunded"));
    }

    /// <summary>
    /// Starts the server. The chain is unreachable until the process is ready, so that the process is not killed too early.
    /// </summary>
    private static async Task<ServerProcessHandle> StartAsync(KeeperRig rig, string? point = null, Action<ServerProcessHandle>? arm = null)
    {
        rig.Link.State = Walrus.Support.Servers.LinkState.Resetting;
        ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            rig.Arguments("--evm-patience", "200ms"), point is null ? null : new ServerKillPoint(point, 1).ToEnvironment(),
            assembly: point is null ? "Walrus.Server.dll" : "Walrus.Scenario.Tests.dll");
        arm?.Invoke(server);
        rig.Link.State = Walrus.Support.Servers.LinkState.Open;
        return server;
    }

    /// <summary>Identifies the gas estimates for precompiles that the keeper requests at startup.</summary>
    private static bool IsProbe(JsonElement parameters) => $"{parameters}".Contains("\"to\":\"0x00000000", StringComparison.Ordinal);

    private static async Task KillAtAsync(KeeperRig rig, string method, bool isAfter, Func<Task<JsonElement>>? cause = null)
    {
        TaskCompletionSource killed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using ServerProcessHandle server = await StartAsync(rig, arm: server =>
        {
            rig.Proxy.Before = async (called, parameters) => !isAfter && !IsProbe(parameters) && await KillAsync(called) ? "killed" : null;
            rig.Proxy.After = called => isAfter ? KillAsync(called) : Task.CompletedTask;

            async Task<bool> KillAsync(string called)
            {
                if (called != method || killed.Task.IsCompleted)
                    return false;
                await server.KillAsync();
                return killed.TrySetResult();
            }
        });
        if (cause is not null)
            await cause();
        await Until($"the keeper has called {method}", () => killed.Task.IsCompleted, () => string.Join('\n', server.Output));
    }
}
