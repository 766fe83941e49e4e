using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Subsidies;

namespace Walrus.Ledger.Events;

/// <summary>A subsidy was added to the reward buckets of one or more epochs.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Sender">The account that paid.</param>
/// <param name="Amounts">The FROST for each epoch, starting with the current epoch.</param>
[Event(104)]
internal sealed partial record SubsidyAdded(Epoch Epoch, Address Sender, ImmutableArray<ulong> Amounts) : EventBody;

/// <summary>FROST was given to the subsidy pool.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Sender">The account that paid.</param>
/// <param name="Amount">The amount in FROST.</param>
[Event(105)]
internal sealed partial record SubsidyPoolFunded(Epoch Epoch, Address Sender, ulong Amount) : EventBody;

/// <summary>The subsidy pool paid out the subsidies that were due.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="FixedPaid">The FROST paid to the members of the previous committee.</param>
/// <param name="UsagePaid">The FROST added to the epochs' buckets.</param>
[Event(106)]
internal sealed partial record SubsidiesProcessed(Epoch Epoch, ulong FixedPaid, ulong UsagePaid) : EventBody;

/// <summary>The subsidy rates were set.</summary>
/// <param name="Epoch">The epoch in which the event occurred.</param>
/// <param name="Rates">The rates.</param>
[Event(107)]
internal sealed partial record SubsidyRatesSet(Epoch Epoch, SubsidyRates Rates) : EventBody;
