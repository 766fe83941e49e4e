using Walrus.Core.Identifiers;
using Walrus.Ledger.Governance;

namespace Walrus.Ledger.Events;

/// <summary>A change was proposed.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ProposalId">The proposal.</param>
/// <param name="NodeId">The node that made the proposal.</param>
/// <param name="Change">The proposed change.</param>
/// <param name="Earliest">The earliest epoch in which the change may take effect.</param>
[Event(111)]
internal sealed partial record ChangeProposed(
    Epoch Epoch, ObjectId ProposalId, ObjectId NodeId, GovernedChange Change, Epoch Earliest) : EventBody;

/// <summary>A node voted on a proposal.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ProposalId">The proposal.</param>
/// <param name="NodeId">The node.</param>
/// <param name="Support">Whether the vote is in favor.</param>
[Event(112)]
internal sealed partial record NodeVoted(Epoch Epoch, ObjectId ProposalId, ObjectId NodeId, bool Support) : EventBody;

/// <summary>A stake holder voted on a proposal.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="ProposalId">The proposal.</param>
/// <param name="PositionId">The stake position.</param>
/// <param name="Principal">The position's principal in FROST.</param>
/// <param name="Support">Whether the vote is in favor.</param>
[Event(113)]
internal sealed partial record HolderVoted(Epoch Epoch, ObjectId ProposalId, ObjectId PositionId, ulong Principal, bool Support)
    : EventBody;

/// <summary>The votes on a proposal were counted.</summary>
/// <param name="Epoch">The epoch that began.</param>
/// <param name="ProposalId">The proposal.</param>
/// <param name="Tally">The vote counts by shards and by stake.</param>
/// <param name="Effect">The epoch in which the change takes effect, or null if it was rejected.</param>
[Event(114)]
internal sealed partial record ChangeDecided(Epoch Epoch, ObjectId ProposalId, ProposalTally Tally, Epoch? Effect) : EventBody;

/// <summary>An adopted change took effect.</summary>
/// <param name="Epoch">The epoch that began.</param>
/// <param name="ProposalId">The proposal.</param>
/// <param name="Change">The change that took effect.</param>
[Event(115)]
internal sealed partial record ChangeExecuted(Epoch Epoch, ObjectId ProposalId, GovernedChange Change) : EventBody;
