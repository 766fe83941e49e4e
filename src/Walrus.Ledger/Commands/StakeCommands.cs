using Walrus.Ledger.Execution;
using Walrus.Ledger.Staking;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>
/// Stakes WAL with a node. The stake becomes active in the next epoch, or one epoch later if the next committee has already been selected.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="Amount">The amount in FROST, which must be at least one WAL.</param>
[Command(90)]
internal sealed partial record StakeWal(ObjectArgument Node, ulong Amount) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => StakeRules.Stake(context, this);
}

/// <summary>Requests the withdrawal of a stake, which takes effect as soon as the node's committee no longer depends on it.</summary>
/// <param name="Stake">A stake that the sender owns.</param>
[Command(91)]
internal sealed partial record RequestWithdrawal(ObjectArgument Stake) : Command
{
    internal override void Execute(TransactionContext context) => StakeRules.RequestWithdrawal(context, this);
}

/// <summary>
/// Pays a stake and its rewards to the sender. The withdrawal must have taken effect, or the stake must not be active yet.
/// </summary>
/// <param name="Stake">A stake that the sender owns.</param>
[Command(92)]
internal sealed partial record WithdrawStake(ObjectArgument Stake) : Command
{
    internal override void Execute(TransactionContext context) => StakeRules.Withdraw(context, this);
}

/// <summary>Splits a stake in two.</summary>
/// <param name="Stake">A stake that the sender owns.</param>
/// <param name="Amount">The amount of the new stake in FROST. Both parts must be at least one WAL.</param>
[Command(93)]
internal sealed partial record SplitStake(ObjectArgument Stake, ulong Amount) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => StakeRules.Split(context, this);
}

/// <summary>Merges two stakes that have the same node, epochs and state.</summary>
/// <param name="First">The stake that remains. The sender must own it.</param>
/// <param name="Second">The stake that is consumed. The sender must own it.</param>
[Command(94)]
internal sealed partial record JoinStake(ObjectArgument First, ObjectArgument Second) : Command
{
    internal override void Execute(TransactionContext context) => StakeRules.Join(context, this);
}
