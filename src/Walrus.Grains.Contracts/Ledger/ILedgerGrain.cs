using Orleans.Concurrency;
using Walrus.Core.Identifiers;

namespace Walrus.Grains.Contracts.Ledger;

/// <summary>
/// The one orderer of signed transactions, key 0. It applies the pure state machine and journals with group commit;
/// reads are answered by each process's own replica, never here.
/// </summary>
[Alias("walrus.ledger")]
public interface ILedgerGrain : IGrainWithIntegerKey
{
    /// <summary>
    /// Orders, applies and journals one signed transaction; the reply comes once it is durable. The same bytes sent
    /// again are answered the same and applied once, so that an unknown outcome is resolved by sending again. A call may be lost with the
    /// process that it was on its way to; the timeout lets the caller send again before transactions with later nonces are refused.
    /// </summary>
    [Alias("submit"), AlwaysInterleave, ResponseTimeout("00:00:04")]
    Task<SubmissionReply> SubmitAsync(LedgerSubmission submission);

    /// <summary>Number of durable journal entries: a replica that has applied as many is up to date.</summary>
    [Alias("head"), AlwaysInterleave]
    Task<long> GetHeadAsync();

    /// <summary>Moves the network's clock forward, durably (development only). Returns the journal head afterwards.</summary>
    [Alias("advance-clock"), AlwaysInterleave]
    Task<long> AdvanceClockAsync(TimeSpan by);
}

/// <summary>A signed transaction in the bytes of the ledger format.</summary>
/// <param name="SignedTransaction">Transaction, scheme, signature and public key; not to be changed after sending.</param>
[GenerateSerializer, Immutable, Alias("walrus.submission")]
public sealed record LedgerSubmission([property: Id(0)] byte[] SignedTransaction)
{
    /// <summary>A condition for ordering it. Orderers of other clusters, and of releases without this field, ignore it.</summary>
    [Id(1)]
    public PaymentFence? Fence { get; init; }
}

/// <summary>
/// Makes the ledger refuse a payment for a blob if the sender has made another fenced payment for that blob since this one was planned.
/// </summary>
/// <param name="Blob">The blob.</param>
/// <param name="PlannedAt">Journal entries that the sender had applied when it decided to pay.</param>
[GenerateSerializer, Immutable, Alias("walrus.payment-fence")]
public sealed record PaymentFence([property: Id(0)] BlobId Blob, [property: Id(1)] long PlannedAt);

/// <summary>The outcome of a submitted transaction.</summary>
/// <param name="Refusal">Reason name when the transaction was refused and is in no block; otherwise null.</param>
/// <param name="Effects">BCS of the effects when it is in a block, whether it succeeded or aborted.</param>
/// <param name="Head">Journal entries that include it.</param>
[GenerateSerializer, Immutable, Alias("walrus.submission-reply")]
public sealed record SubmissionReply(
    [property: Id(0)] string? Refusal,
    [property: Id(1)] byte[]? Effects,
    [property: Id(2)] long Head)
{
    /// <summary>The name and address of the orderer's host, for messages. Null from other clusters and older releases.</summary>
    [Id(3)]
    public string? Orderer { get; init; }
}
