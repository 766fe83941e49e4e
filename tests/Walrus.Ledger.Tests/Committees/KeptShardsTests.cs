using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Events;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Invariants;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Tests.Support;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Committees;

/// <summary>
/// Tests the rules that decide whether an absent or failing committee member keeps its shards. All nodes are the same size, and the nodes
/// with the highest indexes stop working.
/// </summary>
public sealed class KeptShardsTests
{
    // This matches the capacity that TestLedger gives to nodes that register after genesis, so all nodes are the same size.
    private const ulong NodeCapacity = 1_000_000_000;

    [Theory]
    [InlineData(4, 0, nameof(KeepReason.Third))]
    [InlineData(5, 0, null)]
    [InlineData(5, 70, null)]
    [InlineData(5, 75, nameof(KeepReason.NoRoom))]
    [InlineData(10, 70, null)]
    [InlineData(10, 85, nameof(KeepReason.NoRoom))]
    public void An_absent_member_keeps_its_shards_only_if_moving_them_would_do_harm(int nodes, int percentSold, string? reason)
    {
        TestLedger ledger = Found(nodes, percentSold);
        CommitteeMember before = ledger.Machine.CurrentCommittee.Find(ledger.NodeId(nodes - 1))!;
        ulong capacity = ledger.Machine.TotalCapacity;

        ledger.RunEpochs(10, First(nodes - 1));

        Assert.Equal(reason, ledger.Machine.KeptNodes().SingleOrDefault()?.Reason.ToString());
        ShardIndex[] held = [.. ledger.Machine.CurrentCommittee.Find(before.Node)?.Shards ?? []];
        Assert.Equal(reason is null ? [] : before.Shards.ToArray(), held);
        Assert.Equal(reason is not null, ledger.Machine.TotalCapacity == capacity);
        Assert.Equal(ledger.Machine.StateHash(), ledger.Replay().StateHash());
    }

    // This pins a known fault. Only the shards of an absent or failing member wait for room, and changing that needs a new ledger rule.
    [Fact]
    public void A_shard_that_moves_by_rounding_does_not_wait_for_room()
    {
        TestLedger ledger = new(Production(Make.Genesis(nodes: 4, shards: 10, capacity: NodeCapacity)));
        ledger.Ok(ledger.Developer, new ReserveSpace(ledger.Machine.TotalCapacity / 100 * 90, 50));
        int crowded = First(4).First(node => ledger.ShardsOf(ledger.NodeId(node)) == 2);
        NodeVotes roomForTwoShards = new(100, 2000, 0, NodeCapacity / 3 * 2);
        ledger.Ok(ledger.NodeAccounts[crowded], new SetNodeVotes(ledger.NodeId(crowded), roomForTwoShards));

        ledger.Stake(ledger.Developer, ledger.NodeId(crowded), ledger.FirstStake(crowded).Principal / 20);
        ledger.RunEpochs(3, First(4));

        Assert.Equal(3, ledger.ShardsOf(ledger.NodeId(crowded)));
    }

    [Fact]
    public void Of_several_absent_members_only_those_leave_whose_shards_fit()
    {
        TestLedger ledger = Found(nodes: 10, percentSold: 65);
        ledger.RunEpochs(10, First(7));
        Assert.Equal((8, 1), (ledger.Machine.CurrentCommittee.Members.Count, ledger.Machine.KeptNodes().Count));
    }

    [Fact]
    public void One_receiver_without_room_holds_the_shards_back_until_it_has_room()
    {
        TestLedger ledger = Found(nodes: 10, percentSold: 50);
        Vote(NodeCapacity / 2);
        ledger.RunEpochs(4, First(9));
        Assert.Equal(
            "node-9 is absent or failing, but keeps its shards, unpaid, because node-0 lacks room for more. Repair it, or add a node.",
            Assert.Single(ShardWarnings.Of(ledger.Machine)));

        Vote(NodeCapacity);
        ledger.RunEpochs(1, First(9));
        Assert.Equal(0, ledger.ShardsOf(ledger.NodeId(9)));

        void Vote(ulong bytes) => ledger.Ok(ledger.NodeAccounts[0], new SetNodeVotes(ledger.NodeId(0), new NodeVotes(100, 2000, 0, bytes)));
    }

