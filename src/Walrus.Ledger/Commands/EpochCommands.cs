using Walrus.Core.Identifiers;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Execution;

namespace Walrus.Ledger.Commands;

/// <summary>Selects the next committee and capacity. It is allowed once half of the epoch has passed.</summary>
[Command(100)]
internal sealed partial record VotingEnd : Command
{
    internal override void Execute(TransactionContext context) => EpochRules.EndVoting(context);
}

/// <summary>Begins the next epoch. It is allowed once the duration of the current epoch has elapsed.</summary>
[Command(101)]
internal sealed partial record InitiateEpochChange : Command
{
    internal override void Execute(TransactionContext context) => EpochRules.ChangeEpoch(context);
}

/// <summary>Attests that a node holds all its shards of the current epoch.</summary>
/// <param name="Node">The node. The sender must be its account.</param>
/// <param name="Epoch">The current epoch.</param>
[Command(102)]
internal sealed partial record EpochSyncDone(ObjectId Node, Epoch Epoch) : Command
{
    internal override void Execute(TransactionContext context) => EpochRules.AttestSync(context, this);
}

/// <summary>Immediately recomputes the prices from the votes of the current committee.</summary>
[Command(96)]
internal sealed partial record UpdatePrices : Command
{
    internal override void Execute(TransactionContext context) => EpochRules.UpdatePrices(context);
}

/// <summary>
/// Ends an overdue shard sync, provided that the synced members have enough weight to include a correct node. The command emits an alarm
/// event even if the sync cannot be ended.
/// </summary>
[Command(103)]
internal sealed partial record ForceSyncDone : Command
{
    internal override void Execute(TransactionContext context) => EpochRules.ForceSync(context);
}
