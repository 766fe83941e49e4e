using System.Text.Json.Nodes;
using Walrus.Client.Auditing;
using Walrus.Client.Json;
using Walrus.Runtime.Http.OpenApi;

namespace Walrus.Gateway.Documents;

/// <summary>The gateway's API document. Tests check it against the mapped routes, and validate all responses against it.</summary>
internal static class GatewayDocument
{
    private const string Description = "Publisher, aggregator, upload relay and ledger API of a gateway. "
        + "Errors carry one JSON envelope; those raised before a handler runs are plain text. "
        + "Blob ids depend on the network's number of shards (GET /v1/ledger/info); the public networks have 1000. "
        + "HEAD returns the headers of a read free of charge.";

    /// <summary>Creates the document.</summary>
    public static ApiDocument Create() => new(
        "Walrus.Cloud gateway",
        Description,
        [
            new ApiSection("aggregator", "Reading blobs.", ReadingCalls.All),
            new ApiSection("publisher", "Storing blobs.", [.. StoringCalls.All, .. ResumingCalls.All, .. RelayCalls.All]),
            new ApiSection(
                "collections", "Folders under one id, and sites.", [.. ReadingCalls.OfCollections, .. LedgerCalls.OfCollections]),
            new ApiSection("proofs", "Proofs for smart contracts.", EvmProofCalls.All),
            new ApiSection("keeper", "Storage that is paid for on an Ethereum chain.", KeeperCalls.All),
            new ApiSection("payments", "Paying for reads.", ReadPaymentCalls.All),
            new ApiSection("ledger", "The ledger, from this process's replica.", LedgerCalls.All),
            new ApiSection(
                "service", "The service itself.",
                [ApiPage.Operation, ApiPage.Operation.AsHead("Get only the headers"), Status, Status.AsHead("Get only the headers")]),
        ],
        Schemas());

    private static JsonObject Schemas()
    {
        Type[] bodies =
        [
            typeof(BlobStoreResultBody), typeof(BlobBody), typeof(StorageResourceBody),
            typeof(ResourceOperationBody), typeof(QuiltStoreResultBody),
            typeof(QuiltPatchBody), typeof(RelayedBlobBody), typeof(ProblemBody), typeof(ReadTermsBody), typeof(LedgerInfoBody),
            typeof(CommitteeBody), typeof(AccountBody), typeof(EventPageBody), typeof(EffectsBody), typeof(BlockBody),
            typeof(CheckpointBody), typeof(HandoverBody), typeof(GenesisBody), typeof(ProofBody), typeof(StorageReservationBody),
            typeof(BlobObjectBody), typeof(SharedBlobBody), typeof(StakingBody), typeof(NetworkStatusBody), typeof(ConsensusBody),
            typeof(HoldingsBody), typeof(ObjectPageBody), typeof(OriginBody), typeof(ListingBody), typeof(BlockedCollectionBody),
            typeof(EvmProofBody), typeof(EvmReadProofBody), typeof(KeeperBody), typeof(KeeperQuoteBody), typeof(KeeperOrderBody),
            typeof(KeeperEndowmentBody), typeof(HistoryBody), typeof(StakePageBody), typeof(YieldsBody), typeof(ProposalsBody),
            typeof(ReceiptSearchBody),
        ];
        JsonObject schemas = new BodySchemas(ApiJson.Writing, bodies).AddTo(ApiDocument.ReadSchemas(typeof(GatewayDocument).Assembly));
        new BodySchemas(TranscriptJson.Default.Options, typeof(ChallengeTranscript)).AddTo(schemas);
        foreach (KeyValuePair<string, JsonNode?> schema in LedgerSchemas.Create())
            schemas.Add(schema);
        return schemas;
    }

    private static Operation Status
    {
        get;
    } = new("GET", "/status", "getStatus", "Check that the process is up") { Answers = [new Answer(200, "OK", Content.Text)] };
}
