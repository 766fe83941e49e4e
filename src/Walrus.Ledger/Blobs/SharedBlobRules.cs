using Walrus.Ledger.Accounting;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Events;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Renewing;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Blobs;

/// <summary>The rules for shared blobs, which anyone can fund and extend (control plane 1.5).</summary>
internal static class SharedBlobRules
{
    public static void Share(TransactionContext context, ShareBlob command)
    {
        BlobObject blob = context.Owned<BlobObject>(command.Blob);
        BlobObject wrapped = blob with { Owner = null, Storage = blob.Storage with { Owner = null } };
        SharedBlob shared = new(context.NewObjectId(), wrapped, Funds: 0);
        context.Remove(blob.Id);
        context.Put(shared);
        context.State.Wrappers.Set(blob.Id, new Wrapper(shared.Id));
        context.Emit(new BlobShared(context.Now, blob.BlobId, blob.Id, shared.Id));
    }

    public static void Fund(TransactionContext context, FundSharedBlob command)
    {
        SharedBlob shared = context.Shared<SharedBlob>(command.SharedBlob);
        LedgerException.Require(command.Amount > 0, Reason.EInvalidAmount);
        context.Pay(command.Amount, CostKind.Other);
        context.Put(shared with { Funds = shared.Funds + command.Amount });
        context.Emit(new SharedBlobFunded(context.Now, shared.Id, context.Sender, command.Amount));
    }

    public static void Extend(TransactionContext context, ExtendSharedBlob command)
    {
        SharedBlob shared = context.Shared<SharedBlob>(command.SharedBlob);
        BlobObject blob = shared.Blob;
        BlobRules.RequireExtensible(context, blob);
        ulong cost = SpaceMarket.SellExtension(context.State, Occupancy.OfCertified(context.State, blob), command.Epochs);
        LedgerException.Require(shared.Funds >= cost, Reason.EInsufficientBalance);
        if (context.State.IsActive(Feature.AssuredRenewals) && SpendsEarlierFunds(context, shared, cost))
        {
            LedgerException.Require(command.Epochs <= PriceSpikes.AllowedEpochs(context.State, shared.Id, blob.End), Reason.EPriceSpike);
            PriceSpikes.RecordExtension(context.State, shared.Id, blob.End);
        }

        BlobObject extended = BlobRules.ExtendBought(context, blob, command.Epochs, cost);
        context.Put(shared with { Blob = extended, Funds = shared.Funds - cost });
    }

    /// <summary>
    /// Checks whether the cost exceeds the funds added in this transaction. Those funds are the sender's own money, so the sender may spend
    /// them at any price.
    /// </summary>
    private static bool SpendsEarlierFunds(TransactionContext context, SharedBlob shared, ulong cost) =>
        context.State.Parent?.Objects.Find(shared.Id) is SharedBlob before && shared.Funds - cost < before.Funds;
}
