using Walrus.Ledger.Execution;
using Walrus.Ledger.Staking;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Votes to burn a node's commission. The vote is valid only in this epoch.</summary>
/// <param name="Candidate">The node whose commission is to be burned.</param>
/// <param name="Voter">The voting member. The sender must be its governance authority.</param>
[Command(97)]
internal sealed partial record VoteForSlashing(ObjectArgument Candidate, ObjectArgument Voter) : Command
{
    internal override void Execute(TransactionContext context) => SlashingRules.Vote(context, this);
}

/// <summary>Burns a node's commission. A quorum must have voted to slash the node in this epoch.</summary>
/// <param name="Candidate">The node whose commission is to be burned.</param>
[Command(98)]
internal sealed partial record ExecuteSlashing(ObjectArgument Candidate) : Command
{
    internal override void Execute(TransactionContext context) => SlashingRules.Execute(context, this);
}

/// <summary>Removes any slashing votes that are left from a past epoch.</summary>
/// <param name="Candidate">The node that the votes were against.</param>
[Command(99)]
internal sealed partial record CleanUpSlashing(ObjectArgument Candidate) : Command
{
    internal override void Execute(TransactionContext context) => SlashingRules.CleanUp(context, this);
}