    [Fact]
    public void A_tiny_node_without_room_cannot_hold_the_shards_back()
    {
        TestLedger ledger = Found(nodes: 5, percentSold: 10);
        ledger.RunEpochs(2, First(4));
        ObjectId tiny = ledger.Join(key: 77, ledger.FirstStake(0).Principal / 10);
        ledger.Ok(ledger.Developer, new SetNodeVotes(tiny, new NodeVotes(100, 2000, 0, 1)));

        ledger.RunEpochs(1, First(4));

        Assert.Equal(0, ledger.ShardsOf(ledger.NodeId(4)));
    }

    [Fact]
    public void Sales_must_fit_the_next_committee_once_a_member_is_known_to_leave()
    {
        TestLedger ledger = Found(nodes: 5, percentSold: 60);
        ulong tenth = ledger.Machine.TotalCapacity / 10;
        ledger.RunEpochs(2, First(4));
        ledger.Attest(First(4));
        ledger.Select();

        ledger.Ok(ledger.Developer, new ReserveSpace(tenth, 5));
        ledger.Aborts(Reason.EStorageExceeded, ledger.Developer, new ReserveSpace(2 * tenth, 5));
    }

    [Fact]
    public void A_retired_member_is_not_kept_even_if_stake_remains_with_it()
    {
        TestLedger ledger = Found(nodes: 4, percentSold: 0);
        ledger.Stake(ledger.Developer, ledger.NodeId(3), ledger.FirstStake(3).Principal / 10);
        ledger.RunEpochs(4, First(3));

        ledger.Ok(ledger.NodeAccounts[3], new RetireNode(ledger.NodeId(3)));
        ledger.RunEpochs(1, First(3));

        Assert.Equal(0, ledger.ShardsOf(ledger.NodeId(3)));
    }

    [Fact]
    public void A_new_node_of_the_same_size_takes_over_in_a_nearly_full_network()
    {
        TestLedger ledger = Found(nodes: 4, percentSold: 95);
        ledger.RunEpochs(4, First(3));
        ObjectId newcomer = ledger.Join(key: 77, ledger.FirstStake(3).Principal);
        ledger.RunEpochs(1, First(3));
        Assert.Equal((0, 75), (ledger.ShardsOf(ledger.NodeId(3)), ledger.ShardsOf(newcomer)));
    }

    [Fact]
    public void A_kept_member_gains_no_shards_by_stake_and_loses_them_with_its_stake()
    {
        TestLedger ledger = Found(nodes: 4, percentSold: 0);
        ObjectId last = ledger.NodeId(3);
        ledger.RunEpochs(3, First(3));
        ulong stake = ledger.FirstStake(3).Principal;
        ObjectId added = ledger.Stake(ledger.Developer, last, stake).Id;
        ledger.RunEpochs(2, First(3));
        Assert.Equal(75, ledger.ShardsOf(last));

        ledger.Ok(ledger.Developer, new RequestWithdrawal(added));
        ledger.Ok(ledger.NodeAccounts[3], new RequestWithdrawal(ledger.FirstStake(3).Id));
        ledger.RunEpochs(1, First(3));
        Assert.Equal(0, ledger.ShardsOf(last));
    }

    [Fact]
    public void A_kept_member_is_unpaid_until_it_attests()
    {
        TestLedger ledger = Found(nodes: 4, percentSold: 50);
        ledger.RunEpochs(3, First(3));
        Assert.Equal(0ul, RewardOfLast(attesting: 3));
        Assert.NotEqual(0ul, RewardOfLast(attesting: 4));
        Assert.Empty(ledger.Machine.KeptNodes());

        ulong RewardOfLast(int attesting)
        {
            ledger.Attest(First(attesting));
            ledger.Select();
            Assert.Empty(CommitteeInvariants.CheckSelection(ledger.Machine.State));
            return RewardOf(ledger.NodeId(3), ledger.ChangeEpoch());
        }
    }

