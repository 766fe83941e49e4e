using System.Collections.Immutable;
using Walrus.Runtime.Http.OpenApi;

namespace Walrus.Gateway.Documents;

/// <summary>Describes the operations that produce proofs for smart contracts.</summary>
internal static class EvmProofCalls
{
    private const string Route = "/v1/evm/proofs";

    private static readonly Answer[] Answers =
    [
        new(200, "The proof, ready for a call.", Content.Json("EvmProof")),
        new(400, "An id is invalid, or there are too many.", Content.Error),
        new(404, "A blob has no certified permanent copy.", Content.Error),
        new(429, "Too many proof requests.", Content.Error, Content.Text),
        new(503, "The replica lags, or too few nodes signed.", Content.Error),
    ];

    private static readonly Operation Prove = new("GET", Route, "proveStored", "Prove to a contract that blobs are stored")
    {
        Parameters =
        [
            Parameter.Query("blobs", "Comma-separated blob ids.", example: Values.BlobId),
            Parameter.Query("collection", "A collection's id, instead of blobs."),
            Parameter.Query("for", "The one among those blobs that the contract asks about."),
        ],
        Answers = [.. Answers],
    };

    public static ImmutableArray<Operation> All { get; } =
    [
        Prove,
        Prove.AsHead("Get only the headers"),
        new("POST", Route, "proveListStored", "Prove a list of blobs too long for a URL")
        {
            Body = [Content.Json(new Schema("""
                {"type":"object","required":["blobs"],
                 "properties":{"blobs":{"type":"array","items":{"type":"string"}},"for":{"type":"string"}}}
                """))],
            Answers = [.. Answers],
        },
        new("GET", "/v1/evm/bytes/{blob_id}", "proveBytes", "Prove a blob's size or bytes to a contract")
        {
            Parameters =
            [
                Parameter.InPath("blob_id", "Blob id.", Values.BlobId),
                Parameter.Query("offset", "The first byte.", Schema.Number),
                Parameter.Query("length", "How many bytes; without it, only the size is proven.", Schema.Number),
            ],
            Answers =
            [
                new(200, "The proof, ready for a call.", Content.Json("EvmReadProof")),
                new(400, "The id or the range is invalid, or the range is too long.", Content.Text, Content.Error),
                new(404, "The blob is not certified.", Content.Error),
                new(503, "The blob cannot be read at the moment.", Content.Error),
            ],
        },
    ];
}
