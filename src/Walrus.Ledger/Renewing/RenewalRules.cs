using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Objects;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Renewing;

/// <summary>The purchase that a renewal command would make.</summary>
/// <param name="Target">The blob object or shared blob.</param>
/// <param name="Blob">The blob object, which the target may wrap.</param>
/// <param name="Epochs">The number of epochs to add.</param>
/// <param name="SenderCost">The FROST that the sender pays, including the fee.</param>
internal sealed record RenewalPurchase(LedgerObject Target, BlobObject Blob, uint Epochs, ulong SenderCost);

/// <summary>The context in which a renewal command runs.</summary>
/// <param name="Sender">The transaction's sender.</param>
/// <param name="Balance">The sender's remaining balance in FROST.</param>
/// <param name="LaneFee">The fee of each renewal; null outside the renewal lane.</param>
/// <param name="PendingBytes">The bytes that earlier commands will buy and that the state does not reflect yet.</param>
internal readonly record struct RenewalTerms(Address Sender, ulong Balance, ulong? LaneFee, UInt128 PendingBytes = default);

/// <summary>
/// Executes the commands that renew blobs in batches (renewals 2). Each command is applied or skipped independently. If another sender
/// renews a blob first, the command is skipped without a charge and the rest of the batch still runs.
/// </summary>
internal static class RenewalRules
{
    /// <summary>Returns the number of remaining epochs at which a shared blob becomes due for renewal.</summary>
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
        PriceSpikes.RecordExtension(state, target.Id, blob.End);
        BlobObject extended = BlobRules.ExtendBought(context, blob, epochs, cost);
        context.Put(target is SharedBlob shared ? shared with { Blob = extended, Funds = shared.Funds - fromFunds } : extended);
    }

    /// <summary>Computes a command's purchase without changing the state. Returns null if the command would be skipped.</summary>
    public static RenewalPurchase? Plan(LedgerState state, Command command, RenewalTerms terms) => command switch
    {
        RenewSharedBlob fromFunds => PlanFromFunds(state, fromFunds, terms),
        RenewBlob fromSender => PlanFromSender(state, fromSender, terms),
        _ => null,
    };

    /// <summary>Returns the target's blob if it is still stored and the sender may extend it, and otherwise null.</summary>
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

    /// <summary>
    /// Checks whether a blob has already used the renewal lane in this epoch. Without this limit, repeated one-epoch renewals of a single
    /// blob could fill the lane.
    /// </summary>
    public static bool HasUsedLane(LedgerState state, ObjectId id) => state.Fees.Renewed.Find(id)?.Until == state.Now.Plus(1);

    /// <summary>
    /// Plans a renewal from a shared blob's funds. The sender cannot choose the number of epochs, so an attacker cannot waste the funds on
    /// fees for tiny extensions.
    /// </summary>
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