    [Fact]
    public void A_kept_member_that_attests_but_proves_only_some_shards_earns_nothing()
    {
        ChallengeBench bench = new(Production(Make.Genesis(nodes: 4, shards: 13, TestLedger.DayMs)));
        bench.Store(3);
        ObjectId[] nodes = [.. bench.Committee.Members.Select(static member => member.Node)];
        Assert.NotEqual(0ul, Cheat());
        for (int epoch = 0; epoch < 4; epoch++)
            Assert.Equal(0ul, Cheat());
        Assert.True(bench.Machine.IsKept(nodes[3]));

        bench.Hold(0);
        Assert.NotEqual(0ul, RewardOf(nodes[3], bench.End()));

        ulong Cheat()
        {
            bench.PauseFor(0);
            foreach (ObjectId node in nodes)
                bench.Ok(node, bench.Nonce(node, 0));
            bench.Ledger.Ok(bench.Ledger.Treasury, bench.Opening(0));
            foreach (ObjectId node in nodes)
            {
                CommitAnswers all = bench.Answers(node, 0);
                bench.Ok(node, node == nodes[3] ? all with { Commitments = [all.Commitments[0]] } : all);
            }

            return RewardOf(nodes[3], bench.End());
        }
    }

    [Fact]
    public void An_older_network_adopts_the_rule_once_all_members_run_its_release()
    {
        IEnumerable<Feature> older = Features.NewRules.Where(static feature => feature < Feature.KeptShards);
        TestLedger ledger = new(older.Aggregate(Make.Genesis(nodes: 4, shards: 100).With(Feature.OpenNetwork), GenesisMarks.With));
        GovernedChange change = new GovernedChange.Activate(Feature.KeptShards);
        ledger.State("1.4", First(3));
        ledger.Aborts(Reason.EUnknownFeature, ledger.NodeAccounts[0], new ProposeChange(ledger.NodeId(0), change, default));
        Assert.Empty(ShardWarnings.Of(ledger.Machine));

        ledger.State("1.4", 3);
        Assert.Contains("adopt-rules", Assert.Single(ShardWarnings.Of(ledger.Machine)), StringComparison.Ordinal);
        ledger.Vote(ledger.Propose(0, change), true, First(4));
        ledger.RunEpochs(5, First(3));
        Assert.True(ledger.Machine.IsKept(ledger.NodeId(3)));
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void Only_a_production_network_with_one_orderer_starts_with_the_rule(bool isDevelopment, bool ordersByCommittee, bool hasRule)
    {
        NetworkPlan plan = new()
        {
            Shards = 10,
            Epoch = TimeSpan.FromDays(1),
            NodeUrls = [new Uri("http://node.test")],
            Capacity = 1 << 30,
            Development = isDevelopment,
            OpenNetwork = true,
            OrdersByCommittee = ordersByCommittee,
        };
        Genesis genesis = NetworkFounder.Found(plan, new KeyRing(folder: null, seed: 1));
        Assert.Equal(hasRule, GenesisMarks.FeaturesOf(genesis).Contains(Feature.KeptShards));
    }

    [Fact]
    public void A_committee_that_orders_expels_despite_the_feature()
    {
        Genesis genesis = Production(Make.Genesis(nodes: 4, shards: 100)).With(GovernedParameter.CommitteeOrdering, 1);
        Assert.False(KeepingRules.Apply(Make.Machine(genesis).State));
    }

    private static Genesis Production(Genesis genesis) => genesis.With(Feature.OpenNetwork).WithNewRules(isProduction: true);

    private static TestLedger Found(int nodes, int percentSold)
    {
        TestLedger ledger = new(Production(Make.Genesis(nodes, shards: 300, capacity: NodeCapacity)));
        if (percentSold > 0)
            ledger.Ok(ledger.Developer, new ReserveSpace(ledger.Machine.TotalCapacity / 100 * (ulong)percentSold, 50));
        return ledger;
    }

    private static int[] First(int count) => [.. Enumerable.Range(0, count)];

    private static ulong RewardOf(ObjectId node, IEnumerable<EventBody> events) =>
        events.OfType<EpochRewardsPaid>().Single().Rewards.Single(reward => reward.Node == node).Amount;
}
