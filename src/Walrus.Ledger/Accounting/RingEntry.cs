using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Accounting;

/// <summary>The storage that has been sold for one epoch so far.</summary>
/// <param name="Epoch">The epoch.</param>
/// <param name="UsedCapacity">The encoded bytes sold for the epoch.</param>
/// <param name="Rewards">The FROST paid for the epoch.</param>
public readonly record struct RingEntry(Epoch Epoch, ulong UsedCapacity, ulong Rewards);
