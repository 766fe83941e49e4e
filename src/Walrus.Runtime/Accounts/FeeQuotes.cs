using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Transactions;

namespace Walrus.Runtime.Accounts;

/// <summary>Calculates expected and actual transaction fees from the ledger's state.</summary>
internal static class FeeQuotes
{
    // Throttling starts at this multiple of the minimum fee, which is low enough that a single bulk upload never needs the budget.
    private const ulong PacedFloors = FeeBudget.ExemptFloors / 4;

    // The approximate number of units needed to certify a blob without attributes.
    private const ulong CertificateUnits = 2500;

    /// <summary>
    /// Returns a fee quote. Returns null if no fee limit is needed, because the transaction is free or the sender's balance is too low to
    /// pay an excessive fee.
    /// </summary>
    public static FeeQuote? Of(LedgerMachine machine, Address sender, TransactionBuilder commands, bool isStore)
    {
        if (machine.Fees is not { IsCharged: true } fees)
            return null;
        Transaction draft = commands.Build(machine.Network, sender, nonce: 0, machine.Epoch).WithMaxFee(ulong.MaxValue);
        Bid bid = machine.BidOf(draft);
        FeeQuote quote = Of(fees, bid) with
        {
            Priority = PriorityOf(draft, isStore),
            Next = draft.Commands.Any(static command => command is RegisterBlob) ? OfCertificate(fees) : null,
        };
        ulong balance = machine.FindAccount(sender)?.Balance ?? 0;
        return bid.Fee == 0 || balance / FeeBudget.ExemptFloors < quote.FloorFee ? null : quote;
    }

    public static FeeQuote Of(FeeStatus fees, Bid bid)
    {
        if (bid.Lane == Lane.Renewal)
            return new FeeQuote(bid.Fee, FloorFee: bid.Fee, Math.Max(bid.Fee, fees.DefaultMaxFee));

        ulong floorFee = Tariff.Frost((UInt128)(bid.Units + bid.StateBytes) * fees.FloorPrice);
        double unitDays = DaysOf(bid.Units + BlockBudget.OverheadBytes, fees.UnitPrice, fees.Units);
        double stateDays = DaysOf(bid.StateBytes, fees.StatePrice, fees.State);
        return new FeeQuote(bid.Fee, floorFee, fees.DefaultMaxFee) { TargetTime = TimeSpan.FromDays(Math.Max(unitDays, stateDays)) };

        double DaysOf(ulong used, ulong price, Load load) => price / PacedFloors < fees.FloorPrice ? 0 : (double)used / load.TargetPerDay;
    }

    /// <summary>
    /// Returns the fee that a transaction paid. The effects combine the fee with transferred WAL, so this subtracts the only two kinds of
    /// transfer that a server makes.
    /// </summary>
    public static ulong PaidBy(Transaction transaction, TransactionEffects effects)
    {
        if (!effects.Status.IsOk)
            return effects.Cost.Other;
        return transaction.Commands.Aggregate(effects.Cost.Other, static (fee, command) => command switch
        {
            TransferWal transfer => fee - transfer.Amount,
            FundSharedBlob funding => fee - funding.Amount,
            _ => fee,
        });
    }

    public static Transaction WithMaxFee(this Transaction draft, ulong maxFee) =>
        new(draft.Network, draft.Sender, draft.Nonce, draft.Expiry, draft.Commands, maxFee);

    private static FeeQuote OfCertificate(FeeStatus fees) =>
        Of(fees, new Bid(Lane.Paid, CertificateUnits, fees.DefaultMaxFee, Tariff.Frost((UInt128)CertificateUnits * fees.UnitPrice)));

    private static FeePriority PriorityOf(Transaction draft, bool isStore) => draft.Commands switch
    {
        [CertifyBlob, ..] => FeePriority.Certificate,
        [.., ExtendBlob or ExtendSharedBlob or RenewBlob or RenewSharedBlob] when !isStore => FeePriority.Renewal,
        _ => FeePriority.NewWork,
    };
}
