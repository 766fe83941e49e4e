using System.ComponentModel;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Json;

/// <summary>A gateway's keeper (contracts 6).</summary>
internal sealed record KeeperBody(
    ulong ChainId, string Address, string LightClient, string Escrow,
    [Description("No event of the escrow is older than this block.")] ulong FirstBlock, KeeperTokenBody[] Tokens);

/// <summary>A token that a keeper accepts.</summary>
internal sealed record KeeperTokenBody(
    [Description("An ERC-20, or the zero address for the chain's own currency.")] string Token,
    [Description("Its smallest units for one WAL.")] string Price,
    [Description("Its smallest units for 10^18 wei of gas.")] string GasPrice);

/// <summary>Terms that a keeper takes now. Times are Unix seconds, and amounts are decimal strings.</summary>
internal sealed record KeeperQuoteBody(
    string Keeper, string Token, ulong Size, ulong Until, ulong Deadline, string Amount, string RatePerDay, ulong Notice);

/// <summary>How far a keeper is with an order.</summary>
internal sealed record KeeperOrderBody(
    [Keywords("""{"enum":["awaitingUpload","storing","settled","declined","expired"]}""")] string State, BlobId[] Missing, string? Reason);
