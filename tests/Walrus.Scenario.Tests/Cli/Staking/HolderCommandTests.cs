using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Cli.Support;
using Walrus.Support.Ledgers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Cli.Staking;

/// <summary>Tests the commands of holders and providers, on a network whose founders have small stakes.</summary>
public sealed class HolderCommandTests : IAsyncLifetime
{
    private const ulong Wal = 1_000_000_000;

    private readonly LiveNetwork _network = new(new WalrusNetworkOptions
    {
        Nodes = 7,
        Shards = 21,
        ChangeGenesis = static genesis => Make.WithStakes(genesis, 20 * Wal),
    });

    private WalrusNetwork _live = null!;
    private string _wallet = "";

    public async ValueTask InitializeAsync() => (_live, _wallet) = (await _network.GetAsync(), await _network.CreateWalletAsync(wal: 0));

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task A_holder_earns_leaves_a_cheat_and_stops_a_proposal()
    {
        await _live.Walrus.StoreAsync("Only a network that stores something pays."u8.ToArray(), new() { Epochs = 20 });
        await ReadAsync("get-wal", "--amount", "1,000");
        Assert.Matches("30 WAL +epoch 2 +node-4", await ReadAsync("stake", "--node", "node-1", "node-4", "--amounts", "120", "30"));
        await _live.Clock.AdvanceEpochsAsync(1);
        await Until(
            "every member holds its shards",
            () => _live.Ledger.Read(static machine => machine.Nodes().All(node => node.LastSyncDone == machine.Epoch)));
        string funded = await ReadAsync("fund-subsidy", "--amount", "100", "--epochs", "10");
        Assert.Equal("Added 100 WAL to the rewards of epochs 2 to 11.", funded);
        await _live.Nodes[4].InjectAsync(TestFault.Cheat);
        await _live.Clock.AdvanceEpochsAsync(1);

        string stakes = await ReadAsync("list-staked-wal", "--by-epoch");
        Assert.Matches(@"node-1 +120 WAL +122\.\d+ WAL +2\.\d+ WAL +active +from epoch 4, if requested now", stakes);
        Assert.Matches("node-4 +30 WAL +30 WAL +nothing", stakes);
        Assert.Matches(@"EPOCH +EARNED\s+2 +2\.\d+ WAL", stakes);
        Assert.Contains("Warning: node-4 failed to prove", stakes, StringComparison.Ordinal);
        Assert.Matches(@"node-4 +0\.\d+% +1 of 2 passed", (await _network.RunAsync("list-nodes")).Out);

        string cheated = JsonElement.Parse(await ReadAsync("request-withdraw-stake", "node-4", "--json"))[0].GetProperty("id").GetString()!;
        await _live.Clock.AdvanceEpochsAsync(1);
        Assert.Equal("Withdrawn: 30 WAL", await ReadAsync("withdraw-stake", cheated));
        await ReadAsync("stake", "--node", "node-2", "--amount", "30");
        await _live.Clock.AdvanceEpochsAsync(1);

        string proposal = await ProposeAsync();
        Assert.Matches("(?s)Maximum samples per challenge: 512. The present value is 1,024.*so far +passing", await ReadAsync("vote"));
        Assert.Matches("(?s)^Voted against with 150 WAL in 2 stakes.*so far +not passing", await ReadAsync("vote", proposal, "--against"));
        (await RunAsync("vote", proposal, "--for")).AssertFails(1, "have voted on this proposal already");
        await _live.Clock.AdvanceEpochsAsync(1);
        Assert.Empty(_live.Ledger.Read(static machine => machine.ScheduledChanges));
        (await RunAsync("vote", proposal, "--for")).AssertFails(1, "This proposal is not open.");
        Assert.Matches(
            "(?s)^Rejected: Maximum samples per challenge: 512.*21 of 21 for.*you voted +against it with 150 WAL.*No proposal is open",
            await ReadAsync("vote"));
    }

