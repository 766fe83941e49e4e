using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Gives WAL to another account, which exists from then on.</summary>
/// <param name="Recipient">Who receives.</param>
/// <param name="Amount">FROST.</param>
[Command(0)]
public sealed partial record TransferWal(Address Recipient, ulong Amount) : Command
{
    internal override void Execute(TransactionContext context) => WalRules.Transfer(context, this);
}

/// <summary>Gives an owned object to another account.</summary>
/// <param name="Object">An object of the sender.</param>
/// <param name="Recipient">Who owns it afterwards.</param>
[Command(1)]
public sealed partial record TransferObject(ObjectArgument Object, Address Recipient) : Command
{
    internal override void Execute(TransactionContext context) => OwnershipRules.Transfer(context, this);
}

/// <summary>Destroys WAL; the supply falls.</summary>
/// <param name="Amount">FROST.</param>
[Command(2)]
public sealed partial record BurnWal(ulong Amount) : Command
{
    internal override void Execute(TransactionContext context) => WalRules.Burn(context, this);
}
