using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Reads;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Payments;

/// <summary>
/// Settles vouchers in one transaction. A voucher that the ledger would reject is omitted, because it would fail the whole transaction. Its
/// amount is lost.
/// </summary>
internal sealed partial class ReadSettlement(
    LedgerReplica replica, ReaderAccounts accounts, AccountSubmitter submitter, ILogger<ReadSettlement> logger)
{
    /// <summary>Settles the valid vouchers and drops the others.</summary>
    /// <exception cref="LedgerRefusedException">The ledger rejected the transaction for a reason other than a voucher.</exception>
    public async Task RunAsync(IReadOnlyList<UnsettledVoucher> vouchers, CancellationToken cancellationToken)
    {
        List<UnsettledVoucher> good = [.. vouchers.Where(IsGood)];
        if (good.Count == 0)
            return;
        try
        {
            await SubmitAsync(good, cancellationToken);
        }
        catch (LedgerRefusedException ex) when (IsOfVoucher(ex.Reason))
        {
            // The ledger changed after the check and one voucher is now invalid, so settle them individually.
            foreach (UnsettledVoucher voucher in good)
                await RunSinglyAsync(voucher, cancellationToken);
        }
    }

    private async Task RunSinglyAsync(UnsettledVoucher voucher, CancellationToken cancellationToken)
    {
        if (!IsGood(voucher))
            return;
        try
        {
            await SubmitAsync([voucher], cancellationToken);
        }
        catch (LedgerRefusedException ex) when (IsOfVoucher(ex.Reason))
        {
            Drop(voucher, ex.Reason);
        }
    }

    private async Task SubmitAsync(IReadOnlyList<UnsettledVoucher> vouchers, CancellationToken cancellationToken)
    {
        SettleReads command = new([.. vouchers.Select(static unsettled => unsettled.Voucher)], [.. Claim(vouchers)]);
        await submitter.SubmitAsync(new TransactionBuilder().Add(command), cancellationToken);
        foreach (UnsettledVoucher settled in vouchers)
            settled.Account.Settled(settled, accounts.FindChannel(settled.Account));
        // Mark all vouchers as settled before saving any, so that a full disk cannot cause them to be settled again.
        foreach (UnsettledVoucher settled in vouchers)
            await accounts.SaveAsync(settled.Account);
    }

    private static IEnumerable<ServedBytes> Claim(IReadOnlyList<UnsettledVoucher> vouchers) => vouchers
        .SelectMany(static voucher => voucher.Served)
        .GroupBy(static served => served.Node, static (node, parts) =>
            new ServedBytes(node, parts.Aggregate(0UL, static (sum, part) => sum + part.Bytes)))
        .OrderBy(static served => served.Node);

    /// <summary>Returns whether the ledger would accept the voucher now, and drops the voucher if not.</summary>
    private bool IsGood(UnsettledVoucher unsettled)
    {
        (NetworkId network, Epoch epoch, ulong price) =
            replica.Read(static (LedgerMachine machine) => (machine.Network, machine.Epoch, machine.Prices.Read));
        try
        {
            ReadChannel channel = accounts.FindChannel(unsettled.Account) ?? throw new LedgerException(Reason.EChannelNotFound);
            VoucherCheck.CostOf(unsettled.Voucher, channel, network, epoch, price);
            return true;
        }
        catch (LedgerException exception)
        {
            Drop(unsettled, exception.Reason);
            return false;
        }
    }

    private void Drop(UnsettledVoucher voucher, string reason)
    {
        // Another gateway with the same account may have settled a later voucher, which has paid for this one.
        if (accounts.FindChannel(voucher.Account) is { } channel && channel.SettledBytes >= voucher.Voucher.Voucher.CumulativeBytes)
        {
            voucher.Account.Follow(channel);
            return;
        }

        voucher.Account.WriteOff();
        Log.Dropped(logger, voucher.Account.Reader, voucher.Voucher.Voucher.CumulativeBytes, reason);
    }

    private static bool IsOfVoucher(string reason) => reason is Reason.EChannelNotFound or Reason.EWrongChannel or Reason.EVoucherReplayed
        or Reason.EVoucherShrunken or Reason.EVoucherExpired or Reason.EChannelOverdrawn or Reason.EInvalidVoucher;

    private static partial class Log
    {
        [LoggerMessage(
            1, LogLevel.Warning,
            "The voucher of reader {Reader} for {Bytes} bytes in all cannot be settled ({Reason}): that payment is lost.")]
        public static partial void Dropped(ILogger logger, Address reader, ulong bytes, string reason);
    }
}
