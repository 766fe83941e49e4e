namespace Walrus.Client.Payments;

/// <summary>The size and cost of a completed read.</summary>
/// <param name="Bytes">The number of unencoded bytes received.</param>
/// <param name="Vouchers">The number of vouchers signed. Zero if reads are free.</param>
/// <param name="Cost">The value of the vouchers in FROST, which is the most that the read can cost.</param>
/// <param name="Deposited">The amount deposited into the channel for this read, in FROST.</param>
internal sealed record ReadReceipt(long Bytes, int Vouchers, ulong Cost, ulong Deposited);
