using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Transfers WAL to another account, which is created if it does not exist.</summary>
/// <param name="Recipient">The receiving account.</param>
/// <param name="Amount">The amount in FROST.</param>
[Command(0)]
internal sealed partial record TransferWal(Address Recipient, ulong Amount) : Command
{
    internal override void Execute(TransactionContext context) => WalRules.Transfer(context, this);
}

/// <summary>Transfers an owned object to another account.</summary>
/// <param name="Object">An object that the sender owns.</param>
/// <param name="Recipient">The new owner.</param>
[Command(1)]
internal sealed partial record TransferObject(ObjectArgument Object, Address Recipient) : Command
{
    internal override void Execute(TransactionContext context) => OwnershipRules.Transfer(context, this);
}

/// <summary>Burns WAL, which reduces the total supply.</summary>
/// <param name="Amount">The amount in FROST.</param>
[Command(2)]
internal sealed partial record BurnWal(ulong Amount) : Command
{
    internal override void Execute(TransactionContext context) => WalRules.Burn(context, this);
}
