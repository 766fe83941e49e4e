using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Walrus.Client.Json;
using Walrus.Runtime.Http.OpenApi;
using static Walrus.Node.Documents.Calls;

namespace Walrus.Node.Documents;

/// <summary>Describes the HTTP API of a storage node. Tests check the description against the routes and all responses.</summary>
internal static class NodeDocument
{
    private const string Description = "The API of a Walrus storage node, for clients and other nodes. Binary bodies are BCS. "
        + "Errors carry one JSON envelope; those raised before a handler runs are plain text. HEAD returns the headers alone.";

    /// <summary>Creates the API document.</summary>
    public static ApiDocument Create() => new(
        "Walrus.Cloud storage node",
        Description,
        [
            new ApiSection("blobs", "Storing, confirming and reading metadata and slivers.", BlobCalls.All),
            new ApiSection(
                "recovery",
                "Sliver recovery, shard transfer and inconsistency proofs.", RecoveryCalls.All),
            new ApiSection("ledger", "Blocks, checkpoints and proofs, for other operators and verifying clients.", LedgerCalls.All),
            new ApiSection(
                "service", "Health, storage challenges, consensus and checkpoints.",
                [.. ServiceCalls.All, ApiPage.Operation, ApiPage.Operation.AsHead("Get only the headers")]),
        ],
        new BodySchemas(ApiJson.Writing, typeof(BlobStatusBody), typeof(HealthInfoBody))
            .AddTo(ApiDocument.ReadSchemas(typeof(NodeDocument).Assembly)));
}

/// <summary>Describes the operations for recovery, inconsistency proofs and shard synchronisation (HTTP API 7.5, 7.6, 7.8).</summary>
internal static class RecoveryCalls
{
    private static readonly Schema AxisSchema = Schema.Of("Axis");
    private static readonly Answer Missing = Refused(404, "METADATA_NOT_FOUND or SLIVER_NOT_FOUND.");

    public static ImmutableArray<Operation> All { get; } =
    [
        .. Read(
            "/v1/blobs/{blob_id}/recoverySymbols", "listRecoverySymbols",
            "Get symbols with their proofs: by id, or all for a target sliver",
            [
                Blob,
                Parameter.Query(
                    "id", "Primary and secondary index, joined by a hyphen; may be repeated.",
                    new("""{"type":"array","items":{"type":"string","pattern":"^[0-9]+-[0-9]+$"}}"""), new JsonArray("3-5")).Usual(),
                Parameter.Query("targetSliver", "Index of the sliver to be restored.", Schema.Number, 3),
                Parameter.Query("targetType", "Its type.", AxisSchema, "primary"),
                Parameter.Query("proofAxis", "The axis of the Merkle proofs; only inconsistency proofs need it.", AxisSchema),
            ],
            Bytes("The symbols."),
            Refused(
                400,
                "INVALID_FILTER, RECOVERY_SYMBOL_OUT_OF_RANGE or SYMBOL_NOT_PRESENT_AT_SHARDS; "
                    + "plain text for a malformed path or query."),
            Missing, Blocked),
        .. Read("/v1/blobs/{blob_id}/decodingSymbols", "listDecodingSymbols", "Get symbols without proofs for slivers to be restored",
            [
                Blob,
                Parameter.Query(
                    "targetSlivers", "Index of a sliver to be restored; may be repeated.",
                    new("""{"type":"array","items":{"type":"integer","minimum":0}}"""), new JsonArray(3)).Usual(),
                Parameter.Query("targetType", "Type of these slivers.", AxisSchema, "primary").Required(),
            ],
            Bytes("The symbols, by sliver."),
            Refused(400, "NO_TARGET_SLIVERS_SPECIFIED or RECOVERY_SYMBOL_OUT_OF_RANGE; plain text for a malformed path or query."),
            Missing, Blocked),
        Send(
            "POST", "/v1/blobs/{blob_id}/inconsistencyProof/{sliver_type}", "inconsistencyProof",
            "Submit an inconsistency proof", [Blob, Axis],
            Success(200, "The node has checked it, and signs that the blob id is invalid.", Schema.Of("SignedMessage")),
            Refused(400, "METADATA_NOT_FOUND or INVALID_PROOF; plain text for a malformed path.")),
        Send(
            "POST", "/v1/migrate/sync_shard", "syncShard", "Get slivers of a shard, for its new owner",
            [Parameter.Header("Authorization", "Public key of the requesting node, in base64.").Required()],
            Bytes("Blob ids, each with its sliver."),
            Refused(
                400,
                "INVALID_EPOCH, MESSAGE_VERIFICATION_FAILED, SHARD_NOT_ASSIGNED or SLIVER_COUNT_EXCEEDS_LIMIT; "
                    + "plain text for a malformed header or body."),
            new Answer(401, "The key is missing.", Content.Text),
            Refused(403, "The shard is not the sender's (REQUEST_UNAUTHORIZED).")),
    ];
}

