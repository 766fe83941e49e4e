using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Events;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Holders;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Runtime.Holders;

/// <summary>Stakes and withdraws at random while nodes cheat and change their commissions, and checks every figure that is shown.</summary>
internal sealed class RandomHolder
{
    private const ulong Wal = 1_000_000_000;
    private const int Nodes = 7;

    private readonly StakeBook _book = new(new ProofBook());
    private readonly ChallengeBench _bench;
    private readonly Random _random;
    private int _cheat;

    public RandomHolder(int seed)
    {
        _random = new Random(seed);
        _bench = new ChallengeBench(Make.WithStakes(Make.Genesis(Nodes, shards: 35, epochMs: 3_600_000), 200 * Wal) with
        {
            Parameters =
            [
                new(GovernedParameter.ChallengePenaltyFrost, Wal / 3), new(GovernedParameter.ChallengeSkewMillis, ChallengeBench.SkewMs),
                new(GovernedParameter.ChallengeRounds, 3),
            ],
        });
        _bench.Store(2);
    }

    /// <summary>The kinds of case that have occurred.</summary>
    public HashSet<string> Seen { get; } = [];

    private TestLedger Ledger => _bench.Ledger;

    public void RunEpoch()
    {
        Ledger.Ok(Ledger.Treasury, new AddSubsidy((ulong)_random.NextInt64(1, 90 * (long)Wal), Epochs: 2));
        int node = _random.Next(Nodes);
        Ledger.Ok(Ledger.NodeAccounts[node], new SetCommissionRate(Ledger.NodeId(node), (ushort)_random.Next(10_001)));
        Act();
        Ledger.EndVoting();
        Act();
        _cheat = _random.Next(4) == 0 ? _cheat : _random.Next(3 * Nodes);
        ObjectId? cheat = _cheat < Nodes && _bench.Committee.Members.Count > 4 ? Ledger.NodeId(_cheat) : null;
        _bench.Hold(0, [.. _bench.Committee.Members.Select(static member => member.Node).Where(member => member != cheat)]);
        NodeReward[] expected = [.. EpochChange.ForecastRewards(_bench.Machine.State)];
        EventBody[] events = [.. _bench.End()];
        Assert.Equal(
            expected.Where(reward => reward.Node != cheat),
            events.OfType<EpochRewardsPaid>().Single().Rewards.Where(reward => reward.Node != cheat));
        Note("a penalty", events.OfType<ChallengeSettled>().Single().Members.Any(static member => member.Penalty > 0));
    }

    private void Act()
    {
        Ledger.Stake(Ledger.Developer, Ledger.NodeId(_random.Next(Nodes)), (ulong)_random.NextInt64((long)Wal, 40 * (long)Wal));
        foreach (ObjectId id in _bench.Machine.OwnedObjects(Ledger.Developer.Address).ToArray())
        {
            if (_book.Describe(_bench.Machine, [id]) is not [var stake])
                continue;
            Assert.Equal(stake.Earned(), stake.Earnings.Aggregate(0UL, static (sum, past) => sum + past.Earned));
            if (_random.Next(stake.State == StakeBody.Pending ? 8 : 4) == 0)
                Leave(stake);
        }
    }

    private void Leave(StakeBody stake)
    {
        ulong before = Ledger.Balance(Ledger.Developer);
        TransactionEffects withdrawal = Ledger.Run(Ledger.Developer, new WithdrawStake(stake.Id));
        Assert.Equal(stake.CanWithdraw, withdrawal.Status == TransactionStatus.Ok);
        if (stake.CanWithdraw)
        {
            Assert.Equal(stake.Worth.Value, Ledger.Balance(Ledger.Developer) - before);
            Note("a reward", stake.Earned() > 0);
            Note("a reward after commission", stake.Earned() > 0 && _bench.Machine.FindPool(stake.Node)!.Commission > 0);
            Note("a late stake", stake.ActivationEpoch == _bench.Machine.Epoch.Value + 2);
            Note("a node that has left", stake is { State: StakeBody.Idle, WithdrawEpoch: null });
        }
        else if (stake.WithdrawEpoch is null)
        {
            TransactionEffects request = Ledger.Ok(Ledger.Developer, new RequestWithdrawal(stake.Id));
            WithdrawalRequested requested = request.Events.Select(static item => item.Body).OfType<WithdrawalRequested>().Single();
            Assert.Equal(stake.WithdrawableEpoch, requested.Leaves.Value);
            Note("a request before the start", stake.State == StakeBody.Pending);
        }
    }

    private void Note(string kind, bool hasOccurred)
    {
        if (hasOccurred)
            Seen.Add(kind);
    }
}
