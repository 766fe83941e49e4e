using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Staking;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Challenges;

public sealed class ChallengeSettlementTests
{
    private const ulong Penalty = 1_000_000;

    private readonly ChallengeBench _bench = new(parameters: new GenesisParameter(GovernedParameter.ChallengePenaltyFrost, Penalty));
    private readonly ObjectId[] _nodes;

    public ChallengeSettlementTests()
    {
        _bench.Store(5);
        _nodes = [.. _bench.Committee.Members.Select(static member => member.Node)];
    }

    [Fact]
    public void Members_that_prove_all_their_shards_are_paid_in_full()
    {
        _bench.Hold(0);
        ChallengeSettled settled = _bench.Settle()!;
        Assert.True(settled.Applied);
        Assert.All(
            settled.Members, static member => Assert.Equal((0, 0ul, 0ul), (member.Unproven.Length, member.Forfeited, member.Penalty)));
        Assert.Equal(13, settled.Members.Sum(static member => member.Proven));
    }

    [Fact]
    public void The_reward_for_an_unproven_shard_is_burned()
    {
        _bench.Hold(0, _nodes[..3]);
        ulong supply = _bench.Machine.Supply;
        ImmutableArray<EventBody> events = _bench.End();
        ChallengeOutcome failing = events.OfType<ChallengeSettled>().Single().Members[3];
        EpochRewardsPaid paid = events.OfType<EpochRewardsPaid>().Single();
        Assert.Equal(_nodes[3], failing.Node);
        Assert.Equal(0, failing.Proven);
        Assert.All(failing.Unproven, static shard => Assert.Equal(UnprovenReason.NotCommitted, shard.Reason));
        Assert.True(failing.Forfeited > 0);
        Assert.Equal(0ul, paid.Rewards[3].Amount);
        Assert.Equal(supply - _bench.Machine.Supply, paid.Burned + failing.Penalty);
        Assert.Empty(LedgerInvariants.Check(_bench.Machine));
    }

    [Fact]
    public void A_failing_node_pays_the_penalty_from_its_commission()
    {
        _bench.Ledger.Ok(_bench.Ledger.Developer, new AddCommission(_nodes[3], 10 * Penalty));
        ulong principal = _bench.Machine.StakeOf(_nodes[3]);
        _bench.Hold(0, _nodes[..3]);
        int shards = _bench.Committee.Find(_nodes[3])!.Weight;
        Assert.Equal((ulong)shards * Penalty, _bench.Settle()!.Members[3].Penalty);
        Assert.Equal((10 - (ulong)shards) * Penalty, _bench.Machine.State.Pools.Find(_nodes[3])!.Commission);
        Assert.Equal(principal, _bench.Machine.StakeOf(_nodes[3]));
        Assert.Empty(LedgerInvariants.Check(_bench.Machine));
    }

    [Fact]
    public void Penalties_are_taken_from_staker_rewards_but_never_from_principal()
    {
        StakingPool pool = StakingPool.Create(new Epoch(0), selected: false, commissionBp: 1000) with
        {
            WalBalance = 1000,
            Shares = 1000,
            Commission = 30,
            BlockedCommission = 5,
        };
        StakingPool some = pool.Advance(new Epoch(1), reward: 100, penalty: 60),
            all = pool.Advance(new Epoch(1), reward: 100, penalty: 130);
        Assert.Equal((0ul, 0ul, 70ul, 1070ul), (some.Commission, some.BlockedCommission, some.RewardsPool, some.WalBalance));
        Assert.Equal((0ul, 0ul, 0ul, 1000ul), (all.Commission, all.BlockedCommission, all.RewardsPool, all.WalBalance));
    }

    [Fact]
    public void The_results_are_not_applied_when_less_than_half_of_the_shards_are_proven()
    {
        _bench.Hold(0);
        foreach (ObjectId node in _nodes[..2])
            _bench.Ok(node, _bench.Dispute(node, _nodes[2..]));
        _bench.Ok(_nodes[2], _bench.Dispute(_nodes[2], _nodes[..2]));
        _bench.Ok(_nodes[3], _bench.Dispute(_nodes[3], _nodes[..2]));
        ImmutableArray<EventBody> events = _bench.End();
        ChallengeSettled settled = events.OfType<ChallengeSettled>().Single();
        Assert.False(settled.Applied);
        Assert.All(settled.Members, static member => Assert.Equal((0, 0ul, 0ul), ((int)member.Proven, member.Forfeited, member.Penalty)));
        Assert.All(events.OfType<EpochRewardsPaid>().Single().Rewards, static reward => Assert.True(reward.Amount > 0));
        Assert.Empty(_bench.Machine.Challenge.Failing);
    }

