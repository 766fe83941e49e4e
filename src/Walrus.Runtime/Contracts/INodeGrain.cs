using Orleans.Concurrency;
using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Contracts;

/// <summary>
/// Performs a storage node's committee duties, and runs on that node's silo. The grain key is the node's name. The grain follows the
/// ledger, signs one confirmation per blob object once all its shards have durably stored their sliver pairs, and repairs missing data.
/// </summary>
[Alias("walrus.node"), GrainInterfaceType("walrus.node")]
internal interface INodeGrain : IGrainWithStringKey
{
    /// <summary>
    /// Signs a confirmation that every shard of the node has durably stored its sliver pair of the blob. The confirmation is for a
    /// permanent blob if <paramref name="deletableObject"/> is null, and for that deletable blob object otherwise.
    /// </summary>
    [Alias("confirm"), ReadOnly]
    Task<ConfirmationReply> ConfirmAsync(BlobId blob, ObjectId? deletableObject);

    /// <summary>Works like <see cref="ConfirmAsync"/>, but leaves the signing to the caller, which must have the node's key.</summary>
    [Alias("confirm-unsigned"), ReadOnly]
    Task<ConfirmationReply> ConfirmUnsignedAsync(BlobId blob, ObjectId? deletableObject);

    /// <summary>
    /// Works like <see cref="ConfirmUnsignedAsync"/> for a column blob that is not on the ledger yet. The node keeps the columns beyond the
    /// epoch of the confirmation.
    /// </summary>
    [Alias("confirm-unregistered"), ReadOnly]
    Task<ConfirmationReply> ConfirmUnregisteredAsync(BlobId blob, ObjectId? ticket);

    /// <summary>
    /// Signs the block at this height, which the node's process executed itself, and returns the BCS-encoded signed message. Returns null
    /// if the block did not arrive in time, or if it is not recent and does not change the epoch.
    /// </summary>
    [Alias("sign-checkpoint"), AlwaysInterleave]
    Task<byte[]?> SignCheckpointAsync(ulong height);

    /// <summary>
    /// Makes the node catch up with the ledger, attest and repair. Called when the ledger advances, the node starts, or a blob is certified
    /// without the node.
    /// </summary>
    [Alias("wake"), AlwaysInterleave]
    Task WakeAsync();

    /// <summary>
    /// Performs the storage challenge steps that are due at this journal position, until the node has to wait for the clock or the ledger.
    /// Returns true if the node is waiting for the clock. Development networks call this method when they advance their clock.
    /// </summary>
    [Alias("settle-challenge"), AlwaysInterleave]
    Task<bool> SettleChallengeAsync(long position);

    /// <summary>Returns the node's current state.</summary>
    [Alias("report"), ReadOnly]
    Task<NodeReport> ReportAsync();
}

/// <summary>Why a confirmation was not signed.</summary>
internal enum ConfirmationRefusal
{
    /// <summary>The confirmation was signed.</summary>
    None,

    /// <summary>The node has no active registration for this blob with the requested persistence type.</summary>
    NotRegistered,

    /// <summary>The metadata or a sliver of some shard is missing.</summary>
    MissingSlivers,

    /// <summary>The blob id was found to be inconsistent.</summary>
    Invalid,
}

/// <summary>A signed storage confirmation, or the reason why the node refused to sign.</summary>
/// <param name="Refusal">The reason for the refusal, if any.</param>
/// <param name="Message">The serialized protocol message.</param>
/// <param name="Signature">The 96-byte BLS signature of the message.</param>
[GenerateSerializer, Immutable, Alias("walrus.confirmation-reply")]
internal sealed record ConfirmationReply(
    [property: Id(0)] ConfirmationRefusal Refusal,
    [property: Id(1)] byte[]? Message,
    [property: Id(2)] byte[]? Signature);

/// <summary>The state of a storage node.</summary>
/// <param name="Status">The status as named in HTTP API 7.7, such as Standby, Active or RecoveryInProgress (3).</param>
/// <param name="Epoch">The node's current epoch.</param>
/// <param name="Shards">The node's shards in the current committee.</param>
/// <param name="Backlog">The number of certified blobs for which the node is missing metadata or slivers.</param>
/// <param name="EventCursor">The number of ledger events that the node has processed.</param>
/// <param name="ReadOnly">The shards that now belong to other nodes, but that this node still serves.</param>
[GenerateSerializer, Immutable, Alias("walrus.node-report")]
public sealed record NodeReport(
    [property: Id(0)] string Status,
    [property: Id(1)] Epoch Epoch,
    [property: Id(2)] ShardReport[] Shards,
    [property: Id(3)] int Backlog,
    [property: Id(4)] ulong EventCursor,
    [property: Id(5)] ShardIndex[] ReadOnly)
{
    /// <summary>The size of the node's store, in bytes.</summary>
    [Id(6)] public long StoredBytes { get; init; }
}
