using System.Collections.Immutable;
using Walrus.Runtime.Http.OpenApi;

namespace Walrus.Gateway.Documents;

/// <summary>Describes the operations that store blobs and quilts (HTTP API 5, 6).</summary>
internal static class StoringCalls
{
    private static readonly Parameter[] Options =
    [
        Parameter.Query(
            "epochs", "Lifetime in epochs from the current one. By default at least seven days, if the network and the token allow.",
            new("""{"type":"integer","minimum":1}"""), 5).Usual(),
        Parameter.Query("permanent", "Not deletable.", Schema.Flag),
        Parameter.Query("deletable", "Deletable, which is the default.", Schema.Flag),
        Parameter.Query("send_object_to", "Address that gets the Blob object.", example: Values.Address),
        Parameter.Query("share", "Wrap it in a shared Blob object.", Schema.Flag),
        Parameter.Query("force", "Store even when a sufficient copy is certified.", Schema.Flag),
        Parameter.Query("reuse_resources", "Use space and blobs that the gateway owns.", Schema.Flag),
        Parameter.Query("quilt_version", "Accepted and ignored: there is one version."),
    ];

    private static readonly Parameter[] Headers =
    [
        Parameter.Header(
            "Idempotency-Key",
            "Any string of up to 255 characters: a retry with the same key and bytes is not paid for again.", "order-4711"),
        Parameter.Header(
            "Authorization", "A bearer JWT, if the publisher requires one.", "Bearer eyJhbGciOiJIUzI1NiJ9.e30.c2lnbmF0dXJl"),
    ];

    /// <summary>The error responses that all store operations have in common.</summary>
    public static ImmutableArray<Answer> Refusals { get; } =
    [
        new(403, "The ledger refused: an object is not the publisher's.", Content.Error),
        new(408, "Timed out waiting for the body.", Content.Text),
        new(413, "The body is too large.", Content.Text),
        new(
            429, "Too many requests (text); or the network does not have enough free space (EStorageExceeded).",
            Content.Text, Content.Error),
        new(451, "The blob is blocked network-wide.", Content.Error),
        new(
            503, "The gateway has no room for the upload, the encoding needs nodes that are absent (NODES_ABSENT), or the ledger changed "
                + "while the transaction was pending; try again.",
            Content.Error),
        new(
            504, "Too few nodes confirmed (INSUFFICIENT_CONFIRMATIONS), or the lifetime ended before enough did (LIFETIME_OVER).",
            Content.Error),
    ];

    private static readonly Answer WrongToken = new(401, "The token's signature is invalid.", Content.Error);

    public static ImmutableArray<Operation> All { get; } =
    [
        new("PUT", "/v1/blobs", "storeBlob", "Store a blob")
        {
            Parameters =
            [
                .. Options,
                Parameter.Query(
                    "encoding_type",
                    "A balanced blob takes less than half of the space, and needs about four fifths of the shards. A compact blob takes a "
                        + "third, and needs every node. Neither can be batched.",
                    new("""{"type":"string","enum":["RS2","balanced","compact"],"default":"RS2"}""")),
                Parameter.Query(
                    "batch",
                    "Share a quilt with other small files that arrive at the same time; "
                        + "the response is the same as for /v1/quilts, with the patch id of this file.",
                    Schema.Flag),
                .. Headers,
                Parameter.Header(
                    "Content-Disposition", "A file name. The blob object keeps it, along with the Content-Type.", "inline; filename=a.png"),
                Parameter.Header(
                    "Upload-Complete", "?0: this is the first part, which may be empty, of an upload that can be resumed.", "?0"),
                Parameter.Header("Upload-Length", "Total size in bytes, if the upload has several parts.", "1048576"),
            ],
            Body = [Content.Bytes],
            Answers = Answer.Join(Refusals,
            [
                new(200, "Stored, or already certified.", Content.Json(Schema.AnyOf("BlobStoreResult", "QuiltStoreResult"))),
                new(201, "A resumable upload has started; the other parts go to its Location.")
                {
                    Headers =
                    [
                        new("Location", "Where the other parts go, relative to this address: ?upload= and the name of the upload."),
                        .. ResumingCalls.Progress,
                    ],
                },
                new(
                    400,
                    "Contradictory or malformed query, or the ledger refused: the reason is the ledger's, such as EInsufficientBalance. "
                        + "UNSUPPORTED_ENCODING_TYPE if the network has not adopted the encoding. "
                        + "Problem details if the body exceeds Upload-Length.",
                    Content.Text, Content.Error, ResumingCalls.Problem),
                WrongToken,
                Failed("BlobStoreResult", "QuiltStoreResult"),
            ]),
        },
        new("PUT", "/v1/quilts", "storeQuilt", "Store files as one quilt")
        {
            Parameters =
                [.. Options, Parameter.Query("encoding_type", "The encoding; only RS2 is supported.", Values.EncodingType), .. Headers],
            Body = [new("multipart/form-data", Schema.Of("QuiltForm"))],
            Answers = Answer.Join(Refusals,
            [
                new(200, "Stored, or already certified.", Content.Json("QuiltStoreResult")),
                new(400, "The form is invalid (MALFORMED_REQUEST), or as for blobs.", Content.Text, Content.Error),
                WrongToken,
                Failed("QuiltStoreResult"),
            ]),
        },
    ];

    /// <summary>Describes the 500 response of a store operation, whose body is an error or one of the given result types.</summary>
    public static Answer Failed(params string[] results) =>
        new(
            500, "Internal server error, or the blob id is known to be inconsistent (markedInvalid).",
            Content.Json(Schema.AnyOf(["Error", .. results])));
}

/// <summary>The upload relay (HTTP API 8), whose errors are plain text.</summary>
internal static class RelayCalls
{
    private static readonly Operation Tip = new("GET", "/v1/tip-config", "getTipConfig", "Get the upload relay's tip, which is always none")
    {
        Answers = [new(200, "The string no_tip.", Content.Json(new Schema("""{"type":"string","enum":["no_tip"]}""")))],
    };

    public static ImmutableArray<Operation> All { get; } =
    [
        Tip,
        Tip.AsHead(Tip.Summary),
        new("POST", "/v1/blob-upload-relay", "relayBlob", "Upload a registered blob to the storage nodes")
        {
            Parameters =
            [
                Parameter.Query("blob_id", "The blob id of the body.", example: Values.BlobId).Required(),
                Parameter.Query("deletable_blob_object", "The blob object of a deletable blob.", example: Values.ObjectId),
                Parameter.Query("tx_id", "Transaction with a tip; not needed."),
                Parameter.Query("nonce", "Nonce of the tip; not needed."),
                Parameter.Query("encoding_type", "The encoding; only RS2 is supported.", Values.EncodingType),
            ],
            Body = [Content.Bytes],
            Answers =
            [
                new(200, "The confirmations of a quorum, to certify the blob with.", Content.Json("RelayedBlob")),
                new(400, "The query is malformed, or the body does not match blob_id.", Content.Text, Content.Error),
                new(408, "Timed out waiting for the body.", Content.Text),
                new(413, "The body is too large.", Content.Text),
                Values.TooManyRequests,
                new(451, "The blob is blocked.", Content.Text),
                new(500, "The blob is not registered, or too few nodes confirmed.", Content.Text),
                new(503, "The gateway has no room for the upload.", Content.Text),
            ],
        },
    ];
}
