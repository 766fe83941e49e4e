using Walrus.Core.Identifiers;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Renewing;

namespace Walrus.Ledger.Commands;

/// <summary>
/// Extends a shared blob that is due, as far as its own funds reach. If that is not possible, it does nothing, and does not abort.
/// It needs <see cref="Feature.AssuredRenewals"/>.
/// </summary>
/// <param name="SharedBlob">The shared blob.</param>
/// <param name="ExpectedEnd">The end that the blob must still have.</param>
[Command(35)]
public sealed partial record RenewSharedBlob(ObjectId SharedBlob, Epoch ExpectedEnd) : Command
{
    internal override Feature? RequiredFeature => Feature.AssuredRenewals;

    internal override void Execute(TransactionContext context) => RenewalRules.Renew(context, this);
}

/// <summary>
/// Extends a blob at the sender's cost. If that is not possible, it does nothing, and does not abort.
/// It needs <see cref="Feature.AssuredRenewals"/>.
/// </summary>
/// <param name="Blob">A blob object of the sender, or any shared blob.</param>
/// <param name="ExpectedEnd">The end that the blob must still have.</param>
/// <param name="Epochs">Epochs to add.</param>
/// <param name="MaxPrice">The highest storage price that the sender accepts, in FROST for a unit and an epoch.</param>
[Command(36)]
public sealed partial record RenewBlob(ObjectId Blob, Epoch ExpectedEnd, uint Epochs, ulong MaxPrice) : Command
{
    internal override Feature? RequiredFeature => Feature.AssuredRenewals;

    internal override void Execute(TransactionContext context) => RenewalRules.Renew(context, this);
}
