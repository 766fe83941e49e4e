using Walrus.Ledger.Objects;

namespace Walrus.Ledger.Queries;

/// <summary>The current state of a stake position.</summary>
/// <param name="Stake">The position.</param>
/// <param name="Rewards">The FROST that the position has earned so far.</param>
/// <param name="CanWithdrawEarly">
/// Whether the position does not count toward a committee yet, and can therefore be withdrawn immediately.
/// </param>
/// <param name="PayoutNow">The FROST that a withdrawal would pay now, or null if it would be refused.</param>
/// <param name="NotNowReason">The protocol's name for the reason why a withdrawal would be refused.</param>
internal sealed record StakeView(StakedWal Stake, ulong Rewards, bool CanWithdrawEarly, ulong? PayoutNow, string? NotNowReason);
