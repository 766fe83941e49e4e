using System.Collections.Immutable;
using Walrus.Runtime.Http.OpenApi;

namespace Walrus.Gateway.Documents;

/// <summary>Describes the operations of the keeper, which stores blobs that are paid for on an Ethereum chain.</summary>
internal static class KeeperCalls
{
    private static readonly Parameter Id = Parameter.InPath("id", "The order's id in the escrow.", $"0x{new string('1', 64)}");
    private static readonly Answer Progress = new(200, "The order's status.", Content.Json("KeeperOrder"));

    private static readonly Answer[] Refusals =
    [
        new(400, "The request is invalid.", Content.Text, Content.Error),
        new(404, "The gateway runs no keeper (NO_KEEPER), or no final block has it (ORDER_NOT_FOUND, ENDOWMENT_NOT_FOUND).", Content.Error),
        new(503, "The keeper is temporarily unavailable.", Content.Error),
    ];

    private static readonly Operation[] Reads =
    [
        new("GET", "/v1/evm/keeper", "getKeeper", "Get the keeper's chain, contracts and prices")
        {
            Answers = [new(200, "The keeper.", Content.Json("Keeper")), .. Refusals[1..]],
        },
        new("GET", "/v1/evm/quote", "getKeeperQuote", "Get a quote from the keeper")
        {
            Parameters =
            [
                Parameter.Query("sizes", "The size of each blob in bytes, comma-separated.", example: "1000,2000").Required(),
                Parameter.Query("token", "An ERC-20; the native currency if not given."),
                Parameter.Query("seconds", "How long to store them; as long as can be proven if not given.", Schema.Number),
            ],
            Answers = [new(200, "The terms.", Content.Json("KeeperQuote")), .. Refusals],
        },
        new("GET", "/v1/evm/orders/{id}", "getKeeperOrder", "Get an order's status")
        {
            Parameters = [Id],
            Answers = [Progress, .. Refusals],
        },
        new("GET", "/v1/evm/endowments/{id}", "getKeeperEndowment", "Get the date up to which the keeper renews an endowment")
        {
            Parameters = [Parameter.InPath("id", "The endowment's number in the escrow.", "1")],
            Answers = [new(200, "Its outlook at today's prices.", Content.Json("KeeperEndowment")), .. Refusals],
        },
    ];

    public static ImmutableArray<Operation> All { get; } =
    [
        .. Reads.SelectMany(static read => (Operation[])[read, read.AsHead("Get only the headers")]),
        new("PUT", "/v1/evm/orders/{id}/blobs", "uploadToKeeper", "Upload one blob that an order covers")
        {
            Parameters = [Id],
            Body = [new("application/octet-stream", Schema.Bytes)],
            Answers =
            [
                Progress, .. Refusals,
                new(413, "The body is too long.", Content.Text),
                new(429, "There are too many uploads.", Content.Text, Content.Error),
            ],
        },
    ];
}