    [Fact]
    public async Task Mistakes_get_a_sentence_and_cost_nothing()
    {
        await ReadAsync("get-wal", "--amount", "10");
        string proposal = await ProposeAsync();
        (await RunAsync("vote", proposal)).AssertFails(2, "give either --for or --against");
        (await RunAsync("vote", proposal, "--for")).AssertFails(1, "no stake that is active in this epoch");
        (await RunAsync("stake", "--node", "nobody")).AssertFails(1, "There is no storage node 'nobody'.");
        (await RunAsync("stake", "--node", "0xnothex")).AssertFails(2, "a node's name, or an object id");
        (await RunAsync("stake", "--node", "node-1", "--amount", "1,5")).AssertFails(2, "an amount of WAL above 0");
        (await RunAsync("stake", "--node", "node-1", "node-2", "--amounts", "1,200")).AssertFails(2, "with spaces");
        (await RunAsync("fund-subsidy", "--amount", "1", "--epochs", "54")).AssertFails(1, "at most 53 epochs");
        (await RunAsync("node", "set-commission", "node-1", "5")).AssertFails(1, "The key of node-1's account is not at hand.");
        (await RunAsync("node", "set-commission", "node-1", "100.5")).AssertFails(2, "a percentage from 0 to 100");
        Assert.Contains("10 WAL", await ReadAsync("balance"), StringComparison.Ordinal);
        Assert.Contains("the network stores nothing", (await RunAsync("fund-subsidy", "--amount", "1")).Error, StringComparison.Ordinal);
        (await RunAsync("stake", "--node", "node-1", "--amount", "9")).AssertFails(1, "must keep 0.001 WAL", "Nothing was spent");
    }

    [Fact]
    public async Task A_nodes_warnings_come_before_the_stake()
    {
        const string Warning = "node-3 takes 100% of its rewards as commission.";
        await ReadAsync("get-wal", "--amount", "10");
        (await _network.RunAsync("node", "set-commission", "node-3", "100", "--wallet", _network.FindNodeWallet("node-3"))).AssertDone();
        await _live.Clock.AdvanceEpochsAsync(2);
        string[] stake = ["stake", "--node", "node-3", "--wallet", _wallet];

        (await _network.RunAsync("n", stake)).AssertFailsAfterWarning(Warning, "Stake anyway?", "Nothing was spent");
        Assert.Contains("10 WAL", await ReadAsync("balance"), StringComparison.Ordinal);
        Assert.Equal(0, (await _network.RunAsync("y", stake)).ExitCode);
        CliRun scripted = await _network.RunAsync(stake);
        Assert.Equal((0, $"Warning: {Warning}"), (scripted.ExitCode, scripted.Error.Trim()));
        Assert.Contains("8 WAL", await ReadAsync("balance"), StringComparison.Ordinal);

        List<string> warnings = [];
        using WalrusAccount account = WalrusAccount.FromFile(_wallet);
        using WalrusClient client = _live.CreateClient(new() { Account = account, OnWarning = warnings.Add });
        await client.Account.StakeAsync("node-3", Wal);
        Assert.Equal([Warning], warnings);
    }

    [Fact]
    public async Task A_provider_announces_a_commission_and_the_last_vote_of_a_quorum_burns_it()
    {
        CliRun set = await _network.RunAsync("node", "set-commission", "node-3", "7.5", "--wallet", _network.FindNodeWallet("node-3"));
        Assert.Equal("node-3 takes 7.5% of its rewards from epoch 3.", set.Out.Trim());
        Assert.Matches("Warning: node-3 raises its commission from 0% to 7.5%", (await _network.RunAsync("list-nodes")).Out);

        ObjectId candidate = _live.Nodes[3].Id;
        await _live.Holder.SubmitAsync(new AddCommission(candidate, 5 * Wal));
        CliRun alone = await _network.RunAsync("node", "vote-to-slash", "node-3", "--wallet", _network.FindNodeWallet("node-0"), "--json");
        Assert.False(alone.Json().TryGetProperty("burned", out _));
        CliRun all = await _network.RunAsync("node", "vote-to-slash", "node-3", "--keys", _network.WriteKeys());
        Assert.Equal("Voted with 18 shards. A quorum agrees, so 5 WAL of node-3's commission were burned.", all.Out.Trim());
        Assert.Equal(0UL, _live.Ledger.Read(machine => machine.FindPool(candidate)!.Commission));
    }

    private Task<CliRun> RunAsync(params string[] arguments) => _network.RunAsync([.. arguments, "--wallet", _wallet]);

    private async Task<string> ReadAsync(params string[] arguments)
    {
        CliRun run = await RunAsync(arguments);
        run.AssertDone();
        return run.Out.Trim();
    }

    private async Task<string> ProposeAsync() =>
        (await _network.RunAsync("node", "set-parameter", "ChallengeWindows", "512", "--keys", _network.WriteKeys(), "--json"))
        .Json().GetProperty("proposal").GetString()!;
}
