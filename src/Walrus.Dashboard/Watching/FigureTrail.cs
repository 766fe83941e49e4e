using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Watching;

/// <summary>A figure that the ledger changes.</summary>
public enum LedgerFigure
{
    /// <summary>WAL that was destroyed, and with it the supply.</summary>
    Burned,

    /// <summary>The payments for storage of this epoch and those ahead.</summary>
    Sales,

    /// <summary>Prices of storing and writing.</summary>
    Prices,

    /// <summary>Price of reading.</summary>
    ReadPrice,

    /// <summary>The stake behind a node, and what it earned.</summary>
    Pool,

    /// <summary>A node's standing votes.</summary>
    Votes,

    /// <summary>A proposal and the votes for it.</summary>
    Proposal,

    /// <summary>The subsidy pool's balance and rates.</summary>
    Subsidies,
}

/// <summary>The block in which each figure last changed. Immutable.</summary>
/// <param name="IsWhole">Whether it starts at the genesis, so that a figure without a block here has never changed.</param>
/// <param name="Heights">Blocks by figure, and by the object it belongs to where there are many of the kind.</param>
public sealed record FigureTrail(bool IsWhole, ImmutableDictionary<(LedgerFigure Figure, ObjectId Of), ulong> Heights)
{
    /// <summary>Before anything was followed.</summary>
    public static readonly FigureTrail Empty = new(IsWhole: false, ImmutableDictionary<(LedgerFigure, ObjectId), ulong>.Empty);

    /// <summary>The block that changed a figure last; null when that is longer ago than is known.</summary>
    public ulong? Find(LedgerFigure figure, ObjectId of = default) =>
        Heights.TryGetValue((figure, of), out ulong height) ? height : IsWhole ? 0 : null;

    /// <summary>The block that changed a figure last, whatever object it belongs to; null when that is longer ago than is known.</summary>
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
