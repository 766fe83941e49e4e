using Orleans.CodeGeneration;
using Orleans.Concurrency;
using Walrus.Core.Identifiers;

namespace Walrus.Grains.Contracts.Blobs;

/// <summary>
/// Coordinates the stores of one blob across all gateways: one leads at a time, and equal ones share its result. Every call may be
/// repeated. No bytes of the blob pass through it.
/// </summary>
/// <remarks>
/// The blob grain of some releases implements only <see cref="IBlobGrain"/>. The version keeps activations off their silos, and
/// <see cref="KeyPrefix"/> keeps calls away from the activations that their gateways create.
/// </remarks>
[Alias("walrus.blob-store"), Version(1)]
public interface IBlobStoreGrain : IGrainWithStringKey
{
    /// <summary>The key is this prefix followed by the blob id's text form.</summary>
    const string KeyPrefix = "stores/";

    /// <summary>Seconds after which a silent leader is replaced.</summary>
    const int LeaseSeconds = 10;

    /// <summary>Returns the result of an equal store, or the lead, or neither while another store leads.</summary>
    /// <param name="claim">The store.</param>
    /// <param name="wait">Waits up to two seconds for a result or the lead.</param>
    [Alias("join"), AlwaysInterleave, ResponseTimeout(IBlobGrain.LostAfter)]
    Task<StoreTurn> JoinAsync(StoreClaim claim, bool wait);

    /// <summary>Extends the leader's lease, or restores it after the grain has moved to another silo.</summary>
    [Alias("renew"), AlwaysInterleave, ResponseTimeout(IBlobGrain.LostAfter)]
    Task RenewAsync(Guid operation);

    /// <summary>Gives up the lead.</summary>
    /// <param name="claim">The store.</param>
    /// <param name="result">The answer for equal stores; null lets the next one try.</param>
    [Alias("finish"), AlwaysInterleave, ResponseTimeout(IBlobGrain.LostAfter)]
    Task FinishAsync(StoreClaim claim, SharedResult? result);
}

/// <summary>One request to store the blob.</summary>
/// <param name="Operation">Identifies the request, so that a repeated call finds the lead it was given.</param>
/// <param name="Fingerprint">Equal for stores with the same account, epoch and parameters.</param>
/// <param name="Age">
/// Time since the request arrived. It shares the results of this period; the clocks of two machines are never compared.
/// </param>
/// <param name="HasKey">It has an idempotency key, so it also shares an object that was created before it arrived.</param>
/// <param name="Deleted">The object of a result that the request was given and that no longer exists.</param>
[GenerateSerializer, Immutable, Alias("walrus.store-claim")]
public sealed record StoreClaim(
    [property: Id(0)] Guid Operation,
    [property: Id(1)] string Fingerprint,
    [property: Id(2)] TimeSpan Age,
    [property: Id(3)] bool HasKey,
    [property: Id(4)] ObjectId? Deleted = null);

/// <summary>Answer to a <see cref="StoreClaim"/>.</summary>
/// <param name="Leads">The caller carries out its store now.</param>
/// <param name="Result">The result of an equal store.</param>
/// <param name="Taken">Objects of recently finished stores, which a leader must not mistake for a dead leader's work.</param>
[GenerateSerializer, Immutable, Alias("walrus.store-turn")]
public sealed record StoreTurn([property: Id(0)] bool Leads, [property: Id(1)] SharedResult? Result, [property: Id(2)] ObjectId[] Taken);

/// <summary>The end of a store: an object, or a failure that equal stores would only repeat.</summary>
/// <param name="Created">The certified object.</param>
/// <param name="FailureReason">The failure's reason in the HTTP API.</param>
/// <param name="FailureMessage">The failure's message.</param>
[GenerateSerializer, Immutable, Alias("walrus.shared-result")]
public sealed record SharedResult(
    [property: Id(0)] CreatedBlob? Created, [property: Id(1)] string? FailureReason = null,
    [property: Id(2)] string? FailureMessage = null);

/// <summary>A certified blob object as its store reported it. The ledger may have changed or burned it since.</summary>
/// <param name="Id">The object.</param>
/// <param name="RegisteredEpoch">Epoch of its registration.</param>
/// <param name="CertifiedEpoch">Epoch of its certificate.</param>
/// <param name="Storage">Its reservation.</param>
/// <param name="Start">First epoch of the reservation.</param>
/// <param name="End">First epoch after the reservation.</param>
/// <param name="StorageSize">Bytes of the reservation.</param>
/// <param name="Operation">The resource operation's name in the HTTP API.</param>
/// <param name="EpochsExtended">Epochs that the operation added to a reused object.</param>
/// <param name="Cost">FROST paid.</param>
/// <param name="SharedBlob">The shared object that wraps it, if any.</param>
[GenerateSerializer, Immutable, Alias("walrus.created-blob")]
public sealed record CreatedBlob(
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
