using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Reads;

/// <summary>Checks whether a voucher can be settled. The ledger uses these rules, and so does a gateway before it serves data.</summary>
internal static class VoucherCheck
{
    /// <summary>Returns the cost of settling a voucher in FROST. The bytes since the last settlement are rounded up to whole MiB.</summary>
    /// <exception cref="LedgerException">The voucher cannot be settled.</exception>
    public static ulong CostOf(SignedVoucher signed, ReadChannel channel, NetworkId network, Epoch now, ulong readPrice)
    {
        ArgumentNullException.ThrowIfNull(signed);
        ArgumentNullException.ThrowIfNull(channel);
        Voucher voucher = signed.Voucher;
        LedgerException.Require(voucher.Channel == channel.Id, Reason.EWrongChannel);
        LedgerException.Require(voucher.CumulativeBytes != channel.SettledBytes, Reason.EVoucherReplayed);
        LedgerException.Require(voucher.CumulativeBytes > channel.SettledBytes, Reason.EVoucherShrunken);
        LedgerException.Require(voucher.Expiry >= now, Reason.EVoucherExpired);
        UInt128 cost = (UInt128)Pricing.Units(voucher.CumulativeBytes - channel.SettledBytes) * readPrice;
        LedgerException.Require(cost <= channel.Balance, Reason.EChannelOverdrawn);
        // Verify the signature last, because it is the most expensive check.
        LedgerException.Require(signed.Reader == channel.Parties.Reader && signed.HasValidSignature(network), Reason.EInvalidVoucher);
        return (ulong)cost;
    }
}
