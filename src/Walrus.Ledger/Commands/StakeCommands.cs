using Walrus.Ledger.Execution;
using Walrus.Ledger.Staking;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>
/// Stakes WAL with a node; it counts from the next epoch, or the one after once the next committee is chosen.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="Amount">FROST; at least one WAL.</param>
[Command(90)]
public sealed partial record StakeWal(ObjectArgument Node, ulong Amount) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => StakeRules.Stake(context, this);
}

/// <summary>Announces that a stake leaves, as soon as its node can spare it.</summary>
/// <param name="Stake">A stake of the sender.</param>
[Command(91)]
public sealed partial record RequestWithdrawal(ObjectArgument Stake) : Command
{
    internal override void Execute(TransactionContext context) => StakeRules.RequestWithdrawal(context, this);
}

/// <summary>Pays a stake and its rewards to the sender, once it has left or if it does not count yet.</summary>
/// <param name="Stake">A stake of the sender.</param>
[Command(92)]
public sealed partial record WithdrawStake(ObjectArgument Stake) : Command
{
    internal override void Execute(TransactionContext context) => StakeRules.Withdraw(context, this);
}

/// <summary>Cuts a part off a stake.</summary>
/// <param name="Stake">A stake of the sender.</param>
/// <param name="Amount">FROST of the part; both parts are at least one WAL.</param>
[Command(93)]
public sealed partial record SplitStake(ObjectArgument Stake, ulong Amount) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => StakeRules.Split(context, this);
}

/// <summary>Joins a stake with another of the same node, epochs and state.</summary>
/// <param name="First">A stake of the sender, which remains.</param>
/// <param name="Second">A stake of the sender, which is consumed.</param>
[Command(94)]
public sealed partial record JoinStake(ObjectArgument First, ObjectArgument Second) : Command
{
    internal override void Execute(TransactionContext context) => StakeRules.Join(context, this);
}
