using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Objects;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Renewing;

/// <summary>What a renewal command would buy.</summary>
/// <param name="Target">The blob object or shared blob.</param>
/// <param name="Blob">The blob object, which the target may wrap.</param>
/// <param name="Epochs">Epochs to add.</param>
/// <param name="SenderCost">FROST that the sender pays, with the fee.</param>
internal sealed record RenewalPurchase(LedgerObject Target, BlobObject Blob, uint Epochs, ulong SenderCost);

/// <summary>The circumstances in which a renewal command runs.</summary>
/// <param name="Sender">The transaction's sender.</param>
/// <param name="Balance">FROST that the sender has left.</param>
/// <param name="LaneFee">The fee of each renewal; null outside the renewal lane.</param>
/// <param name="PendingBytes">Bytes that earlier commands will buy, which the state does not show yet.</param>
internal readonly record struct RenewalTerms(Address Sender, ulong Balance, ulong? LaneFee, UInt128 PendingBytes = default);

/// <summary>
/// The commands that renew blobs in batches (renewals 2). Each applies or is skipped on its own, so a lost race pays nothing twice
/// and aborts nothing.
/// </summary>
internal static class RenewalRules
{
    /// <summary>A shared blob is due when at most this many epochs are left.</summary>
    public static uint Window(uint maxEpochsAhead) => (maxEpochsAhead + 3) / 4;

    public static void Renew(TransactionContext context, Command command)
    {
        LedgerState state = context.State;
        ulong balance = state.Accounts.Find(context.Sender)?.Balance ?? 0;
        if (Plan(state, command, new RenewalTerms(context.Sender, balance, context.RenewalFee)) is not { } purchase)
            return;

        (LedgerObject target, BlobObject blob, uint epochs, _) = purchase;
        ulong cost = SpaceMarket.SellExtension(state, Occupancy.Of(state, blob), epochs);
        ulong fee = context.RenewalFee ?? 0;
        ulong fromFunds = command is RenewSharedBlob ? cost + fee : 0;
        if (command is RenewBlob)
        {
            context.Pay(cost, CostKind.Storage);
            context.Pay(fee, CostKind.Other);
            if (context.RenewalFee is not null)
                state.Fees.Renewed.Set(target.Id, new RenewalMark(state.Now.Plus(1)));
        }

        WalRules.Destroy(state, fee);
        PriceSpikes.NoteExtension(state, target.Id, blob.End);
        BlobObject extended = BlobRules.ExtendBought(context, blob, epochs, cost);
        context.Put(target is SharedBlob shared ? shared with { Blob = extended, Funds = shared.Funds - fromFunds } : extended);
    }

    /// <summary>Returns null if the command would be skipped. It changes nothing.</summary>
    public static RenewalPurchase? Plan(LedgerState state, Command command, RenewalTerms terms) => command switch
    {
        RenewSharedBlob fromFunds => PlanFromFunds(state, fromFunds, terms),
        RenewBlob fromSender => PlanFromSender(state, fromSender, terms),
        _ => null,
    };

    /// <summary>The blob in an object, if it is still stored and the sender may extend it.</summary>
    public static BlobObject? FindRenewable(LedgerState state, LedgerObject? target, Address sender)
    {
        BlobObject? blob = target switch
        {
            SharedBlob shared => shared.Blob,
            BlobObject own when own.Owner == sender => own,
            _ => null,
        };
        if (blob?.CertifiedEpoch is null || blob.End <= state.Now)
            return null;
        return state.Blobs.Find(blob.BlobId) is { IsClosed: false } ? blob : null;
    }

    /// <summary>A sender may use the lane once an epoch for each blob. Otherwise one blob could fill it, an epoch at a time.</summary>
    public static bool HasUsedLane(LedgerState state, ObjectId id) => state.Fees.Renewed.Find(id)?.Until == state.Now.Plus(1);

    /// <summary>The sender has no say in the number of epochs, so a stranger cannot spend the funds on fees for tiny steps.</summary>
    private static RenewalPurchase? PlanFromFunds(LedgerState state, RenewSharedBlob command, RenewalTerms terms)
    {
        if (state.Objects.Find(command.SharedBlob) is not SharedBlob shared)
            return null;
        if (FindRenewable(state, shared, terms.Sender) is not { } blob || blob.End != command.ExpectedEnd)
            return null;
        ulong fee = terms.LaneFee ?? 0;
        if (blob.End > state.Now.Plus(Window(state.Rules.MaxEpochsAhead)) || shared.Funds < fee)
            return null;

        uint forSale = SpaceMarket.EpochsForSale(state, Occupancy.Of(state, blob), terms.PendingBytes);
        uint epochs = Math.Min(forSale, PriceSpikes.AllowedEpochs(state, shared.Id, blob.End));
        UInt128 perEpoch = SpaceMarket.PricePerEpoch(state, blob.Storage.Size);
        if (perEpoch > 0)
            epochs = (uint)UInt128.Min(epochs, (shared.Funds - fee) / perEpoch);
        return epochs > 0 ? new RenewalPurchase(shared, blob, epochs, SenderCost: 0) : null;
    }

    private static RenewalPurchase? PlanFromSender(LedgerState state, RenewBlob command, RenewalTerms terms)
    {
        LedgerObject? target = state.Objects.Find(command.Blob);
        if (FindRenewable(state, target, terms.Sender) is not { } blob || blob.End != command.ExpectedEnd)
            return null;
        if (state.System.Value.Prices.Storage > command.MaxPrice)
            return null;
        if (terms.LaneFee is not null && HasUsedLane(state, command.Blob))
            return null;
        uint forSale = SpaceMarket.EpochsForSale(state, Occupancy.Of(state, blob), terms.PendingBytes);
        if (command.Epochs == 0 || command.Epochs > forSale)
            return null;

        UInt128 cost = SpaceMarket.PricePerEpoch(state, blob.Storage.Size) * command.Epochs + (terms.LaneFee ?? 0);
        return cost <= terms.Balance ? new RenewalPurchase(target!, blob, command.Epochs, (ulong)cost) : null;
    }
}
