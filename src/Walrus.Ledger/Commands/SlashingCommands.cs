using Walrus.Ledger.Execution;
using Walrus.Ledger.Staking;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Votes for burning the commission of a node, in this epoch.</summary>
/// <param name="Candidate">Whose commission.</param>
/// <param name="Voter">The member that votes; the sender is its governance authority.</param>
[Command(97)]
public sealed partial record VoteForSlashing(ObjectArgument Candidate, ObjectArgument Voter) : Command
{
    internal override void Execute(TransactionContext context) => SlashingRules.Vote(context, this);
}

/// <summary>Burns the commission of a node, once a quorum voted for that in this epoch.</summary>
/// <param name="Candidate">Whose commission.</param>
[Command(98)]
public sealed partial record ExecuteSlashing(ObjectArgument Candidate) : Command
{
    internal override void Execute(TransactionContext context) => SlashingRules.Execute(context, this);
}

/// <summary>Removes votes of a past epoch, if there are any.</summary>
/// <param name="Candidate">The node they were about.</param>
[Command(99)]
public sealed partial record CleanUpSlashing(ObjectArgument Candidate) : Command
{
    internal override void Execute(TransactionContext context) => SlashingRules.CleanUp(context, this);
}
