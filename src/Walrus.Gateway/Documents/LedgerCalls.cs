using System.Collections.Immutable;
using Walrus.Runtime.Http.OpenApi;

namespace Walrus.Gateway.Documents;

/// <summary>The ledger API (interfaces 2).</summary>
internal static class LedgerCalls
{
    private static readonly Schema PageSize = new("""{"type":"integer","minimum":1,"maximum":1000,"default":100}""");
    private static readonly Parameter MinHeight =
        Parameter.Query("minHeight", "Minimum ledger height; waits a few seconds for it.", Schema.Number);
    private static readonly AnswerHeader Height =
        new("X-Walrus-Height", "The ledger height of this response.", new("""{"type":"integer"}"""));
    private static readonly Parameter Epoch = Parameter.InPath("epoch", "The epoch.", 5, Schema.Number);
    private static readonly Content[] Transaction =
    [
        Content.Json(new Schema(
            """{"type":"object","required":["transaction"],"properties":"""
            + """{"transaction":{"type":"string","contentEncoding":"base64","description":"BCS."}}}""")),
        Content.Bytes,
    ];

    private static readonly Parameter[] OwnersPage =
    [
        Parameter.Query("owner", "Only the objects of this account.", example: Values.Address),
        Parameter.Query("after", "Start the page after this object id."),
        Parameter.Query("limit", "Objects per page.", PageSize),
    ];

    public static ImmutableArray<Operation> OfCollections { get; } =
    [
        .. Read("/v1/collections", "listCollections", "List the roots of collections",
            [.. OwnersPage, Parameter.Query("keptBy", "Instead of owner: only the collections that this account has kept.")],
            Found("A page of blob objects.", Content.Json("ObjectPage"))),
        .. Read("/v1/sites", "listSites", "List sites", OwnersPage, Found("A page of blob objects.", Content.Json("ObjectPage"))),
        .. Read("/v1/origins/{id}", "getOrigin", "The best address of a collection or site",
            [Parameter.InPath("id", "A collection's or a site's id.", Values.BlobId)], Found("Its URL.", Content.Json("Origin"))),
        .. Read("/v1/holdings", "getHoldings", "Who holds some blobs, and for how long",
            [
                Parameter.Query("blobs", "Up to 100 blob ids, comma-separated.", example: Values.BlobId).Required(),
                Parameter.Query("owner", "The account whose objects are listed.", example: Values.Address),
                Parameter.Query("probe", "Also ask the nodes whether they list each blob. The rate is limited: see probed.", Schema.Flag),
            ],
            Found("One entry for each blob, in order.", Content.Json("Holdings"))),
    ];

