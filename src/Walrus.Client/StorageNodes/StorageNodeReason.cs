using System.Collections.Immutable;
using Walrus.Client.Http;

namespace Walrus.Client.StorageNodes;

/// <summary>The reason why a storage node rejected a request.</summary>
internal enum StorageNodeReason
{
    /// <summary>The node gave no reason, or an unrecognized one.</summary>
    Other,

    /// <summary>The blob is not currently registered, or its registration does not match the request.</summary>
    NotRegistered,

    /// <summary>The node lacks the blob's metadata.</summary>
    MetadataNotFound,

    /// <summary>The metadata does not hash to the blob id, or does not match the network's parameters.</summary>
    InvalidMetadata,

    /// <summary>The blob is certified to be inconsistent.</summary>
    InvalidBlob,

    /// <summary>The encoding type is not RS2, balanced or compact.</summary>
    UnsupportedEncodingType,

    /// <summary>The cache for uploads that are waiting for their registration is full.</summary>
    CacheSaturated,

    /// <summary>The body has the wrong media type or cannot be decoded.</summary>
    InvalidContentType,

    /// <summary>The blob is blocked.</summary>
    ForbiddenBlob,

    /// <summary>The node lacks the sliver.</summary>
    SliverNotFound,

    /// <summary>The pair index is greater than or equal to the number of shards.</summary>
    IndexOutOfRange,

    /// <summary>The pair belongs to a shard of another node.</summary>
    ShardNotAssigned,

    /// <summary>The sliver does not match the metadata.</summary>
    InvalidSliver,

    /// <summary>The index in the sliver does not match the index in the request path.</summary>
    SliverIndexMismatch,

    /// <summary>The sliver is too large to be cached until the blob is registered.</summary>
    SliverTooLarge,

    /// <summary>The node cannot confirm the blob, because one of its shards lacks a sliver.</summary>
    MissingSlivers,

    /// <summary>None of the node's shards provides the symbol.</summary>
    SymbolNotPresentAtShards,

    /// <summary>The filter in a symbol request is invalid.</summary>
    InvalidFilter,

    /// <summary>The symbol request does not specify any symbols.</summary>
    NoSymbolsSpecified,

    /// <summary>The symbol request does not specify any target slivers.</summary>
    NoTargetSliversSpecified,

    /// <summary>The symbol index is out of range for the number of shards.</summary>
    RecoverySymbolOutOfRange,

    /// <summary>The node is handling too many requests of this kind.</summary>
    Unavailable,

    /// <summary>The inconsistency proof is invalid.</summary>
    InvalidProof,

    /// <summary>The caller is not authorized to request this shard.</summary>
    RequestUnauthorized,

    /// <summary>The request exceeds the node's limit on the number of slivers.</summary>
    SliverCountExceedsLimit,

    /// <summary>The request's signature is invalid.</summary>
    MessageVerificationFailed,

    /// <summary>The request's epoch does not match the node's epoch.</summary>
    InvalidEpoch,

    /// <summary>An internal error occurred on the node.</summary>
    InternalError,
}

