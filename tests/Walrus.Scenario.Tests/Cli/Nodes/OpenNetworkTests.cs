using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Bcs;
using Walrus.Grains.Epochs;
using Walrus.Ledger;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Networks;
using Walrus.Network.Support.Cli.Support;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Cli.Nodes;

/// <summary>Tests how the CLI handles node releases and the rules for an open network.</summary>
public sealed class OpenNetworkTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Enable_feature_lists_outdated_members_and_succeeds_once_they_upgrade()
    {
        await using LiveNetwork live = new(new WalrusNetworkOptions { Nodes = 4, Shards = 40, WithoutNewRules = true });
        WalrusNetwork network = await live.GetAsync();
        string[] enable = ["node", "enable-feature", "OpenNetwork", "--keys", live.WriteKeys()];
        await StateAsync(network, "1.1", 0, 2);
        (await live.RunAsync(enable)).AssertFails(1, "needs release 1.1 on every member, and still waits for node-1, node-3.");
        string status = (await live.RunAsync("status")).Out;
        Assert.Matches(@"node-0 .* 1\.1\r?\nnode-1 .* 1\.0\r?\n", status);

        await StateAsync(network, "1.1", 1, 3);
        (await live.RunAsync(enable)).AssertDone();
        await network.Clock.AdvanceEpochsAsync(2, Cancel);
        Assert.True(network.Ledger.Read(static machine => machine.IsActive(Feature.OpenNetwork)));
    }

    [Fact]
    public async Task Adopt_rules_votes_for_all_new_rules_and_is_safe_to_repeat()
    {
        await using LiveNetwork live = new(new WalrusNetworkOptions { Nodes = 4, Shards = 40, OpenNetwork = true, WithoutNewRules = true });
        WalrusNetwork network = await live.GetAsync();
        using TemporaryFolder first = new();
        string all = live.WriteKeys();
        File.Copy(Path.Combine(all, "node-0.account.key"), first.Of("node-0.account.key"));
        await StateAsync(network, "1.2", 0, 1, 2);
        (await AdoptAsync(all)).AssertFails(1, "needs release 1.2 on every member, and still waits for node-3.");

        await StateAsync(network, "1.2", 3);
        (await live.RunAsync(["node", "set-parameter", "RepairEpochs", "9", "--keys", all])).AssertFails(1, "feature DeclaredRepairs");
        Assert.Matches(@"(\w+: 10 of 40 shards.*\s+){3}More than two thirds", (await AdoptAsync(first.Of("."))).Out);
        Assert.Matches(@"40 of 40 shards.*\s+That is enough", (await AdoptAsync(all)).Out);
        Assert.Equal(40, JsonElement.Parse((await AdoptAsync(all, "--json")).Out)[0].GetProperty("shardsInFavor").GetInt32());
        Assert.Equal(3, network.Ledger.Read(static machine => machine.Proposals().Count));

        await network.Clock.AdvanceEpochsAsync(2, Cancel);
        Assert.True(network.Ledger.Read(static machine => machine.IsActive(Feature.AssuredRenewals)));
        (await AdoptAsync(all)).AssertFails(1, "needs release 1.3 on every member, and still waits for node-0, node-1, node-2, node-3.");

        await StateAsync(network, "1.3", 0, 1, 2, 3);
        Assert.Contains("CompactBlobs: 40 of 40 shards", (await AdoptAsync(all)).Out, StringComparison.Ordinal);
        await network.Clock.AdvanceEpochsAsync(2, Cancel);
        Assert.True(network.Ledger.Read(static machine => machine.IsActive(Feature.GradualExpiry)));
        (await AdoptAsync(all)).AssertFails(1, "needs release 1.4 on every member");

        await StateAsync(network, "1.4", 0, 1, 2, 3);
        Assert.Contains("Run `walrus node adopt-rules", (await live.RunAsync("status")).Out, StringComparison.Ordinal);
        Assert.Contains("KeptShards: 40 of 40 shards", (await AdoptAsync(all)).Out, StringComparison.Ordinal);
        await network.Clock.AdvanceEpochsAsync(2, Cancel);
        (await AdoptAsync(all)).AssertFails(1, "needs release 1.5 on every member");

        await StateAsync(network, "1.5", 0, 1, 2, 3);
        Assert.Contains("BalancedBlobs: 40 of 40 shards", (await AdoptAsync(all)).Out, StringComparison.Ordinal);
        await StateAsync(network, "2.0", 0, 1, 2, 3);
        Assert.Contains("OneBlockStores: 40 of 40 shards", (await AdoptAsync(all)).Out, StringComparison.Ordinal);
        await network.Clock.AdvanceEpochsAsync(2, Cancel);
        Assert.True(network.Ledger.Read(static machine => Features.NewRules.All(machine.IsActive)));
        Assert.Contains("already", (await AdoptAsync(all)).Out, StringComparison.Ordinal);

        Task<CliRun> AdoptAsync(string keys, params string[] more) => live.RunAsync(["node", "adopt-rules", "--keys", keys, .. more]);
    }

    [Fact]
    public async Task Adopt_rules_leaves_the_newest_rule_for_later_if_one_node_cannot_propose_all()
    {
        await using LiveNetwork live = new(new WalrusNetworkOptions { Nodes = 1, Shards = 7, WithoutNewRules = true });
        WalrusNetwork network = await live.GetAsync();
        await StateAsync(network, "2.0", 0);

        CliRun adoption = await live.RunAsync(["node", "adopt-rules", "--keys", live.WriteKeys()]);

        Assert.Contains("again in the next epoch, for OneBlockStores.", adoption.Error, StringComparison.Ordinal);
        Assert.Contains("GradualExpiry: 7 of 7 shards", adoption.Out, StringComparison.Ordinal);

        CliRun repeated = await live.RunAsync(["node", "adopt-rules", "--keys", live.WriteKeys()]);
        Assert.Equal((0, adoption.Error), (repeated.ExitCode, repeated.Error));
    }

    [Fact]
    public async Task Adopt_rules_ends_an_epoch_that_was_held_back_because_too_many_blobs_expire()
    {
        await using LiveNetwork live = new(new WalrusNetworkOptions { Nodes = 4, Shards = 40, WithoutNewRules = true });
        WalrusNetwork network = await live.GetAsync();
        IServiceProvider services = network.Services(0);
        ExpiryGuard guard = services.GetRequiredService<ExpiryGuard>();
        guard.Limit = 1;
        await network.Client.StoreAsync(new byte[1], epochs: 1);
        await services.GetRequiredService<ILedgerOrderer>().AdvanceClockAsync(
            TimeSpan.FromMilliseconds(network.LedgerGenesis.EpochDurationMs));
        await Until("voting has ended", () => network.Ledger.Read(static machine => machine.NextCommittee is not null));

        EpochReport report = await services.GetRequiredService<IGrainFactory>().GetGrain<IEpochGrain>(1).WakeAsync();
        Assert.Equal(EpochStage.Closing, report.Stage);
        Assert.Contains("adopt-rules", network.Ledger.Read(guard.FindObstacle), StringComparison.Ordinal);

        await StateAsync(network, "2.0", 0, 1, 2, 3);
        (await live.RunAsync(["node", "adopt-rules", "--keys", live.WriteKeys()])).AssertDone();
        await Until("the epoch has ended", () => network.Ledger.Read(static machine => machine.Epoch.Value == 2));
        Assert.Empty(network.Ledger.Read(static machine => machine.MissingRules()));
    }

    [Fact]
    public async Task Status_and_stake_commands_warn_about_an_absent_node()
    {
        await using LiveNetwork live = new(new WalrusNetworkOptions { Nodes = 4, Shards = 40, OpenNetwork = true });
        WalrusNetwork network = await live.GetAsync();
        await network.Nodes[3].StopAsync();
        await network.Clock.AdvanceEpochsAsync(4, Cancel);

        string status = (await live.RunAsync("status")).Out;
        Assert.Matches("Warning: Absent, .*: node-3.", status);
        Assert.Matches(@"Warning: A node with a third .*: node-\d \(14 of 40\).", status);
        CliRun added = await live.RunAsync("node", "add", "http://node-3.test", "--keys", live.WriteKeys());
        Assert.Contains("returns once its server runs; nothing was changed", added.Out, StringComparison.Ordinal);
        CliRun staked = await live.RunAsync(
            "stake", "--wallet", await live.CreateWalletAsync(), "--node-ids", $"{network.Nodes[3].Id}", "--amounts", "1");
        Assert.Contains("node-3 is absent, so no stake earns it a shard", staked.Out + staked.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_shard_forecast_is_uncapped_on_an_open_network()
    {
        await using LiveNetwork live = new(new WalrusNetworkOptions { Nodes = 7, Shards = 70, OpenNetwork = true });
        WalrusNetwork network = await live.GetAsync();
        await network.Holder.StakeAsync(network.Nodes[0], 1_900_000_000_000_000_000);
        CliRun report = await live.RunAsync("node", "add", "http://node-0.test", "--keys", live.WriteKeys(), "--json");
        int planned = JsonElement.Parse(report.Out).GetProperty("plannedShards").GetInt32();
        await network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Equal(network.Nodes[0].Weight, planned);
        Assert.InRange(planned, 21, 70);
    }

    [Theory]
    [InlineData("36", "", true, false)]
    [InlineData("35", "", true, true)]
    [InlineData("35", "--development", false, false)]
    [InlineData("35", "--development --open-network", true, true)]
    public void A_new_network_is_open_by_default_unless_it_is_for_development(string shards, string flags, bool isOpen, bool warns)
    {
        using TemporaryFolder folder = new();
        string[] arguments = ["genesis", "--out", folder.Of("genesis"), "--keys", folder.Of("keys"), "--nodes", "4", "--n-shards", shards];
        CliRun run = CliRun.Of([.. arguments, .. flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
        Genesis genesis = BcsFormat.FromBytes<Genesis>(File.ReadAllBytes(folder.Of("genesis")));
        LedgerMachine machine = new(genesis, new Walrus.Core.Messages.CertificateVerifier());
        Assert.Equal((isOpen, true), (machine.IsActive(Feature.OpenNetwork), machine.IsActive(Feature.AssuredRenewals)));
        Assert.Equal(warns, run.Error.Contains("4 nodes share 35 shards", StringComparison.Ordinal));
    }

    private static async Task StateAsync(WalrusNetwork network, string release, params int[] nodes)
    {
        NodeMetadata metadata = NodeMetadata.Empty with { Extra = BlobAttributes.Empty.With("walrus.release", release) };
        foreach (WalrusTestNode node in nodes.Select(index => network.Nodes[index]))
        {
            NodeProfile profile = network.Ledger.Read(machine => machine.FindNode(node.Id)!.Profile);
            await node.SubmitAsync(new ChangeNodeProfile(node.Id, profile with { Metadata = metadata }));
        }
    }
}
