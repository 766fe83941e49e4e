using System.Collections.Immutable;
using Walrus.Runtime.Http.OpenApi;
using static Walrus.Node.Documents.Calls;

namespace Walrus.Node.Documents;

/// <summary>Describes the operations of the gateway's ledger API that storage nodes also serve.</summary>
internal static class LedgerCalls
{
    private static readonly Parameter MinHeight = Number("minHeight", "Minimum ledger height; waits a few seconds for it.");
    private static readonly Answer Malformed = Refused(400, "The path or query is malformed.");
    private static readonly Parameter Height = Parameter.InPath("height", "The block that changed the epoch.", 1, Schema.Number);
    private static readonly Answer NoSnapshot = Refused(404, "The node has no such snapshot.");
    private static readonly Answer Busy = Refused(429, "Too many concurrent requests.");

    public static ImmutableArray<Operation> All { get; } =
    [
        .. Ledger("blocks", "getBlocks", "Get a range of blocks",
            [
                Number("from", "Height of the first block."),
                Number("limit", "Maximum number of blocks, up to 1,000."),
                Number("wait", "Seconds to wait for the first block, up to 15."),
            ],
            Bytes("The header of the last block, and a vector of blocks."), Refused(404, "Its journal begins at a later block."), Busy),
        .. Ledger("members", "getMembers", "Get the committee and the addresses of its nodes",
            [], new Answer(200, "The same as a gateway's /v1/ledger/info.", Content.Json(new Schema("""{"type":"object"}""")))),
        .. Ledger("genesis", "getGenesis", "Get the genesis", [], Bytes("The genesis.")),
        .. Ledger("checkpoint", "getCheckpoint", "Get the newest block that the committee signed",
            [], Bytes("Header and certificate."), Refused(404, "No block has been signed yet.")),
        .. Ledger("handovers/{epoch}", "getHandover", "Get the hand-over of an epoch's committee",
            [Parameter.InPath("epoch", "The epoch.", 5, Schema.Number)], Bytes("The hand-over."), Refused(404, "It is not signed yet.")),
        .. Ledger("proofs/blobs/{blobId}", "proveBlob", "Get a proof that a blob is available",
            [Blob with { Name = "blobId" }, Number("fromEpoch", "The epoch whose committee the verifier knows.")], Bytes("The proof.")),
        .. Ledger("snapshot", "getSnapshotCertificate", "Get the certificate for the newest snapshot",
            [Parameter.Query("oldest", "Get that of the snapshot at which a pruned journal begins instead.", Schema.Flag)],
            Bytes("The certificate."), NoSnapshot),
        .. Ledger("snapshots/{height}", "getSnapshot", "Get a snapshot",
            [Height], Bytes("Length-prefixed frames."), NoSnapshot, Busy),
        .. Ledger("snapshots/{height}/signature", "signSnapshot", "Get the node's snapshot signature",
            [Height], Bytes("The signature."), NoSnapshot),
        .. Ledger("locks", "getLockEvidence", "Get the evidence of locks in the blocks that were dropped",
            [], Bytes("Length-prefixed frames, or nothing if no block was dropped."), Busy),
        Send("POST", "/v1/ledger/statements", "signStatement", "Get the node's signature that some blobs are permanent",
            [], Bytes("The signed message."), Refused(400, "The node does not agree, or the request is invalid."), Busy),
        Send("POST", "/v1/ledger/transactions", "submitTransaction", "Submit a signed transaction, if this node's operator orders",
            [], Bytes("The effects."), Refused(400, "The ledger refuses it."), Refused(403, "It is too large."), Busy),
    ];

    private static Parameter Number(string name, string description) => Parameter.Query(name, description, Schema.Number);

    private static Operation[] Ledger(string path, string id, string summary, Parameter[] parameters, params Answer[] own) =>
        Read($"/v1/ledger/{path}", id, summary, [.. parameters, MinHeight], [Malformed, .. own]);
}
