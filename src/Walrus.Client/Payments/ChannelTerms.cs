using Walrus.Core.Identifiers;

namespace Walrus.Client.Payments;

/// <summary>The state of a reader's channel, as its gateway sees it.</summary>
/// <param name="Channel">The channel.</param>
/// <param name="Balance">The channel's balance, in FROST.</param>
/// <param name="SettledBytes">The unencoded bytes that have been paid for since the channel was opened.</param>
/// <param name="CoveredBytes">The unencoded bytes that vouchers cover, including the settled bytes.</param>
/// <param name="DeliveredBytes">The unencoded bytes that have been delivered.</param>
/// <param name="RequiredBytes">The cumulative byte count that the next voucher needs in order to cover the request.</param>
/// <param name="WithdrawableFrom">The first epoch in which the balance can be withdrawn, or null while the channel is open.</param>
internal sealed record ChannelTerms(
    ObjectId Channel, ulong Balance, ulong SettledBytes, ulong CoveredBytes,
    ulong DeliveredBytes, ulong RequiredBytes, Epoch? WithdrawableFrom);
