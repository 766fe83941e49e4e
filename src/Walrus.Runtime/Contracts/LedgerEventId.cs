namespace Walrus.Runtime.Contracts;

/// <summary>Identifies a ledger event by its transaction and its index in that transaction.</summary>
/// <param name="TransactionDigest">The transaction's digest, in Base58.</param>
/// <param name="Sequence">The index among the transaction's events.</param>
[GenerateSerializer, Immutable, Alias("walrus.event-id")]
internal sealed record LedgerEventId([property: Id(0)] string TransactionDigest, [property: Id(1)] uint Sequence);
