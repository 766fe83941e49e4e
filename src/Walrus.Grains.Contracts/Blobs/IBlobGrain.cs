using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Ledger;

namespace Walrus.Grains.Contracts.Blobs;

/// <summary>
/// The blob grain's interface for older gateways, which lack <see cref="IBlobStoreGrain"/>, during a rolling upgrade. The grain key is the
/// blob id as a string.
/// </summary>
[Alias("walrus.blob")]
public interface IBlobGrain : IGrainWithStringKey
{
    /// <summary>
    /// The response timeout (h:m:s). A call can be lost when its target process dies, so every call is idempotent and is retried after this
    /// time.
    /// </summary>
    const string LostAfter = "00:00:08";

    /// <summary>
    /// Decides how to store the blob. Nothing needs to be done if a certified permanent copy already satisfies the request. Otherwise, the
    /// caller must register the blob and send the nodes their missing slivers.
    /// </summary>
    [Alias("plan"), ResponseTimeout(LostAfter)]
    Task<StorePlan> PlanAsync(StoreIntent intent);

    /// <summary>Submits the registration.</summary>
    [Alias("register"), ResponseTimeout(LostAfter)]
    Task<SubmissionReply> RegisterAsync(Guid operation, LedgerSubmission registration);

    /// <summary>Submits the certificate, which marks the point of availability.</summary>
    [Alias("certify"), ResponseTimeout(LostAfter)]
    Task<SubmissionReply> CertifyAsync(Guid operation, LedgerSubmission certification, string[] lagging);
}

/// <summary>The parameters of a store operation.</summary>
/// <param name="Operation">Identifies the operation, so that a retried call is recognized.</param>
/// <param name="Epochs">The number of epochs to store the blob for, starting with the current one.</param>
/// <param name="Permanent">Whether the blob must not be deletable.</param>
/// <param name="Force">Whether to store the blob even if a sufficient copy is already certified.</param>
[GenerateSerializer, Immutable, Alias("walrus.store-intent")]
public sealed record StoreIntent(
    [property: Id(0)] Guid Operation,
    [property: Id(1)] uint Epochs,
    [property: Id(2)] bool Permanent,
    [property: Id(3)] bool Force);

/// <summary>The response to a <see cref="StoreIntent"/>.</summary>
/// <param name="Existing">A sufficient certified copy, or null if a new copy must be stored.</param>
/// <param name="Invalid">Set if the blob id is known to be inconsistent, in which case the blob is never stored again.</param>
[GenerateSerializer, Immutable, Alias("walrus.store-plan")]
public sealed record StorePlan([property: Id(0)] CertifiedCopy? Existing, [property: Id(1)] LedgerEventId? Invalid);

/// <summary>A permanent, certified copy of a blob.</summary>
/// <param name="EndEpoch">The first epoch in which the copy is no longer stored.</param>
/// <param name="Event">The event that certified the copy.</param>
[GenerateSerializer, Immutable, Alias("walrus.certified-copy")]
public sealed record CertifiedCopy([property: Id(0)] Epoch EndEpoch, [property: Id(1)] LedgerEventId Event);

/// <summary>Identifies a ledger event by its transaction and its index in that transaction.</summary>
/// <param name="TransactionDigest">The transaction's digest, in Base58.</param>
/// <param name="Sequence">The index among the transaction's events.</param>
[GenerateSerializer, Immutable, Alias("walrus.event-id")]
public sealed record LedgerEventId([property: Id(0)] string TransactionDigest, [property: Id(1)] uint Sequence);
