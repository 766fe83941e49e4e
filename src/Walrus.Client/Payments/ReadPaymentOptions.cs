using Walrus.Core.Encoding;

namespace Walrus.Client.Payments;

/// <summary>Options for paid reads.</summary>
internal sealed record ReadPaymentOptions
{
    /// <summary>The maximum total that one payer may spend, in FROST.</summary>
    public required ulong Limit { get; init; }

    /// <summary>
    /// The number of unencoded bytes per voucher. This limits the loss if a gateway takes a voucher and sends nothing. Use a whole number
    /// of MiB, because the price is rounded up to whole MiB.
    /// </summary>
    public long StepBytes { get; init; } = 4 << 20;

    /// <summary>The consistency check that the gateway runs on a whole blob.</summary>
    public ConsistencyCheck Check { get; init; } = ConsistencyCheck.Default;

    /// <summary>
    /// The number of extra epochs for which vouchers stay valid, so that an epoch change during a request does not require a second
    /// voucher.
    /// </summary>
    public uint SpareEpochs { get; init; } = 1;
}
