using Walrus.Core.Bcs;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Events;

/// <summary>The identifier of an event in the Walrus interfaces.</summary>
/// <param name="TransactionDigest">The transaction that emitted the event.</param>
/// <param name="EventIndex">The event's index within the transaction.</param>
[BcsRecord]
internal readonly partial record struct EventId(TransactionDigest TransactionDigest, uint EventIndex) : IBcs<EventId>;

/// <summary>An event's id and its zero-based position in the event stream.</summary>
internal readonly record struct EventPlace(EventId Id, ulong Position);
