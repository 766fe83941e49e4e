namespace Walrus.Client.Payments;

/// <summary>
/// The gateway's own reason codes for 402 responses. Other codes come from the ledger, such as <c>EVoucherReplayed</c>.
/// </summary>
internal static class PaymentReason
{
    /// <summary>The request has no voucher.</summary>
    public const string VoucherRequired = "EVoucherRequired";

    /// <summary>The voucher is valid, but does not cover the requested bytes.</summary>
    public const string VoucherInsufficient = "EVoucherInsufficient";
}