    [Fact]
    public void A_settlement_is_reported_only_if_a_round_was_started_even_if_it_never_opened()
    {
        _bench.PauseFor(0);
        Assert.False(_bench.Settle()!.Applied);
        ChallengeBench empty = new();
        Assert.Null(empty.Settle());
    }

    [Fact]
    public void A_node_that_fails_twice_in_a_row_is_skipped_for_one_selection()
    {
        _bench.Hold(0, _nodes[..3]);
        _bench.Settle();
        Assert.Equal([_nodes[3]], _bench.Machine.Challenge.Failing);
        _bench.Hold(0, _nodes[..3]);
        ImmutableArray<EventBody> events = _bench.End();
        Assert.Contains(new ActiveSetUpdated(_bench.Machine.Epoch, _nodes[3], 0), events);
        _bench.Ledger.Stake(_bench.Ledger.Developer, _nodes[3], 1_000_000_000_000);
        Assert.Equal(0ul, _bench.Machine.StakeOf(_nodes[3]));
        _bench.Hold(0);
        Assert.Null(_bench.Machine.NextCommittee!.Find(_nodes[3]));
        _bench.Settle();
        _bench.Hold(0);
        Assert.NotNull(_bench.Machine.NextCommittee!.Find(_nodes[3]));
        Assert.Empty(LedgerInvariants.Check(_bench.Machine));
    }

    [Fact]
    public void A_ledger_restored_in_the_middle_of_a_round_reaches_the_same_state()
    {
        _bench.Hold(0, _nodes[..3]);
        _bench.PauseFor(1);
        _bench.Ok(_nodes[0], _bench.Nonce(_nodes[0], 1));
        byte[][] frames = Make.Frames(_bench.Machine.BeginSnapshot());
        _bench.Machine.EndSnapshot();
        Assert.Equal(3, frames[0][0]);
        LedgerMachine restored = Make.Restored(_bench.Machine.Genesis, frames);
        int known = _bench.Ledger.Blocks.Count;
        foreach (ObjectId node in _nodes[1..])
            _bench.Ok(node, _bench.Nonce(node, 1));
        _bench.Ledger.Ok(_bench.Ledger.Treasury, _bench.Opening(1));
        _bench.Settle();
        foreach (Block block in _bench.Ledger.Blocks.Skip(known))
            restored.Apply(block);
        Assert.Equal(_bench.Machine.StateHash(), restored.StateHash());
        Assert.Equal(_bench.Machine.EligibleBlobs, restored.EligibleBlobs);
    }

    [Fact]
    public void A_network_without_challenges_keeps_the_old_snapshot_format()
    {
        TestLedger old = new(Make.Genesis(epochMs: 3_600_000) with { Parameters = [] });
        old.Certify(old.Developer, old.Register(old.Developer, 1));
        old.EndVoting();
        byte[][] frames = Make.Frames(old.Machine.BeginSnapshot());
        old.Machine.EndSnapshot();
        Assert.Equal(2, frames[0][0]);
        Assert.Null(old.Machine.ChallengeSchedule);
        Assert.True(old.Machine.Challenge.IsNone);
        Assert.Equal(old.Machine.StateHash(), Make.Restored(old.Machine.Genesis, frames).StateHash());
    }

    [Fact]
    public async Task A_vote_enables_challenges_on_a_network_without_them()
    {
        TestLedger old = new(Make.Genesis(epochMs: 3_600_000) with { Parameters = [] });
        old.Certify(old.Developer, old.Register(old.Developer, 1, epochs: 10));
        Dictionary<ObjectId, Ed25519Account> accounts = Enumerable.Range(0, 4).ToDictionary(old.NodeId, index => old.NodeAccounts[index]);
        await JointVote.AdoptAsync(
            [.. accounts.Keys], new GovernedChange.SetParameter(GovernedParameter.ChallengeRounds, 3),
            (node, command) => Task.FromResult(old.Ok(accounts[node], command)));
        old.NextEpoch();
        old.EndVoting();
        Assert.Null(old.Machine.ChallengeSchedule);
        old.NextEpoch();
        old.EndVoting();
        Assert.Equal(3, old.Machine.ChallengeSchedule!.Rounds);
        Assert.Equal(1ul, old.Machine.EligibleBlobs);
    }
}
