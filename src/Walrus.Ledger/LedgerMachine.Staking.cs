using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Queries;
using Walrus.Ledger.Staking;

namespace Walrus.Ledger;

/// <content>Queries of stake and committee candidates, as of the latest block.</content>
internal sealed partial class LedgerMachine
{
    /// <summary>The candidates for selection and their stakes, in the order that breaks ties.</summary>
    public ImmutableArray<ActiveSetEntry> ActiveSet => _state.ActiveSet.Value.Entries;

    /// <summary>Checks whether a node is excluded from committee selection until its account asks to rejoin (control plane 4.9).</summary>
    internal bool IsAbsent(ObjectId node) => _state.Attendance.Value.Absent.Contains(node);

    /// <summary>Returns the absent nodes that still have stake, ordered by id.</summary>
    internal IEnumerable<StorageNode> AbsentNodes() =>
        from node in _state.Attendance.Value.Absent
        where ExpectedBalance(node, ActiveSetRules.Horizon(_state)) > 0
        select FindNode(node)!;

    /// <summary>
    /// Returns true if the node may ask to rejoin the candidates for the committee. Returns false if the node is already a candidate or has
    /// no stake, or if <c>Feature.OpenNetwork</c> is active.
    /// </summary>
    internal bool CouldRejoin(ObjectId node) =>
        !IsActive(Feature.OpenNetwork)
        && _state.ActiveSet.Value is { Entries.Length: < Committees.ActiveSet.MaxSize } candidates
        && !candidates.Contains(node)
        && !ActiveSetRules.IsBarred(_state, node)
        && ExpectedBalance(node, ActiveSetRules.Horizon(_state)) > 0;

    /// <summary>
    /// Returns the absent or suspended members whose shards cannot be moved safely, ordered by id (specification: control plane 4.11).
    /// </summary>
    internal IReadOnlyList<KeptNode> KeptNodes() => KeepingRules.FindKept(_state, ActiveSetRules.Candidates(_state));

    internal bool IsKept(ObjectId node) => ActiveSetRules.IsBarred(_state, node) && KeptNodes().Any(kept => kept.Node == node);

    /// <summary>The time in milliseconds at which an overdue sync may be forced to end, or null if this epoch's sync has ended.</summary>
    public ulong? SyncTimeoutMs => _state.Epochs.Value.Phase.Kind == EpochPhaseKind.ChangeSync
        ? EpochChange.SyncTimeoutMs(_state)
        : null;

    /// <summary>Returns a node's staking pool, or null if there is no such node.</summary>
    public PoolView? FindPool(ObjectId node) => _state.Pools.Find(node) is { } pool ? PoolView.Of(node, pool) : null;

    /// <summary>Returns the FROST that will be staked with a node in <paramref name="epoch"/>, excluding future rewards.</summary>
    /// <exception cref="LedgerException"><c>EObjectNotFound</c>: there is no such node.</exception>
    public ulong ExpectedBalance(ObjectId node, Epoch epoch) => PoolRules.Find(_state, node).BalanceAt(epoch);

    /// <summary>
    /// Returns the rewards in FROST that a principal staked with a node earned from <paramref name="activation"/> to
    /// <paramref name="withdrawal"/>.
    /// </summary>
    /// <exception cref="LedgerException"><c>EObjectNotFound</c>: there is no such node.</exception>
    public ulong StakingRewards(ObjectId node, ulong principal, Epoch activation, Epoch withdrawal)
    {
        StakingPool pool = PoolRules.Find(_state, node);
        return withdrawal <= activation ? 0 : ExchangeRate.Rewards(principal, pool.RateAt(activation), pool.RateAt(withdrawal));
    }

    /// <summary>Returns a stake position and its current value, or null if there is none with this id.</summary>
    public StakeView? FindStake(ObjectId stake)
    {
        if (_state.Objects.Find(stake) is not StakedWal position)
            return null;
        StakeMoment moment = PoolRules.Moment(_state, position.Node);
        StakingPool pool = PoolRules.Find(_state, position.Node);
        Epoch until = position.WithdrawEpoch is { } leaves && leaves < Epoch ? leaves : Epoch;
        ulong rewards = StakingRewards(position.Node, position.Principal, position.ActivationEpoch, until);
        bool early = StakingPool.CanWithdrawEarly(moment, position);
        try
        {
            pool.Withdraw(moment, position, out ulong payout);
            return new StakeView(position, rewards, early, payout, null);
        }
        catch (LedgerException exception)
        {
            return new StakeView(position, rewards, early, null, exception.Reason);
        }
    }

    /// <summary>
    /// Returns the next epoch's committee if it has been selected, and otherwise the committee that would be selected now.
    /// </summary>
    /// <exception cref="LedgerException"><c>ENoStake</c> or <c>EPopFromEmptyHeap</c> if no committee can be selected.</exception>
    public Committee NextCommitteeNow() => NextCommittee ?? CommitteeSelection.Next(_state);
}
