using Walrus.Ledger.Execution;
using Walrus.Ledger.Staking;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Announces a share of rewards, which holds from the epoch after the next.</summary>
/// <param name="Node">The node; the sender is its account.</param>
/// <param name="BasisPoints">The share; at most 10,000.</param>
[Command(84)]
public sealed partial record SetCommissionRate(ObjectArgument Node, ushort BasisPoints) : Command
{
    internal override void Execute(TransactionContext context) => CommissionRules.SetRate(context, this);
}

/// <summary>Pays the commission that is not blocked to the sender.</summary>
/// <param name="Node">The node; the sender is its commission receiver.</param>
[Command(87)]
public sealed partial record CollectCommission(ObjectArgument Node) : Command
{
    internal override void Execute(TransactionContext context) => CommissionRules.Collect(context, this);
}

/// <summary>Gives the operator of a node WAL; blocked until voting end, if that is still ahead.</summary>
/// <param name="Node">The node.</param>
/// <param name="Amount">FROST.</param>
[Command(88)]
public sealed partial record AddCommission(ObjectArgument Node, ulong Amount) : Command
{
    internal override void Execute(TransactionContext context) => CommissionRules.Add(context, this);
}
