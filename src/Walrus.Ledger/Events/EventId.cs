using Walrus.Core.Bcs;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Events;

/// <summary>How the Walrus interfaces name an event.</summary>
/// <param name="TransactionDigest">The transaction that emitted it.</param>
/// <param name="EventIndex">Its index among that transaction's events.</param>
[BcsRecord]
public readonly partial record struct EventId(TransactionDigest TransactionDigest, uint EventIndex) : IBcs<EventId>;

/// <summary>The position of an event: by transaction, and in the whole stream.</summary>
/// <param name="Id">Transaction and index.</param>
/// <param name="Position">Position in the stream, from 0.</param>
internal readonly record struct EventPlace(EventId Id, ulong Position);
