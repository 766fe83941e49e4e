using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Events;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Committees;

public sealed class DeclaredRepairTests
{
    private readonly ChallengeBench _bench;
    private readonly ObjectId _node;

    /// <summary>Creates a network of six nodes with two shards each, so that two nodes hold exactly a third of the shards.</summary>
    public DeclaredRepairTests()
    {
        Genesis genesis = Make.Genesis(nodes: 6, shards: 12, TestLedger.DayMs).With(Feature.OpenNetwork);

        // BalancedBlobTests covers the higher limit on repairs.
        genesis = Features.NewRulesFor(ordersByCommittee: false, isProduction: false).Except([Feature.BalancedBlobs])
            .Aggregate(genesis, static (all, feature) => all.With(feature));
        genesis = genesis with { Nodes = [.. genesis.Nodes.Select(static node => node with { CommissionBp = 5000 })] };
        _bench = new ChallengeBench(genesis.With(GovernedParameter.ChallengeRounds, 3).With(GovernedParameter.ChallengePenaltyFrost, 1));
        _bench.Store(3);
        _node = Ledger.NodeId(0);
    }

    private TestLedger Ledger => _bench.Ledger;

    private LedgerMachine Machine => _bench.Machine;

    private int Shards => Machine.CurrentCommittee.Find(_node)?.Weight ?? 0;

    [Fact]
    public void A_node_that_does_not_declare_its_repair_loses_its_shards_after_three_epochs()
    {
        for (int i = 0; i < 3; i++)
            PassEpoch(attests: false, proves: false);

        Assert.Equal(0, Shards);
    }

    [Fact]
    public void A_node_keeps_its_shards_during_a_ten_epoch_repair_without_attesting()
    {
        Repair(epochs: 10);
        Assert.Equal(new Epoch(0), Machine.FindNode(_node)!.LastSyncDone);

        for (int i = 0; i < 4; i++)
            Assert.True(PassEpoch() > 0);

        Assert.Equal(2, Shards);
        Ledger.CheckReplay();
        LedgerMachine restored = Make.Restored(Machine.Genesis, Machine.BeginSnapshot());
        Assert.Equal(Machine.FindNode(_node)!.Repair, restored.FindNode(_node)!.Repair);
    }

    [Theory, Scenario]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_never_finishes_its_repair_earns_nothing_and_loses_its_shards(bool attests)
    {
        Repair(epochs: 30);

        for (int i = 0; i < 3; i++)
        {
            Refuses(Reason.ERepairTooSoon, _node);
            Assert.Equal(0UL, PassEpoch(attests, proves: false));
        }

        Refuses(Reason.ENotInCommittee, _node);
    }

    [Fact]
    public void A_repair_declaration_excuses_a_node_for_only_one_epoch()
    {
        Repair(epochs: 1);

        for (int i = 0; i < 3; i++)
            PassEpoch(attests: false, proves: false);

        Assert.Equal(0, Shards);
    }

    [Fact]
    public void A_node_that_declares_a_repair_earns_nothing_even_if_it_proves_its_shards()
    {
        Declare(_node);

        Assert.Equal(0UL, PassEpoch());
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 2)]
    public void A_repair_waives_the_challenge_penalty_only_if_the_node_has_not_attested(bool attests, ulong penalty)
    {
        PassEpoch();
        Declare(_node);

        PassEpoch(attests, proves: false);

        ChallengeSettled settled = Machine.Events(0, int.MaxValue).Select(static item => item.Body).OfType<ChallengeSettled>().Last();
        Assert.Equal(penalty, settled.Members.Single(member => member.Node == _node).Penalty);
    }

    [Theory]
    [InlineData(1, 2, false)]
    [InlineData(1, 3, true)]
    [InlineData(4, 7, false)]
    [InlineData(4, 8, true)]
    public void The_repair_time_limit_resets_only_after_the_waiting_period(int epochs, int pause, bool isNew)
    {
        Epoch first = Machine.Epoch;
        Repair(epochs);
        for (int i = 0; i < pause; i++)
            PassEpoch();

        Declare(_node);

        Assert.Equal((isNew ? Machine.Epoch : first).Plus(30), Machine.FindNode(_node)!.Repair!.Until);
    }

    [Fact]
    public void A_new_repair_is_refused_if_a_third_of_the_shards_would_be_under_repair()
    {
        ObjectId other = Ledger.NodeId(1);
        Declare(_node);
        Refuses(Reason.ETooManyRepairs, other);

        PassEpoch(attests: false, proves: false);
        Refuses(Reason.ETooManyRepairs, other);

        _bench.Ok(_node, new EpochSyncDone(_node, Machine.Epoch));
        Declare(other);
        Refuses(Reason.ETooManyRepairs, _node);
    }

    [Fact]
    public void Only_the_node_can_declare_a_repair_and_only_once_per_epoch()
    {
        Ledger.Aborts(Reason.ENotOwner, Ledger.Developer, new DeclareRepair(_node, Machine.Epoch));
        _bench.Aborts(Reason.EObjectNotFound, _node, new DeclareRepair(Make.Id(9), Machine.Epoch));
        _bench.Aborts(Reason.EInvalidSyncEpoch, _node, new DeclareRepair(_node, Machine.Epoch.Plus(1)));
        Declare(_node);
        Refuses(Reason.ERepairDeclared, _node);
    }

    private void Declare(ObjectId node)
    {
        Assert.Null(Machine.RefuseRepair(node));
        _bench.Ok(node, new DeclareRepair(node, Machine.Epoch));
    }

    private void Refuses(string reason, ObjectId node)
    {
        Assert.Equal(reason, Machine.RefuseRepair(node));
        _bench.Aborts(reason, node, new DeclareRepair(node, Machine.Epoch));
    }

    private void Repair(int epochs)
    {
        for (int i = 0; i < epochs; i++)
        {
            Declare(_node);
            Assert.Equal(0UL, PassEpoch(attests: false, proves: false));
            Assert.Equal(2, Shards);
        }
    }

    /// <summary>Runs one epoch in which all other members do their duties, and returns the node's reward.</summary>
    private ulong PassEpoch(bool attests = true, bool proves = true)
    {
        ObjectId[] members = [.. Machine.CurrentCommittee.Members.Select(static member => member.Node)];
        foreach (ObjectId member in members.Where(member => attests || member != _node))
            _bench.Ok(member, new EpochSyncDone(member, Machine.Epoch));
        Ledger.NowMs += TestLedger.DayMs / 2;
        Ledger.Ok(Ledger.Treasury, new VotingEnd());
        _bench.Hold(0, [.. members.Where(member => proves || member != _node)]);
        Ledger.NowMs += TestLedger.DayMs / 2;
        TransactionEffects change = Ledger.Ok(Ledger.Treasury, new InitiateEpochChange());
        EpochRewardsPaid paid = change.Events.Select(static item => item.Body).OfType<EpochRewardsPaid>().Single();
        (_, ulong reward) = paid.Rewards[Array.IndexOf(members, _node)];
        return reward;
    }
}