/// <summary>Wire names and error classes of <see cref="StorageNodeReason"/>.</summary>
internal static class StorageNodeReasons
{
    private static readonly Dictionary<StorageNodeReason, (string Name, ErrorStatus Status)> Rows = new()
    {
        [StorageNodeReason.NotRegistered] = ("NOT_REGISTERED", ErrorStatus.FailedPrecondition),
        [StorageNodeReason.MetadataNotFound] = ("METADATA_NOT_FOUND", ErrorStatus.NotFound),
        [StorageNodeReason.InvalidMetadata] = ("INVALID_METADATA", ErrorStatus.InvalidArgument),
        [StorageNodeReason.InvalidBlob] = ("INVALID_BLOB", ErrorStatus.FailedPrecondition),
        [StorageNodeReason.UnsupportedEncodingType] = ("UNSUPPORTED_ENCODING_TYPE", ErrorStatus.InvalidArgument),
        [StorageNodeReason.CacheSaturated] = ("CACHE_SATURATED", ErrorStatus.FailedPrecondition),
        [StorageNodeReason.InvalidContentType] = ("INVALID_CONTENT_TYPE", ErrorStatus.InvalidArgument),
        [StorageNodeReason.ForbiddenBlob] = ("FORBIDDEN_BLOB", ErrorStatus.UnavailableForLegalReasons),
        [StorageNodeReason.SliverNotFound] = ("SLIVER_NOT_FOUND", ErrorStatus.NotFound),
        [StorageNodeReason.IndexOutOfRange] = ("INDEX_OUT_OF_RANGE", ErrorStatus.InvalidArgument),
        [StorageNodeReason.ShardNotAssigned] = ("SHARD_NOT_ASSIGNED", ErrorStatus.FailedPrecondition),
        [StorageNodeReason.InvalidSliver] = ("INVALID_SLIVER", ErrorStatus.InvalidArgument),
        [StorageNodeReason.SliverIndexMismatch] = ("SLIVER_INDEX_MISMATCH", ErrorStatus.InvalidArgument),
        [StorageNodeReason.SliverTooLarge] = ("SLIVER_TOO_LARGE", ErrorStatus.InvalidArgument),
        [StorageNodeReason.MissingSlivers] = ("MISSING_SLIVERS", ErrorStatus.FailedPrecondition),
        [StorageNodeReason.SymbolNotPresentAtShards] = ("SYMBOL_NOT_PRESENT_AT_SHARDS", ErrorStatus.FailedPrecondition),
        [StorageNodeReason.InvalidFilter] = ("INVALID_FILTER", ErrorStatus.InvalidArgument),
        [StorageNodeReason.NoSymbolsSpecified] = ("NO_SYMBOLS_SPECIFIED", ErrorStatus.InvalidArgument),
        [StorageNodeReason.NoTargetSliversSpecified] = ("NO_TARGET_SLIVERS_SPECIFIED", ErrorStatus.InvalidArgument),
        [StorageNodeReason.RecoverySymbolOutOfRange] = ("RECOVERY_SYMBOL_OUT_OF_RANGE", ErrorStatus.InvalidArgument),
        [StorageNodeReason.Unavailable] = ("UNAVAILABLE", ErrorStatus.Unavailable),
        [StorageNodeReason.InvalidProof] = ("INVALID_PROOF", ErrorStatus.InvalidArgument),
        [StorageNodeReason.RequestUnauthorized] = ("REQUEST_UNAUTHORIZED", ErrorStatus.PermissionDenied),
        [StorageNodeReason.SliverCountExceedsLimit] = ("SLIVER_COUNT_EXCEEDS_LIMIT", ErrorStatus.InvalidArgument),
        [StorageNodeReason.MessageVerificationFailed] = ("MESSAGE_VERIFICATION_FAILED", ErrorStatus.InvalidArgument),
        [StorageNodeReason.InvalidEpoch] = ("INVALID_EPOCH", ErrorStatus.FailedPrecondition),
        [StorageNodeReason.InternalError] = (ErrorEnvelope.InternalReason, ErrorStatus.Internal),
        [StorageNodeReason.Other] = ("UNKNOWN", ErrorStatus.Internal),
    };

    private const string CauseKey = "cause", DiskFullKey = "diskFull";
    private const string UnwritableCause = "STORE_UNWRITABLE";

    private static readonly Dictionary<string, StorageNodeReason> ByName = Rows.ToDictionary(row => row.Value.Name, row => row.Key);

    /// <summary>
    /// The response of a node whose store rejects writes. The cause is in the metadata, and clients that ignore it treat the node as
    /// unavailable.
    /// </summary>
    public static ErrorEnvelope Unwritable { get; } =
        new(ErrorStatus.Unavailable, StorageNodeReason.Unavailable.WireName(), ErrorDomains.Storage, "the node's store takes no writes")
        {
            Metadata = ImmutableSortedDictionary<string, string>.Empty.Add(CauseKey, UnwritableCause),
        };

    /// <summary>The response of a node whose store rejects writes because its disk is full.</summary>
    internal static ErrorEnvelope DiskFull { get; } = Unwritable with { Metadata = Unwritable.Metadata.Add(DiskFullKey, "true") };

    internal static bool SaysDiskFull(ErrorEnvelope envelope) => envelope.Metadata.GetValueOrDefault(DiskFullKey) == "true";

    internal static bool SaysUnwritable(ErrorEnvelope envelope) => envelope.Metadata.GetValueOrDefault(CauseKey) == UnwritableCause;

    /// <summary>Returns the name used in JSON, such as <c>NOT_REGISTERED</c>.</summary>
    public static string WireName(this StorageNodeReason reason) => Rows[reason].Name;

    /// <summary>
    /// Returns the usual error status for a reason. <see cref="StorageNodeReason.MetadataNotFound"/> is instead a failed precondition in
    /// operations that require the metadata first: storing slivers and verifying proofs.
    /// </summary>
    public static ErrorStatus UsualStatus(this StorageNodeReason reason) => Rows[reason].Status;

    /// <summary>Parses a JSON name. Returns <see cref="StorageNodeReason.Other"/> if the name is unknown.</summary>
    public static StorageNodeReason Parse(string? name) =>
        name is not null && ByName.TryGetValue(name, out var reason) ? reason : StorageNodeReason.Other;
}
