using Walrus.Core.Identifiers;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Proposes a parameter's value or a feature, to be voted on in this epoch.</summary>
/// <param name="Node">The proposing member. The sender must hold its governance authority.</param>
/// <param name="Change">The proposed change.</param>
/// <param name="Earliest">The earliest epoch in which the change may take effect. The time lock may delay it further.</param>
[Command(117)]
internal sealed partial record ProposeChange(ObjectId Node, GovernedChange Change, Epoch Earliest) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => ProposalRules.Propose(context, this);
}

/// <summary>
/// Votes on a proposal as a committee member. The vote counts for the member's shards, and for the stake whose holders do not vote
/// themselves.
/// </summary>
/// <param name="Node">The node. The sender must hold its governance authority.</param>
/// <param name="Proposal">The proposal.</param>
/// <param name="Support">Whether the vote is in favor.</param>
[Command(118)]
internal sealed partial record VoteOnChange(ObjectId Node, ObjectId Proposal, bool Support) : Command
{
    internal override void Execute(TransactionContext context) => ProposalRules.VoteAsNode(context, this);
}

/// <summary>Votes on a proposal as a stake holder.</summary>
/// <param name="Position">A stake position that the sender owns and that is active in this epoch.</param>
/// <param name="Proposal">The proposal.</param>
/// <param name="Support">Whether the vote is in favor.</param>
[Command(119)]
internal sealed partial record VoteWithStake(ObjectArgument Position, ObjectId Proposal, bool Support) : Command
{
    internal override void Execute(TransactionContext context) => ProposalRules.VoteAsHolder(context, this);
}
