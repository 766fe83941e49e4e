using Walrus.Ledger.Blobs;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Permanently shares a blob by wrapping it in a new shared object.</summary>
/// <param name="Blob">The blob object.</param>
[Command(32)]
internal sealed partial record ShareBlob(ObjectArgument Blob) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => SharedBlobRules.Share(context, this);
}

/// <summary>Adds WAL that can only be spent on extending the shared blob.</summary>
/// <param name="SharedBlob">The shared blob.</param>
/// <param name="Amount">The amount in FROST.</param>
[Command(33)]
internal sealed partial record FundSharedBlob(ObjectArgument SharedBlob, ulong Amount) : Command
{
    internal override void Execute(TransactionContext context) => SharedBlobRules.Fund(context, this);
}

/// <summary>Extends a shared blob from its own funds.</summary>
/// <param name="SharedBlob">The shared blob.</param>
/// <param name="Epochs">The number of epochs to add.</param>
[Command(34)]
internal sealed partial record ExtendSharedBlob(ObjectArgument SharedBlob, uint Epochs) : Command
{
    internal override void Execute(TransactionContext context) => SharedBlobRules.Extend(context, this);
}
