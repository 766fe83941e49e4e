using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Network.Support.Server;
using static Walrus.Scenario.Tests.Server.Following.TwoOperators;

namespace Walrus.Scenario.Tests.Server.Following;

/// <summary>
/// Tests that a process with <c>--ledger</c> keeps its own journal, and verifies the timestamps and blocks that it receives.
/// </summary>
public sealed class FollowerTests
{
    [Fact]
    public async Task A_follower_copies_signed_blocks_from_members_and_restarts_from_its_own_journal()
    {
        await using TwoOperators operators = await TwoOperators.StartAsync();
        BlobId blob = await operators.StoreAsync([1, 2, 3]);
        await operators.AdvanceAsync(epochs: 1);
        string nobody = $"http://127.0.0.1:{FreePorts.Take()}";

        HostedServer follower = await operators.StartFollowerAsync(nobody, "--dev", "true");
        ulong height = await operators.ReachedAsync(follower);
        Assert.Equal([1, 2, 3], await new WalrusTestClient(follower.Gateway).ReadAsync(blob));
        Block last = await new LedgerClient(operators.Founder.Gateway).GetBlockAsync(height);
        await operators.Founder.StopAsync();
        await follower.StopAsync();

        follower = await operators.StartFollowerAsync(operators.GatewayUrl);
        Assert.Equal(last.Header, (await new LedgerClient(follower.Gateway).GetBlockAsync(height)).Header);
        await Until(
            "the follower reports ledger_stalled",
            async () => (await HealthAsync(follower)).Contains("ledger_stalled", StringComparison.Ordinal));
        await follower.StopAsync();
    }

    [Fact]
    public async Task A_follower_accepts_future_dated_blocks_only_with_the_clock_catch_up_option()
    {
        await using TwoOperators operators = await TwoOperators.StartAsync();
        string contacts = $"http://127.0.0.1:{FreePorts.Take()},{operators.NodeUrl(0)}";
        HostedServer follower = await operators.StartFollowerAsync(contacts);
        await operators.StoreAsync([1]);
        await operators.ReachedAsync(follower);

        await operators.AdvanceAsync(epochs: 1);
        await Until(
            "the follower reports ledger_ahead",
            async () => (await HealthAsync(follower)).Contains("ledger_ahead", StringComparison.Ordinal));
        Assert.Equal(new Epoch(1), (await new LedgerClient(follower.Gateway).GetInfoAsync()).Epoch);
        await follower.StopAsync();

        follower = await operators.StartFollowerAsync(contacts, "--clock-catch-up", "true");
        await operators.ReachedAsync(follower);
        await follower.StopAsync();

        // The accepted clock offset survives a restart, but does not cover another jump.
        follower = await operators.StartFollowerAsync(contacts);
        await operators.StoreAsync([2]);
        await operators.ReachedAsync(follower);
        await operators.AdvanceAsync(epochs: 1);
        await Until(
            "the follower reports ledger_ahead",
            async () => (await HealthAsync(follower)).Contains("ledger_ahead", StringComparison.Ordinal));
        Assert.Equal(new Epoch(2), (await new LedgerClient(follower.Gateway).GetInfoAsync()).Epoch);
        await follower.StopAsync();
    }
}
