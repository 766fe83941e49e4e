using Walrus.Core.Identifiers;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Renewing;

namespace Walrus.Ledger.Commands;

/// <summary>
/// Extends a shared blob that is due for renewal by as many epochs as its own funds allow. If the blob cannot be extended, the command is
/// skipped without aborting the transaction. Requires <see cref="Feature.AssuredRenewals"/>.
/// </summary>
/// <param name="SharedBlob">The shared blob.</param>
/// <param name="ExpectedEnd">The end epoch that the blob must currently have.</param>
[Command(35)]
internal sealed partial record RenewSharedBlob(ObjectId SharedBlob, Epoch ExpectedEnd) : Command
{
    internal override Feature? RequiredFeature => Feature.AssuredRenewals;

    internal override void Execute(TransactionContext context) => RenewalRules.Renew(context, this);
}

/// <summary>
/// Extends a blob at the sender's expense. If that is not possible, the command does nothing and does not abort the transaction. It
/// requires <see cref="Feature.AssuredRenewals"/>.
/// </summary>
/// <param name="Blob">A blob object that the sender owns, or any shared blob.</param>
/// <param name="ExpectedEnd">The end epoch that the blob must currently have.</param>
/// <param name="Epochs">The number of epochs to add.</param>
/// <param name="MaxPrice">The highest storage price that the sender accepts, in FROST per unit and epoch.</param>
[Command(36)]
internal sealed partial record RenewBlob(ObjectId Blob, Epoch ExpectedEnd, uint Epochs, ulong MaxPrice) : Command
{
    internal override Feature? RequiredFeature => Feature.AssuredRenewals;

    internal override void Execute(TransactionContext context) => RenewalRules.Renew(context, this);
}
