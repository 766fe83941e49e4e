using Walrus.Core.Identifiers;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Execution;

namespace Walrus.Ledger.Commands;

/// <summary>Chooses the next committee and capacity, once half of the epoch has passed.</summary>
[Command(100)]
public sealed partial record VotingEnd : Command
{
    internal override void Execute(TransactionContext context) => EpochRules.EndVoting(context);
}

/// <summary>Begins the next epoch, once this one has run its time.</summary>
[Command(101)]
public sealed partial record InitiateEpochChange : Command
{
    internal override void Execute(TransactionContext context) => EpochRules.ChangeEpoch(context);
}

/// <summary>Attests that a node holds all its shards of the current epoch.</summary>
/// <param name="Node">The node; the sender is its account.</param>
/// <param name="Epoch">The current epoch.</param>
[Command(102)]
public sealed partial record EpochSyncDone(ObjectId Node, Epoch Epoch) : Command
{
    internal override void Execute(TransactionContext context) => EpochRules.AttestSync(context, this);
}

/// <summary>Recomputes prices from the votes of the current committee, at once.</summary>
[Command(96)]
public sealed partial record UpdatePrices : Command
{
    internal override void Execute(TransactionContext context) => EpochRules.UpdatePrices(context);
}

/// <summary>
/// Ends a sync that takes too long, if at least one correct node surely holds its shards; raises the alarm in any case.
/// </summary>
[Command(103)]
public sealed partial record ForceSyncDone : Command
{
    internal override void Execute(TransactionContext context) => EpochRules.ForceSync(context);
}
