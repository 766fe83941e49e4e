using Walrus.Core.Identifiers;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Reads;

/// <summary>
/// Meters one channel while a gateway serves reads. It validates vouchers with the ledger's rules, and limits deliveries so that at most
/// one batch is unpaid. This class is not thread-safe.
/// </summary>
internal sealed class ReadMeter
{
    private readonly NetworkId _network;
    private readonly ulong _batchBytes;
    private ReadChannel _channel;

    /// <summary>Creates a meter from a channel's state on the ledger.</summary>
    /// <param name="batchBytes">The number of unencoded bytes that the gateway is willing to serve without payment.</param>
    public ReadMeter(NetworkId network, ReadChannel channel, ulong batchBytes)
    {
        ArgumentNullException.ThrowIfNull(channel);
        ArgumentOutOfRangeException.ThrowIfZero(batchBytes);
        _network = network;
        _batchBytes = batchBytes;
        _channel = channel;
        AcceptedBytes = DeliveredBytes = channel.SettledBytes;
    }

    /// <summary>Creates a meter that resumes from the state of an earlier meter.</summary>
    /// <param name="channel">The channel's current state on the ledger.</param>
    /// <param name="batchBytes">The number of unencoded bytes that the gateway is willing to serve without payment.</param>
    /// <param name="latest">The last voucher that was accepted for this channel.</param>
    /// <param name="deliveredBytes">The unencoded bytes delivered since the channel was opened.</param>
    public ReadMeter(NetworkId network, ReadChannel channel, ulong batchBytes, SignedVoucher latest, ulong deliveredBytes)
        : this(network, channel, batchBytes)
    {
        ArgumentNullException.ThrowIfNull(latest);
        if (latest.Voucher.Channel != channel.Id)
            throw new ArgumentException("The voucher is of another channel.", nameof(latest));
        DeliveredBytes = deliveredBytes;
        if (latest.Voucher.CumulativeBytes <= channel.SettledBytes)
            return;
        AcceptedBytes = latest.Voucher.CumulativeBytes;
        Unsettled = latest;
    }

    /// <summary>The channel as this meter last saw it.</summary>
    public ReadChannel Channel => _channel;

    /// <summary>The unencoded bytes that accepted vouchers cover, counted since the channel was opened.</summary>
    public ulong AcceptedBytes { get; private set; }

    /// <summary>The unencoded bytes delivered since the channel was opened.</summary>
    public ulong DeliveredBytes { get; private set; }

    /// <summary>The unencoded bytes that have been delivered but not settled.</summary>
    public ulong UnpaidBytes => Above(DeliveredBytes, _channel.SettledBytes);

    /// <summary>The voucher to settle, or null if all accepted vouchers have been settled.</summary>
    public SignedVoucher? Unsettled { get; private set; }

    /// <summary>Whether the gateway should settle before it serves more data.</summary>
    public bool IsBatchFull => UnpaidBytes >= _batchBytes;

    /// <summary>Updates the meter from the ledger after a settlement, a deposit or a request to close the channel.</summary>
    public void Follow(ReadChannel channel)
    {
        ArgumentNullException.ThrowIfNull(channel);
        if (channel.Id != _channel.Id)
            throw new ArgumentException("This is another channel.", nameof(channel));
        _channel = channel;
        if (AcceptedBytes > channel.SettledBytes)
            return;
        AcceptedBytes = channel.SettledBytes;
        Unsettled = null;
    }

    /// <summary>Accepts a voucher that could be settled now.</summary>
    /// <exception cref="LedgerException">The ledger would refuse the voucher, or it covers no more than the previous one.</exception>
    public void Accept(SignedVoucher voucher, Epoch now, ulong readPrice)
    {
        ArgumentNullException.ThrowIfNull(voucher);
        VoucherCheck.CostOf(voucher, _channel, _network, now, readPrice);
        LedgerException.Require(voucher.Voucher.CumulativeBytes != AcceptedBytes, Reason.EVoucherReplayed);
        LedgerException.Require(voucher.Voucher.CumulativeBytes > AcceptedBytes, Reason.EVoucherShrunken);
        AcceptedBytes = voucher.Voucher.CumulativeBytes;
        Unsettled = voucher;
    }

    /// <summary>
    /// Returns the cumulative byte count that a voucher must have before another <paramref name="bytes"/> can be delivered. The count
    /// includes that delivery and is higher than in any earlier voucher.
    /// </summary>
    public ulong CoverFor(ulong bytes) => Math.Max(Sum(DeliveredBytes, bytes), Sum(AcceptedBytes, 1));

    /// <summary>
    /// Whether another <paramref name="bytes"/> may be delivered. A voucher must cover them, the channel must not be closing, and the
    /// unsettled bytes must stay within one batch.
    /// </summary>
    public bool MayDeliver(ulong bytes) => _channel.WithdrawableFrom is null
        && bytes <= Above(AcceptedBytes, DeliveredBytes)
        && UnpaidAfter(bytes) <= _batchBytes;

    /// <summary>Returns the value that <see cref="UnpaidBytes"/> would have after delivering another <paramref name="bytes"/>.</summary>
    public ulong UnpaidAfter(ulong bytes) => Above(Sum(DeliveredBytes, bytes), _channel.SettledBytes);

    /// <summary>Records delivered bytes.</summary>
    public void Deliver(ulong bytes) => DeliveredBytes = Sum(DeliveredBytes, bytes);

    /// <summary>Subtracts bytes that were recorded as delivered but were not sent.</summary>
    public void TakeBack(ulong bytes)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytes, DeliveredBytes);
        DeliveredBytes -= bytes;
    }

    /// <summary>Discards the unsettled voucher after the ledger has refused it. A later voucher will cover the same bytes.</summary>
    public void Drop() => Unsettled = null;

    // Adds two values, saturating on overflow, because a reader's voucher may contain any 64-bit value.
    private static ulong Sum(ulong left, ulong right) => left > ulong.MaxValue - right ? ulong.MaxValue : left + right;

    private static ulong Above(ulong value, ulong floor) => value > floor ? value - floor : 0;
}
