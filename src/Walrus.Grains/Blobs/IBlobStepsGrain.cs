using System.Collections.Immutable;
using Orleans.Concurrency;
using Walrus.Core.Identifiers;

namespace Walrus.Grains.Blobs;

/// <summary>The part of <see cref="BlobGrain"/> that guides the leading store.</summary>
[Alias("walrus.blob-steps"), GrainInterfaceType("walrus.blob-steps")]
internal interface IBlobStepsGrain : IGrainWithStringKey
{
    /// <summary>Decides the next step of a store. The call changes nothing, so it can be repeated.</summary>
    /// <param name="terms">The request.</param>
    /// <param name="progress">The results of the steps so far.</param>
    /// <param name="position">The position of the caller's ledger replica. The decision is never based on an older state.</param>
    [Alias("next-step"), AlwaysInterleave, ResponseTimeout("00:00:02")]
    Task<StoreStep> NextStepAsync(StoreTerms terms, StoreProgress progress, long position);
}

/// <summary>Describes the blob object that a store must produce. The terms do not change during the store.</summary>
[GenerateSerializer, Immutable, Alias("walrus.store-terms")]
internal sealed record StoreTerms
{
    [Id(0)]
    public BlobId Blob { get; init; }

    [Id(1)]
    public ulong EncodedLength { get; init; }

    /// <summary>The account that pays.</summary>
    [Id(2)]
    public Address Account { get; init; }

    /// <summary>The epoch in which the store joined the grain.</summary>
    [Id(3)]
    public Epoch Epoch { get; init; }

    /// <summary>The height of the ledger when the request arrived.</summary>
    [Id(4)]
    public ulong ArrivalHeight { get; init; }

    /// <summary>The requested lifetime.</summary>
    [Id(5)]
    public uint Epochs { get; init; }

    [Id(6)]
    public bool Permanent { get; init; }

    [Id(7)]
    public Address? Receiver { get; init; }

    [Id(8)]
    public bool Share { get; init; }

    [Id(9)]
    public bool Force { get; init; }

    [Id(10)]
    public bool ReuseResources { get; init; }

    [Id(11)]
    public ImmutableArray<KeyValuePair<string, string>> Attributes { get; init; } = [];

    [Id(12)]
    public IdempotencyKey? Key { get; init; }

    /// <summary>The objects that belong to other completed stores.</summary>
    [Id(13)]
    public ObjectId[] Taken { get; init; } = [];

    /// <summary>
    /// Whether the account's stores delete their registrations when they give up. Such a store must not take over another registration,
    /// because the previous leader may still be alive, and could delete the object after this store has certified it.
    /// </summary>
    [Id(14)]
    public bool NeedsOwnRegistration { get; init; }
}

/// <summary>The results of a store's steps so far. The gateway sends them with each call, so a new activation can continue.</summary>
/// <param name="Registration">The object that the store is working on.</param>
/// <param name="ConfirmedIn">The epoch whose committee has confirmed that object, or the blob if it was uploaded first.</param>
/// <param name="IsReadable">Whether the nodes are known to hold the copy that was certified earlier.</param>
/// <param name="MayUploadFirst">
/// Whether no transaction has ever named the blob's id, and the gateway can sign for all nodes. It is false after the first attempt.
/// </param>
[GenerateSerializer, Immutable, Alias("walrus.store-progress")]
internal sealed record StoreProgress(
    [property: Id(0)] BlobRegistration? Registration = null,
    [property: Id(1)] Epoch? ConfirmedIn = null,
    [property: Id(2)] bool IsReadable = false,
    [property: Id(3)] bool MayUploadFirst = false);

/// <summary>A blob object that is paid for, but not certified yet.</summary>
/// <param name="Object">The object's id.</param>
/// <param name="MissingEpochs">The number of epochs to add when the object is certified.</param>
[GenerateSerializer, Immutable, Alias("walrus.blob-registration")]
internal sealed record BlobRegistration([property: Id(0)] ObjectId Object, [property: Id(1)] uint MissingEpochs = 0);
