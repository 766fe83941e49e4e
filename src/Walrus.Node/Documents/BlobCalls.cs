using System.Collections.Immutable;
using Walrus.Client.StorageNodes;
using Walrus.Runtime.Http.OpenApi;
using static Walrus.Node.Documents.Calls;

namespace Walrus.Node.Documents;

/// <summary>Describes the operations for metadata, slivers, confirmations and blob status (HTTP API 7.1 to 7.4).</summary>
internal static class BlobCalls
{
    private const string Metadata = "/v1/blobs/{blob_id}/metadata";
    private const string Sliver = "/v1/blobs/{blob_id}/slivers/{sliver_pair_index}/{sliver_type}";
    private const string Bundle = "/v1/blobs/{blob_id}/slivers/bundle";
    private const string Share = "/v1/blobs/{blob_id}/slivers/share";

    private static readonly Schema SignedIfAsked =
        new("""{"type":"object","properties":{"signed":{"$ref":"#/components/schemas/SignedMessage"}}}""");
    private static readonly Schema StoredOrNot = new("""{"type":"string","enum":["stored","buffered","nonexistent"]}""");
    private static readonly Parameter Pending =
        Parameter.Query("pending", "Buffer the data until the blob is registered, if the node allows that.", Schema.Flag);
    private static readonly Parameter[] SliverPath =
        [Blob, Parameter.InPath("sliver_pair_index", "Index of the sliver pair.", 7, Schema.Number), Axis];
    private static readonly Parameter[] Waiting =
    [
        Parameter.Query("wait_for_registration", "Wait until the node has seen the registration.", Schema.Flag),
        Parameter.Query("wait_millis", "Timeout in milliseconds, capped by the node.", Schema.Number, 1000),
    ];

    private static readonly Answer[] Stored =
    [
        Success(200, "Already stored.", Schema.Text), Success(201, "Stored.", Schema.Text),
        Success(202, "Buffered until registration.", Schema.Text),
    ];

    private static readonly Answer[] Confirmation =
    [
        Success(
            200, "The node has all slivers of its shards, and signs for it.",
            new("""{"type":"object","required":["signed"],"properties":{"signed":{"$ref":"#/components/schemas/SignedMessage"}}}""")),
        Refused(
            400,
            "The blob has no matching registration (NOT_REGISTERED), or slivers are missing (MISSING_SLIVERS); "
                + "plain text for a malformed path or query."),
    ];

