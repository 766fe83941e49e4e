using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>WAL was transferred.</summary>
/// <param name="Sender">The account that paid.</param>
/// <param name="Recipient">The receiving account.</param>
/// <param name="Amount">The amount in FROST.</param>
[Event(66)]
internal sealed partial record WalTransferred(Address Sender, Address Recipient, ulong Amount) : EventBody;

/// <summary>WAL was burned by its holder.</summary>
/// <param name="Holder">The account that held the WAL.</param>
/// <param name="Amount">The amount in FROST.</param>
[Event(67)]
internal sealed partial record WalBurned(Address Holder, ulong Amount) : EventBody;

/// <summary>An object was transferred.</summary>
/// <param name="ObjectId">The object.</param>
/// <param name="Sender">The previous owner.</param>
/// <param name="Recipient">The new owner.</param>
[Event(68)]
internal sealed partial record ObjectTransferred(ObjectId ObjectId, Address Sender, Address Recipient) : EventBody;
