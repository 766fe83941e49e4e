namespace Walrus.Gateway.Payments;

/// <summary>Options that control when a gateway settles its readers' vouchers.</summary>
internal sealed record SettlementOptions
{
    /// <summary>The maximum number of unpaid, unencoded bytes across all readers. This limits how much the gateway can lose.</summary>
    public ulong BatchBytes { get; init; } = 256UL << 20;

    /// <summary>The maximum number of vouchers in one settlement. This many unsettled vouchers also trigger a settlement.</summary>
    public int BatchVouchers { get; init; } = 256;

    /// <summary>
    /// The maximum time, on the network's clock, that a voucher stays unsettled while the ledger is accepting transactions.
    /// </summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromMinutes(1);
}
