using Orleans.CodeGeneration;
using Orleans.Concurrency;
using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Contracts;

/// <summary>
/// Coordinates the store operations for one blob across all gateways. One operation is the leader at a time, and identical operations share
/// its result. Every call is idempotent. The blob's content never passes through this grain.
/// </summary>
[Alias("walrus.blob-store"), GrainInterfaceType("walrus.blob-store"), Version(1)]
internal interface IBlobStoreGrain : IGrainWithStringKey
{
    /// <summary>The grain key is this prefix followed by the blob id as a string.</summary>
    const string KeyPrefix = "stores/";

    /// <summary>
    /// The response timeout (h:m:s). A call can be lost when its target process dies, so every call is idempotent and is retried after this
    /// time.
    /// </summary>
    const string LostAfter = "00:00:08";

    /// <summary>The number of seconds after which an unresponsive leader is replaced.</summary>
    const int LeaseSeconds = 10;

    /// <summary>
    /// Returns the result of an identical store operation, or makes the caller the leader. Does neither while another operation is the
    /// leader.
    /// </summary>
    /// <param name="claim">The store request.</param>
    /// <param name="wait">Whether to wait up to two seconds for a result or for leadership.</param>
    [Alias("join"), AlwaysInterleave, ResponseTimeout(LostAfter)]
    Task<StoreTurn> JoinAsync(StoreClaim claim, bool wait);

    /// <summary>Extends the leader's lease, or restores it after the grain has moved to another silo.</summary>
    [Alias("renew"), AlwaysInterleave, ResponseTimeout(LostAfter)]
    Task RenewAsync(Guid operation);

    /// <summary>Releases leadership.</summary>
    /// <param name="claim">The store request.</param>
    /// <param name="result">The result to share with identical requests, or null to let the next request try.</param>
    [Alias("finish"), AlwaysInterleave, ResponseTimeout(LostAfter)]
    Task FinishAsync(StoreClaim claim, SharedResult? result);
}

/// <summary>One request to store the blob.</summary>
/// <param name="Operation">Identifies the request, so that a retried call keeps its leadership.</param>
/// <param name="Fingerprint">A value that is the same for requests with the same account, epoch and parameters.</param>
/// <param name="Age">
/// The time since the request arrived. The request shares any result from this period. A duration is used so that the clocks of two
/// machines are never compared.
/// </param>
/// <param name="HasKey">
/// Whether the request has an idempotency key. If so, it also shares an object that was created before it arrived.
/// </param>
/// <param name="Deleted">An object that was returned to this request as a shared result, but no longer exists.</param>
[GenerateSerializer, Immutable, Alias("walrus.store-claim")]
internal sealed record StoreClaim(
    [property: Id(0)] Guid Operation,
    [property: Id(1)] string Fingerprint,
    [property: Id(2)] TimeSpan Age,
    [property: Id(3)] bool HasKey,
    [property: Id(4)] ObjectId? Deleted = null);

/// <summary>The response to a <see cref="StoreClaim"/>.</summary>
/// <param name="Leads">Whether the caller is now the leader and should store the blob.</param>
/// <param name="Result">The result of an identical store operation.</param>
/// <param name="Taken">
/// The objects of recently finished operations, which a leader must not mistake for the unfinished work of a dead leader.
/// </param>
[GenerateSerializer, Immutable, Alias("walrus.store-turn")]
internal sealed record StoreTurn([property: Id(0)] bool Leads, [property: Id(1)] SharedResult? Result, [property: Id(2)] ObjectId[] Taken)
{
    /// <summary>Whether the leader can ask the grain for its steps. This is false if the grain has not answered the claim.</summary>
    [Id(3)]
    public bool DecidesSteps { get; init; }
}

/// <summary>The result of a store operation: either an object, or a failure that identical operations would also hit.</summary>
/// <param name="Created">The certified object.</param>
/// <param name="FailureReason">The failure's reason in the HTTP API.</param>
/// <param name="FailureMessage">The failure's message.</param>
[GenerateSerializer, Immutable, Alias("walrus.shared-result")]
internal sealed record SharedResult(
    [property: Id(0)] CreatedBlob? Created, [property: Id(1)] string? FailureReason = null,
    [property: Id(2)] string? FailureMessage = null);

/// <summary>A certified blob object as the store operation reported it. It may have been changed or burned on the ledger since.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="RegisteredEpoch">The epoch in which the object was registered.</param>
/// <param name="CertifiedEpoch">The epoch in which the object was certified.</param>
/// <param name="Storage">The id of the object's reservation.</param>
/// <param name="Start">The first epoch of the reservation.</param>
/// <param name="End">The first epoch after the reservation.</param>
/// <param name="StorageSize">The size of the reservation, in bytes.</param>
/// <param name="Operation">The resource operation's name in the HTTP API.</param>
/// <param name="EpochsExtended">The number of epochs that the operation added to a reused object.</param>
/// <param name="Cost">The amount paid, in FROST.</param>
/// <param name="SharedBlob">The shared object that wraps the blob object, if any.</param>
[GenerateSerializer, Immutable, Alias("walrus.created-blob")]
internal sealed record CreatedBlob(
    [property: Id(0)] ObjectId Id,
    [property: Id(1)] Epoch RegisteredEpoch,
    [property: Id(2)] Epoch? CertifiedEpoch,
    [property: Id(3)] ObjectId Storage,
    [property: Id(4)] Epoch Start,
    [property: Id(5)] Epoch End,
    [property: Id(6)] ulong StorageSize,
    [property: Id(7)] string Operation,
    [property: Id(8)] uint EpochsExtended,
    [property: Id(9)] ulong Cost,
    [property: Id(10)] ObjectId? SharedBlob);