    public static ImmutableArray<Operation> All { get; } =
    [
        .. Read(
            "/v1/ledger/info", "getLedgerInfo", "The network's state", [],
            Found("Epoch, prices, capacity, committees, head.", Content.Json("LedgerInfo"))),
        .. Read("/v1/ledger/nodes", "getNodes", "All registered storage nodes",
            [], Found("The nodes with their stakes, and when a change of stake takes effect.", Content.Json("Staking"))),
        .. Read("/v1/ledger/consensus", "getConsensus", "The state of consensus",
            [], Found("Proposers, votes, failed rounds and evidence.", Content.Json("Consensus")), Missing("One operator orders.")),
        .. Read("/v1/network/status", "getNetworkStatus", "The status of nodes, processes and ledger",
            [], Found("What `walrus status` shows. It takes up to 5 seconds if nodes are down.", Content.Json("NetworkStatus"))),
        .. Read("/v1/network/history", "getNetworkHistory", "What happened in an epoch, and the recent incidents",
            [Parameter.Query("epoch", "The epoch; by default, the last that has ended.", Schema.Number)],
            Found("What `walrus history` shows.", Content.Json("History"))),
        .. Read("/v1/ledger/accounts/{address}", "getAccount", "An account and a page of what it owns",
            [
                Parameter.InPath("address", "The account.", Values.Address),
                Parameter.Query("after", "Start the page after this object id."),
                Parameter.Query("limit", "Objects per page.", PageSize),
            ],
            Found("The account.", Content.Json("Account")), Missing("Nothing was ever sent to it.")),
        .. Read("/v1/ledger/accounts/{address}/stakes", "getStakes", "An account's stakes, with their worth, earnings and warnings",
            [
                Parameter.InPath("address", "The account.", Values.Address),
                Parameter.Query("after", "Start the page after this object id."),
                Parameter.Query("limit", "Objects of any kind to examine. A page also ends after 50 stakes.", PageSize),
                Parameter.Query("before", "List the earnings of the epochs before this one.", Schema.Number),
            ],
            Found("A page of stakes.", Content.Json("StakePage"))),
        .. Read("/v1/ledger/yields", "getYields", "The nodes' recent yields, proofs and commissions",
            [], Found("What `walrus list-nodes` shows.", Content.Json("Yields"))),
        .. Read("/v1/ledger/proposals", "getProposals", "The open proposals, and the last that were decided",
            [Parameter.Query("voter", "The account whose own votes on decided proposals are wanted.", example: Values.Address)],
            Found("The proposals in words, with their votes.", Content.Json("Proposals"))),
        .. Read("/v1/ledger/transactions/{digest}", "findTransaction", "Search for the outcome of a transaction, newest blocks first",
            [
                Parameter.InPath("digest", "The transaction's digest, in base58.", "11111111111111111111111111111111"),
                Parameter.Query("from", "The lowest height to search.", Schema.Number),
                Parameter.Query("before", "Search only below this height.", Schema.Number),
            ],
            Found("The outcome, or how far the search got.", Content.Json("ReceiptSearch")),
            new(429, "Too many searches are running.", Content.Error)),
        .. Read("/v1/ledger/objects/{id}", "getObject", "An object",
            [Parameter.InPath("id", "The object.", Values.ObjectId)],
            Found("The object with the fields of its type.", Content.Json("LedgerObject")), Missing("There is no such object.")),
        .. Read("/v1/ledger/checkpoint", "getCheckpoint", "The latest signed block: the head, if the committee signs it in time",
            [], FoundOrBcs("The checkpoint: header and certificate; BCS on request.", "Checkpoint"),
            Missing("No block has been signed yet.")),
        .. Read("/v1/ledger/events", "getEvents", "List events, or stream them with Accept: text/event-stream",
            [
                Parameter.Query("from", "Start position.", Schema.Number),
                Parameter.Query("kind", "Event kinds, comma-separated.", example: "BlobCertified"),
                Parameter.Query("limit", "Events per page.", PageSize),
            ],
            Found("A page of events, or a stream of them.", Content.Json("EventPage"), new("text/event-stream", Schema.Text)),
            Missing("The position is too old: its events are gone."),
            new(429, "Too many event streams are open.", Content.Error)),
        .. Read("/v1/ledger/blocks/{height}", "getBlock", "A block",
            [Parameter.InPath("height", "Its height.", 1, Schema.Number)],
            FoundOrBcs("Header, transactions and events; BCS on request.", "Block"), Missing("There is no such block."),
            new(429, "Too many blocks are being read.", Content.Error)),
        .. Read("/v1/ledger/blocks", "getBlocks", "A range of blocks, for other operators",
            [
                Parameter.Query("from", "Height of the first block.", Schema.Number),
                Parameter.Query("limit", "Maximum number of blocks, up to 1,000.", Schema.Number),
                Parameter.Query("wait", "Seconds to wait for the first block, up to 15.", Schema.Number),
            ],
            Found("BCS: the header of the last block, and a vector of blocks.", Content.Bytes),
            Missing("The journal begins at a later snapshot."), new(429, "Too many blocks are being read.", Content.Error)),
        .. Read("/v1/ledger/members", "getMembers", "The same as /v1/ledger/info; storage nodes serve it too",
            [], Found("Epoch, prices, capacity, committees, head.", Content.Json("LedgerInfo"))),
        .. Read("/v1/ledger/snapshot", "getSnapshotCertificate", "The committee's certificate for the newest snapshot",
            [Parameter.Query("oldest", "Get that of the snapshot at which a pruned journal begins instead.", Schema.Flag)],
            Found("BCS: the certificate.", Content.Bytes), Missing("This process offers none.")),
        .. Read("/v1/ledger/snapshots/{height}", "getSnapshot", "A snapshot, for a new operator",
            [Parameter.InPath("height", "The height in its certificate.", 1, Schema.Number)],
            Found("Length-prefixed frames.", Content.Bytes),
            Missing("This process does not offer it."), new(429, "Too many snapshots are being read.", Content.Error)),
        .. Read("/v1/ledger/locks", "getLockEvidence", "The evidence of locks in the blocks that were dropped",
            [], Found("Length-prefixed frames, or nothing if no block was dropped.", Content.Bytes),
            new Answer(429, "Too many snapshots are being read.", Content.Error)),
        .. Read(
            "/v1/ledger/genesis", "getGenesis", "The network's genesis", [],
            FoundOrBcs("The genesis; BCS on request.", "Genesis")),
        .. Read(
            "/v1/ledger/handovers/{epoch}", "getHandover", "The hand-over of an epoch's committee", [Epoch],
            FoundOrBcs("The hand-over; BCS on request.", "Handover"), Missing("This process does not have it.")),
        .. Read("/v1/ledger/proofs/blobs/{blobId}", "proveBlob", "Proof that a blob is available",
            [
                Parameter.InPath("blobId", "Blob id.", Values.BlobId),
                Parameter.Query("fromEpoch", "Epoch whose committee the verifier knows.", Schema.Number),
            ],
            FoundOrBcs("The proof; BCS on request.", "Proof"),
            new(503, "The height was not reached in time, the replica lags, or the committee has not signed yet.", Content.Error)),
        .. Read("/v1/challenges/{epoch}", "getChallenge", "Transcript of an epoch's storage challenge",
            [Epoch], Found("The transcript, which `walrus verify challenge` checks.", Content.Json("ChallengeTranscript")),
            Missing("The epoch's challenge has not ended, was not held, or is too old.")),
        Send("/v1/ledger/transactions", "submitTransaction", "Submit a signed transaction; duplicates are applied once"),
        Send("/v1/ledger/simulate", "simulateTransaction", "Simulate a transaction"),
    ];