/// <summary>
/// Describes the health operation (HTTP API 7.7), and the node-to-node operations that Walrus.Cloud adds to the protocol.
/// </summary>
internal static class ServiceCalls
{
    private static readonly Parameter Epoch = Parameter.InPath("epoch", "The epoch.", 5, Schema.Number),
        Shard = Parameter.InPath("shard", "A shard of the node.", 7, Schema.Number);
    private static readonly Answer Taken = new(204, "Accepted."), Malformed = Refused(400, "The path or body is malformed.");
    private static readonly Answer Busy = Refused(429, "Too many concurrent requests.");
    private static readonly Answer NoAnswers = Refused(404, "The node has no answers for this shard.");

    public static ImmutableArray<Operation> All { get; } =
    [
        .. Read(
            "/v1/health", "healthInfo", "Get node health", [Parameter.Query("detailed", "With the state of every shard.", Schema.Flag)],
            Success(200, "The node's health.", Schema.Of("HealthInfo"))),
        Get(
            "/v1/challenges/{epoch}/answers/{shard}", "getChallengeAnswers", "Get a shard's answers in an epoch's storage challenge",
            [Epoch, Shard], Bytes("32 bytes for each shard of the network, then the symbols of any sampled column blobs."), NoAnswers),
        Get(
            "/v1/challenges/{epoch}/answers/{shard}/{other}", "getChallengeValues",
            "Get the values behind the answer for a pair of shards",
            [Epoch, Shard, Parameter.InPath("other", "The other shard.", 8, Schema.Number)], Bytes("The values."), NoAnswers),
        Send("POST", "/v1/consensus/messages", "sendConsensusMessages", "Send proposals and votes, as a member of the committee",
            [Parameter.Header("Walrus-Peer", "The sender, and its signature over the body.").Required()],
            Taken, Malformed, Refused(401, "The sender is not a member."), Busy),
        Send(
            "POST", "/v1/consensus/transactions", "forwardTransactions", "Forward signed transactions to a proposer", [], Taken, Malformed,
            Busy),
        Get("/v1/consensus/decisions/{height}", "getDecisions", "Get decided blocks with their commit certificates",
            [Parameter.InPath("height", "The first height.", 1, Schema.Number), Parameter.Query(
                "wait", "Wait up to 2 s for it.", Schema.Flag)],
            Bytes("Up to 64 decisions."), Malformed, Refused(429, "Rate limit for non-members exceeded; no body."), Busy),
        Get(
            "/v1/checkpoints/{height}/signature", "signCheckpoint", "Get the node's signature for a block",
            [Parameter.InPath("height", "Height of the block.", 1, Schema.Number)],
            Success(
                200, "The signature.",
                new("""{"type":"object","required":["signed"],"properties":{"signed":{"$ref":"#/components/schemas/SignedMessage"}}}"""))),
    ];
}
