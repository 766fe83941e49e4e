using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Reads;

namespace Walrus.Ledger.Commands;

/// <summary>Opens a channel to a gateway, or adds to its balance.</summary>
/// <param name="Gateway">The account of the gateway that settles the channel.</param>
/// <param name="Amount">The amount in FROST.</param>
[Command(130)]
internal sealed partial record DepositForReads(Address Gateway, ulong Amount) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => ReadRules.Deposit(context, this);
}

/// <summary>Charges vouchers to their channels and pays the nodes that served the reads. The sender must be the gateway.</summary>
/// <param name="Vouchers">The latest voucher of each reader.</param>
/// <param name="Served">The bytes that each node served, ordered by node id.</param>
[Command(131)]
internal sealed partial record SettleReads(ImmutableArray<SignedVoucher> Vouchers, ImmutableArray<ServedBytes> Served) : Command
{
    internal override void Execute(TransactionContext context) => ReadRules.Settle(context, this);
}

/// <summary>Starts closing a channel so that its balance can be withdrawn. The gateway still has a full epoch to settle.</summary>
/// <param name="Gateway">The account of the gateway that settles the channel.</param>
[Command(132)]
internal sealed partial record CloseReadChannel(Address Gateway) : Command
{
    internal override void Execute(TransactionContext context) => ReadRules.Close(context, this);
}

/// <summary>Withdraws the balance of a channel whose closing delay has passed.</summary>
/// <param name="Gateway">The account of the gateway that settles the channel.</param>
[Command(133)]
internal sealed partial record WithdrawReadBalance(Address Gateway) : Command
{
    internal override void Execute(TransactionContext context) => ReadRules.Withdraw(context, this);
}
