using Walrus.Core.Encoding;

namespace Walrus.Client.Payments;

/// <summary>How a reader pays.</summary>
public sealed record ReadPaymentOptions
{
    /// <summary>FROST that one payer may promise in all.</summary>
    public required ulong Limit { get; init; }

    /// <summary>
    /// Unencoded bytes between two vouchers: the most that a gateway gains by taking a voucher and sending nothing.
    /// Use whole MiB, because the price is rounded up to them.
    /// </summary>
    public long StepBytes { get; init; } = 4 << 20;

    /// <summary>The consistency check that the gateway runs on a whole blob.</summary>
    public ConsistencyCheck Check { get; init; } = ConsistencyCheck.Default;

    /// <summary>
    /// Epochs beyond the least one that vouchers stay good for, so that an epoch change on the way costs no second voucher.
    /// </summary>
    public uint SpareEpochs { get; init; } = 1;
}