    public static ImmutableArray<Operation> All { get; } =
    [
        .. Read(
            Metadata, "getMetadata", "Get the metadata of a blob", [Blob], Bytes("Blob id and metadata."),
            Refused(404, "Not found (METADATA_NOT_FOUND)."), Blocked),
        Send("PUT", Metadata, "putMetadata", "Store the metadata of a registered blob", [Blob, Pending],
            [
                .. Stored,
                Refused(
                    400,
                    "NOT_REGISTERED, INVALID_METADATA, INVALID_BLOB, UNSUPPORTED_ENCODING_TYPE, "
                        + "INVALID_CONTENT_TYPE or CACHE_SATURATED; plain text for a malformed path or query."),
            ]),
        .. Read(
            $"{Metadata}/status", "getMetadataStatus", "Check whether metadata is stored",
            [Blob], Success(200, "The status.", StoredOrNot)),
        .. Read(Sliver, "getSliver", "Get a sliver", SliverPath, Bytes("The sliver."),
            Refused(400, "INDEX_OUT_OF_RANGE or SHARD_NOT_ASSIGNED; plain text for a malformed path."),
            Refused(404, "Not found (SLIVER_NOT_FOUND)."), Blocked),
        Send("PUT", Sliver, "putSliver", "Store a sliver, after the blob's metadata", [.. SliverPath, Pending],
            [
                .. Stored,
                Refused(
                    400,
                    "NOT_REGISTERED, METADATA_NOT_FOUND, INVALID_SLIVER, SLIVER_INDEX_MISMATCH, SHARD_NOT_ASSIGNED, INDEX_OUT_OF_RANGE, "
                        + "INVALID_BLOB, CACHE_SATURATED or SLIVER_TOO_LARGE; plain text for a malformed path or query."),
            ]),
        .. Read(
            $"{Sliver}/status", "getSliverStatus", "Check if a sliver is stored", SliverPath, Success(200, "The status.", StoredOrNot),
            Refused(400, "INDEX_OUT_OF_RANGE or SHARD_NOT_ASSIGNED; plain text for a malformed path.")),
        .. Read(Bundle, "getSliverBundle", "Get several slivers (not in the official API)",
            [
                Blob, Parameter.Query("type", "Which sliver of each pair.", Schema.Of("Axis"), "primary").Required(),
                Parameter.Query("pairs", "Up to 512 indices of sliver pairs, separated by commas.", Schema.Text, "7,8,9").Required(),
            ],
            Bytes("The stored slivers, in the requested order: each is a byte for its type (0 primary, 1 secondary) and the sliver."),
            Refused(
                400,
                "INDEX_OUT_OF_RANGE, or SLIVER_COUNT_EXCEEDS_LIMIT beyond 512 slivers or 4 MiB; "
                    + "plain text for a malformed path or query."),
            Refused(404, "None of them is stored (SLIVER_NOT_FOUND)."), Blocked),
        .. Read("/v1/blobs/{blob_id}/slivers/symbols", "getSymbolBundle", "Get symbols of several slivers (not in the official API)",
            [
                Blob, Parameter.Query("type", "Which sliver of each pair.", Schema.Of("Axis"), "primary").Required(),
                Parameter.Query("pairs", "Up to 512 indices of sliver pairs, separated by commas.", Schema.Text, "7,8,9").Required(),
                Parameter.Query("symbols", "Up to 512 positions within each sliver, separated by commas.", Schema.Text, "0,1").Required(),
                Parameter.Query("symbol_size", "The symbol size in bytes. It is required for a compact or balanced blob.", Schema.Number),
            ],
            Bytes("For each stored sliver: its pair in two bytes, little-endian, then the symbols in ascending order."),
            Refused(
                400,
                "INDEX_OUT_OF_RANGE, RECOVERY_SYMBOL_OUT_OF_RANGE, or SLIVER_COUNT_EXCEEDS_LIMIT beyond 512 entries or 4 MiB; "
                    + "plain text for a malformed path or query."),
            Refused(404, "None of the slivers is stored (SLIVER_NOT_FOUND)."), Blocked,
            Refused(501, "The node's store reads only whole slivers; plain text.")),
        .. Read("/v1/blobs/{blob_id}/slivers/status", "listSlivers", "List the stored slivers of a blob (not in the official API)", [Blob],
            Bytes("One byte for each pair. Bit 0 is set if its primary sliver is stored, and bit 1 if its secondary sliver is."),
            Refused(400, "Plain text for a malformed path.")),
        Send("PUT", Bundle, "putSliverBundle", "Store metadata and several slivers, and get the confirmation (not in the official API)",
            [
                Blob,
                Parameter.Query(
                    "confirm", "Also sign for the blob: `permanent`, or the id of the deletable blob object.", Schema.Text, "permanent"),
            ],
            Success(200, "All were already stored.", SignedIfAsked), Success(201, "The entries are stored.", SignedIfAsked),
            Refused(
                400,
                "The reasons for refusing metadata, a sliver or a confirmation. "
                    + "INVALID_SLIVER also when the body is not a bundle: optionally a byte 2 and the "
                    + "metadata as a byte vector, then slivers as GET returns them, 4 MiB at most. "
                    + "Plain text for a malformed path or query.")),
        Send("PUT", Share, "putShare", "Store all of the node's slivers for a gateway of its own cluster (not in the official API)",
            [
                Blob,
                Parameter.Query("confirm", "`permanent`, or the id of the deletable blob object or the ticket.", Schema.Text, "permanent"),
                Parameter.Query("unregistered", "The column blob is not on the ledger yet.", Schema.Flag),
                Parameter.Header(NodeShare.TokenHeader, "Proves that the sender has the node's protocol key."),
            ],
            Bytes("The message of the confirmation, and its authentication code."),
            Refused(400, "The reasons for refusing a bundle. Plain text if the body is not a series of bundles with their lengths."),
            new(403, "The token is missing or wrong.", [Content.Text])),
        .. Read(
            "/v1/blobs/{blob_id}/confirmation/permanent", "getPermanentBlobConfirmation",
            "Get the node's signature for a permanent blob", [Blob, .. Waiting], Confirmation),
        .. Read(
            "/v1/blobs/{blob_id}/confirmation/deletable/{object_id}", "getDeletableBlobConfirmation",
            "Get the node's signature for a deletable blob",
            [
                Blob,
                Parameter.InPath("object_id", "The blob object.", "0x7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a"),
                .. Waiting,
            ],
            Confirmation),
        .. Read(
            "/v1/blobs/{blob_id}/status", "getBlobStatus", "Get a blob's status on the node's ledger",
            [Blob], Success(200, "Its status.", Schema.Of("BlobStatus"))),
    ];
}