    private static Operation[] Read(string path, string id, string summary, Parameter[] parameters, params Answer[] own)
    {
        Operation read = new("GET", path, id, summary)
        {
            Parameters = [.. parameters, MinHeight],
            Answers = Answer.Join(
                [
                    new(400, "The path or query is malformed.", Content.Error),
                    new(503, "The height was not reached in time, or the replica lags.", Content.Error),
                ],
                own),
        };
        return [read, read.AsHead("Get only the headers")];
    }

    private static Operation Send(string path, string id, string summary) => new("POST", path, id, summary)
    {
        Body = [.. Transaction],
        Answers =
        [
            FoundOrBcs("The effects; BCS on request.", "Effects"),
            new(400, "The transaction is malformed, or the ledger refuses it.", Content.Error),
            new(403, "The transaction is too large.", Content.Error),
            new(429, "Too many pending transactions.", Content.Error),
            new(503, "The ledger cannot be reached.", Content.Error),
        ],
    };

    private static Answer Found(string description, params ImmutableArray<Content> contents) =>
        new(200, description, contents) { Headers = [Height] };

    private static Answer FoundOrBcs(string description, string schema) => Found(description, Content.Json(schema), Content.Bytes);

    private static Answer Missing(string description) => new(404, description, Content.Error);
}
