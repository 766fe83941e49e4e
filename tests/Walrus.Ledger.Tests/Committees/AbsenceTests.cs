using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Events;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Tests.Support;
using Walrus.Support.Ledgers;
using static Walrus.Ledger.Tests.Support.OpenLedger;

namespace Walrus.Ledger.Tests.Committees;

/// <summary>
/// Tests how nodes that stop attesting are excluded. The network has four equal nodes, 100 shards and no blobs, and the last node stops
/// attesting.
/// </summary>
public sealed class AbsenceTests
{
    private readonly TestLedger _ledger = Found();

    private ObjectId Last => _ledger.NodeId(3);

    private bool IsAbsent => _ledger.Machine.IsAbsent(Last);

    [Fact]
    public void A_member_that_does_not_attest_for_two_epochs_is_not_selected_again()
    {
        _ledger.RunEpochs(1, 0, 1, 2);
        Assert.False(IsAbsent);
        _ledger.Attest(0, 1, 2);
        _ledger.Select();
        Assert.Contains(new ActiveSetUpdated(new Epoch(3), Last, 0), _ledger.ChangeEpoch());
        Assert.Equal((true, 25), (IsAbsent, _ledger.ShardsOf(Last)));

        _ledger.Attest(0, 1, 2);
        _ledger.Select();
        Assert.Empty(_ledger.ChangeEpoch().OfType<ActiveSetUpdated>());
        Assert.Equal(0, _ledger.ShardsOf(Last));
        Assert.Equal(_ledger.Machine.StateHash(), _ledger.Replay().StateHash());
    }

    [Fact]
    public void Without_the_open_network_feature_a_member_that_does_not_attest_keeps_its_shards()
    {
        TestLedger old = new(shards: 100);
        old.RunEpochs(10, 0, 1, 2);
        Assert.Equal(25, old.ShardsOf(old.NodeId(3)));
    }

    [Fact]
    public void A_member_that_attests_in_every_other_epoch_is_not_marked_absent()
    {
        for (int round = 0; round < 3; round++)
        {
            _ledger.RunEpochs(1, 0, 1, 2);
            _ledger.Attest(0, 1, 2);
            _ledger.Select();
            _ledger.Attest(3);
            _ledger.ChangeEpoch();
            Assert.False(IsAbsent);
        }
    }

    [Fact]
    public void A_missed_attestation_is_not_counted_if_no_quorum_attested()
    {
        _ledger.RunEpochs(3, 0, 1);
        _ledger.RunEpochs(1, 0, 1, 2);
        _ledger.RunEpochs(1, 0, 1);
        _ledger.RunEpochs(1, 0, 1, 2);
        Assert.Empty(_ledger.Machine.AbsentNodes());
        _ledger.RunEpochs(1, 0, 1, 2);
        Assert.Equal([Last], _ledger.Machine.AbsentNodes().Select(static node => node.Id));
    }

    [Fact]
    public void An_absent_node_can_rejoin_only_through_its_own_account()
    {
        _ledger.RunEpochs(3, 0, 1, 2);
        _ledger.Stake(_ledger.Developer, Last, Wal);
        _ledger.Aborts(Reason.ENotOwner, _ledger.Developer, new TryJoinActiveSet(Last));
        _ledger.RunEpochs(2, 0, 1, 2);
        Assert.Equal(0, _ledger.ShardsOf(Last));

        _ledger.Ok(_ledger.NodeAccounts[3], new TryJoinActiveSet(Last));
        _ledger.RunEpochs(1, 0, 1, 2);
        Assert.Equal(25, _ledger.ShardsOf(Last));
        // The node may miss two epochs again before it becomes absent.
        _ledger.RunEpochs(1, 0, 1, 2);
        Assert.False(IsAbsent);
    }

    [Fact]
    public void An_absent_member_that_attests_before_the_selection_keeps_its_shards()
    {
        _ledger.RunEpochs(2, 0, 1, 2);
        Assert.True(IsAbsent);
        _ledger.RunEpochs(1, 0, 1, 2, 3);
        Assert.Equal((false, 25), (IsAbsent, _ledger.ShardsOf(Last)));
    }

    [Fact]
    public void The_stake_of_an_absent_node_can_be_withdrawn()
    {
        _ledger.RunEpochs(3, 0, 1, 2);
        _ledger.Ok(_ledger.NodeAccounts[3], new WithdrawStake(_ledger.FirstStake(3).Id));
        _ledger.RunEpochs(1, 0, 1, 2);
        Assert.Empty(_ledger.Machine.AbsentNodes());
    }

    [Fact]
    public void Warnings_name_the_absent_node_and_the_node_that_gets_a_third_of_the_shards()
    {
        _ledger.RunEpochs(2, 0, 1, 2);
        Assert.Collection(
            ShardWarnings.Of(_ledger.Machine),
            static absent => Assert.Matches("^Absent, .*: node-3.$", absent),
            static third => Assert.Matches(@"^A node with a third .*: node-\d \(34 of 100\).$", third));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_snapshot_preserves_the_silent_and_absent_nodes(int epochs)
    {
        _ledger.RunEpochs(epochs, 0, 1, 2);
        LedgerMachine restored = Make.Restored(_ledger.Machine.Genesis, _ledger.Machine.BeginSnapshot());
        _ledger.Machine.EndSnapshot();
        _ledger.Blocks.Clear();
        _ledger.RunEpochs(2, 0, 1, 2);
        foreach (Block block in _ledger.Blocks)
            restored.Apply(block);
        Assert.Equal(_ledger.Machine.StateHash(), restored.StateHash());
    }

    [Fact]
    public void A_node_dropped_for_failed_challenges_stays_excluded_after_OpenNetwork_is_activated()
    {
        ChallengeBench bench = new();
        TestLedger ledger = bench.Ledger;
        bench.Store(5);
        ObjectId[] nodes = [.. bench.Committee.Members.Select(static member => member.Node)];
        for (int epoch = 0; epoch < 3; epoch++)
        {
            bench.Hold(0, nodes[..3]);
            bench.Settle();
        }

        Assert.Equal(0, ledger.ShardsOf(nodes[3]));
        int[] members = [.. Enumerable.Range(0, 4).Where(index => ledger.NodeId(index) != nodes[3])];
        ledger.State("1.1", members);
        ledger.Vote(ledger.Propose(members[0], Opening), true, members);
        ledger.NextEpoch();
        ledger.NextEpoch();
        ledger.Stake(ledger.Developer, nodes[3], Wal);
        ledger.NextEpoch();
        Assert.Equal((true, 0), (ledger.Machine.IsActive(Feature.OpenNetwork), ledger.ShardsOf(nodes[3])));
    }

    [Fact]
    public void New_stake_does_not_reinstate_a_node_that_keeps_failing_challenges()
    {
        ChallengeBench bench = new();
        TestLedger ledger = bench.Ledger;
        ledger.State("1.1", 0, 1, 2, 3);
        ledger.Vote(ledger.Propose(0, Opening), true, 0, 1, 2, 3);
        ledger.NextEpoch();
        ledger.NextEpoch();
        bench.Store(5);
        ObjectId[] nodes = [.. bench.Committee.Members.Select(static member => member.Node)];
        for (int epoch = 0; epoch < 3; epoch++)
        {
            bench.Hold(0, nodes[..3]);
            bench.Settle();
        }

        ledger.NextEpoch();
        ledger.Stake(ledger.Developer, nodes[3], Wal);
        ledger.NextEpoch();
        Assert.Equal(0, ledger.ShardsOf(nodes[3]));
    }
}
