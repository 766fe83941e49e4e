using Walrus.Ledger.Execution;
using Walrus.Ledger.Staking;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Announces a node's commission rate, which takes effect two epochs later.</summary>
/// <param name="Node">The node. The sender must be its account.</param>
/// <param name="BasisPoints">The node's share of rewards in basis points, up to 10,000.</param>
[Command(84)]
internal sealed partial record SetCommissionRate(ObjectArgument Node, ushort BasisPoints) : Command
{
    internal override void Execute(TransactionContext context) => CommissionRules.SetRate(context, this);
}

/// <summary>Pays a node's unblocked commission to the sender.</summary>
/// <param name="Node">The node. The sender must be its commission receiver.</param>
[Command(87)]
internal sealed partial record CollectCommission(ObjectArgument Node) : Command
{
    internal override void Execute(TransactionContext context) => CommissionRules.Collect(context, this);
}

/// <summary>Adds WAL to a node's commission. If voting has not ended yet, the amount is blocked until it ends.</summary>
/// <param name="Node">The node.</param>
/// <param name="Amount">The amount in FROST.</param>
[Command(88)]
internal sealed partial record AddCommission(ObjectArgument Node, ulong Amount) : Command
{
    internal override void Execute(TransactionContext context) => CommissionRules.Add(context, this);
}
