using Orleans.Concurrency;
using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Contracts;

/// <summary>
/// The single orderer of signed transactions. The grain key is 0. The grain runs the pure state machine and writes the journal with group
/// commit. It never serves reads; each process reads from its own replica.
/// </summary>
[Alias("walrus.ledger"), GrainInterfaceType("walrus.ledger")]
internal interface ILedgerGrain : IGrainWithIntegerKey
{
    /// <summary>
    /// Orders, applies and journals one signed transaction, and replies once it is durable. Resending the same bytes returns the same reply
    /// and applies the transaction only once, so a caller resolves an unknown outcome by resending. A call can be lost when its target
    /// process dies. The timeout lets the caller resend before transactions with later nonces are rejected.
    /// </summary>
    [Alias("submit"), AlwaysInterleave, ResponseTimeout("00:00:04")]
    Task<SubmissionReply> SubmitAsync(LedgerSubmission submission);

    /// <summary>Returns the number of durable journal entries. A replica that has applied this many entries is up to date.</summary>
    [Alias("head"), AlwaysInterleave]
    Task<long> GetHeadAsync();

    /// <summary>Durably advances the network's clock, and returns the new journal head. For development networks only.</summary>
    [Alias("advance-clock"), AlwaysInterleave]
    Task<long> AdvanceClockAsync(TimeSpan by);
}

/// <summary>A signed transaction, serialized in the ledger format.</summary>
/// <param name="SignedTransaction">The transaction, scheme, signature and public key. Do not modify the array after sending it.</param>
[GenerateSerializer, Immutable, Alias("walrus.submission")]
internal sealed record LedgerSubmission([property: Id(0)] byte[] SignedTransaction)
{
    /// <summary>
    /// A precondition for ordering the transaction. Orderers in other clusters, and releases without this field, ignore it.
    /// </summary>
    [Id(1)]
    public PaymentFence? Fence { get; init; }
}

/// <summary>
/// Makes the ledger reject a payment for a blob if the sender has made another fenced payment for that blob since this one was planned.
/// </summary>
/// <param name="Blob">The blob.</param>
/// <param name="PlannedAt">The number of journal entries that the sender had applied when it decided to pay.</param>
[GenerateSerializer, Immutable, Alias("walrus.payment-fence")]
internal sealed record PaymentFence([property: Id(0)] BlobId Blob, [property: Id(1)] long PlannedAt);

/// <summary>The outcome of a submitted transaction.</summary>
/// <param name="Refusal">The name of the reason if the transaction was rejected and is not in any block; otherwise null.</param>
/// <param name="Effects">The BCS-encoded effects if the transaction is in a block, whether it succeeded or aborted.</param>
/// <param name="Head">The number of journal entries that a replica must apply to see the outcome.</param>
[GenerateSerializer, Immutable, Alias("walrus.submission-reply")]
internal sealed record SubmissionReply(
    [property: Id(0)] string? Refusal,
    [property: Id(1)] byte[]? Effects,
    [property: Id(2)] long Head)
{
    /// <summary>The name and address of the orderer's host, for messages. Null from other clusters.</summary>
    [Id(3)]
    public string? Orderer { get; init; }
}
