using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Subsidies;

namespace Walrus.Ledger;

/// <content>Queries of governance and subsidies, as of the latest block.</content>
internal sealed partial class LedgerMachine
{
    /// <summary>The protocol version, which is 1 plus the number of active features.</summary>
    public ulong ProtocolVersion => _state.Markets.Governance.Value.ProtocolVersion;

    /// <summary>The active features, each with its activation epoch.</summary>
    public ImmutableSortedDictionary<Feature, Epoch> ActiveFeatures => _state.Markets.Governance.Value.Features;

    /// <summary>The code version that the network has agreed on.</summary>
    public CodeVersion CodeVersion => _state.Markets.Governance.Value.Code;

    /// <summary>The open proposals for new code, by digest.</summary>
    public ImmutableSortedDictionary<Bytes32, UpgradeProposal> UpgradeProposals => _state.Markets.Governance.Value.Upgrades;

    /// <summary>The adopted changes that have not taken effect yet, in the order of adoption.</summary>
    public ImmutableArray<ScheduledChange> ScheduledChanges => _state.Markets.Governance.Value.Scheduled;

    /// <summary>The state of the subsidy pool.</summary>
    public SubsidyState Subsidies => _state.Markets.Subsidies.Value;

    /// <summary>Whether the committee decides the next block.</summary>
    internal bool OrdersByCommittee => _state.OrdersByCommittee;

    /// <summary>How far ledger time is ahead of the wall clock, as the committee has voted.</summary>
    internal long ClockOffsetMs => (long)_state.Parameter(GovernedParameter.ClockOffsetMillis);

    /// <summary>Returns the value of a governed parameter.</summary>
    public ulong Parameter(GovernedParameter parameter) => _state.Parameter(parameter);

    /// <summary>Whether a feature is active.</summary>
    public bool IsActive(Feature feature) => _state.IsActive(feature);

    /// <summary>Returns the proposals that are open for voting in this epoch, ordered by id.</summary>
    public IReadOnlyList<Proposal> Proposals() => [.. _state.Markets.Proposals.Sorted().Select(static entry => entry.Value)];

    /// <summary>Returns the current vote counts of a proposal, or null if it is not open.</summary>
    public ProposalTally? Tally(ObjectId proposal) => _state.Markets.Proposals.Find(proposal) is { } open
        ? ProposalTally.Of(_state, CurrentCommittee, open)
        : null;
}
