using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Watching;

/// <summary>A statistic whose value is changed by ledger events.</summary>
public enum LedgerFigure
{
    /// <summary>The WAL that has been burned, which also determines the supply.</summary>
    Burned,

    /// <summary>The payments for storage in the current and future epochs.</summary>
    Sales,

    /// <summary>The storage and write prices.</summary>
    Prices,

    /// <summary>The read price.</summary>
    ReadPrice,

    /// <summary>A node's stake and its rewards.</summary>
    Pool,

    /// <summary>A node's current votes.</summary>
    Votes,

    /// <summary>A proposal and the votes for it.</summary>
    Proposal,

    /// <summary>The subsidy pool's balance and rates.</summary>
    Subsidies,
}

/// <summary>Records the block in which each figure last changed. This type is immutable.</summary>
/// <param name="IsWhole">Whether the trail starts at the genesis. If so, a figure without an entry has never changed.</param>
/// <param name="Heights">The block heights, keyed by figure and, for per-object figures, by object.</param>
public sealed record FigureTrail(bool IsWhole, ImmutableDictionary<(LedgerFigure Figure, ObjectId Of), ulong> Heights)
{
    /// <summary>An empty trail.</summary>
    public static readonly FigureTrail Empty = new(IsWhole: false, ImmutableDictionary<(LedgerFigure, ObjectId), ulong>.Empty);

    /// <summary>Returns the block that last changed a figure, or null if the change is older than the trail.</summary>
    public ulong? Find(LedgerFigure figure, ObjectId of = default) =>
        Heights.TryGetValue((figure, of), out ulong height) ? height : IsWhole ? 0 : null;

    /// <summary>Returns the block that last changed a figure for any object, or null if the change is older than the trail.</summary>
    public ulong? FindNewest(LedgerFigure figure) =>
        Heights.Where(change => change.Key.Figure == figure).Select(static change => (ulong?)change.Value).Max() ?? (IsWhole ? 0 : null);

    /// <summary>The figures that an event changes.</summary>
    public static IEnumerable<(LedgerFigure Figure, ObjectId Of)> ChangedBy(EventBody body) => body switch
    {
        StorageReserved or StorageExtended or BlobRegistered or PooledBlobRegistered or SubsidyAdded => [(LedgerFigure.Sales, default)],
        WalBurned => [(LedgerFigure.Burned, default)],
        CommissionSlashed slashed => [(LedgerFigure.Burned, default), (LedgerFigure.Pool, slashed.Candidate)],
        PricesUpdated => [(LedgerFigure.Prices, default)],
        ReadPriceUpdated => [(LedgerFigure.ReadPrice, default)],
        SubsidyPoolFunded or SubsidyRatesSet => [(LedgerFigure.Subsidies, default)],
        SubsidiesProcessed => [(LedgerFigure.Subsidies, default), (LedgerFigure.Sales, default)],
        EpochRewardsPaid paid => [(LedgerFigure.Burned, default), (LedgerFigure.Sales, default),
            .. paid.Rewards.Select(static reward => (LedgerFigure.Pool, reward.Node))],
        ReadsPaid paid => paid.Nodes.Select(static reward => (LedgerFigure.Pool, reward.Node)),
        _ => ChangedForOne(body) is { } one ? [one] : [],
    };

    private static (LedgerFigure Figure, ObjectId Of)? ChangedForOne(EventBody body) => body switch
    {
        WalStaked staked => (LedgerFigure.Pool, staked.Node),
        WithdrawalRequested leaving => (LedgerFigure.Pool, leaving.Node),
        StakeWithdrawn left => (LedgerFigure.Pool, left.Node),
        CommissionRateSet rate => (LedgerFigure.Pool, rate.Node),
        CommissionCollected collected => (LedgerFigure.Pool, collected.Node),
        CommissionAdded added => (LedgerFigure.Pool, added.Node),
        NodeRegistered node => (LedgerFigure.Votes, node.Node),
        NodeVotesSet votes => (LedgerFigure.Votes, votes.Node),
        ChangeProposed proposed => (LedgerFigure.Proposal, proposed.ProposalId),
        NodeVoted voted => (LedgerFigure.Proposal, voted.ProposalId),
        HolderVoted voted => (LedgerFigure.Proposal, voted.ProposalId),
        ChangeDecided decided => (LedgerFigure.Proposal, decided.ProposalId),
        _ => null,
    };
}
