using System.ComponentModel;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Json;

/// <summary>A gateway's keeper (contracts 6).</summary>
internal sealed record KeeperBody(
    ulong ChainId, string Address, string LightClient, string Escrow,
    [Description("No event of the escrow is older than this block.")] ulong FirstBlock, KeeperTokenBody[] Tokens,
    [Description("A block is final when this many follow it; null if it must be finalized.")] ulong? Confirmations = null);

/// <summary>A token that a keeper accepts.</summary>
internal sealed record KeeperTokenBody(
    [Description("An ERC-20, or the zero address for the chain's own currency.")] string Token,
    [Description("Its smallest units for one WAL.")] string Price,
    [Description("Its smallest units for 10^18 wei of gas.")] string GasPrice);

/// <summary>The terms that a keeper currently accepts. Times are Unix seconds, and amounts are decimal strings.</summary>
internal sealed record KeeperQuoteBody(
    string Keeper, string Token, ulong Size, ulong Until, ulong Deadline, string Amount, string RatePerDay, ulong Notice);

/// <summary>A keeper's plan for an endowment at current prices.</summary>
internal sealed record KeeperEndowmentBody(
    [Description("The date up to which it keeps the blobs, in Unix seconds.")] ulong LastsUntil,
    [Description("Why it stops renewing before the balance is used up.")] string? Obstacle,
    [Description("The rate that it would quote today; null if it does not accept the token.")] string? RatePerDay,
    [Description("False if one of its blobs is known to have no shared copy.")] bool IsStored,
    [Description("The date up to which storage is already bought; null if a blob is not stored.")] ulong? GuaranteedUntil,
    [Description("True if the keeper can send no claim, so a higher rate would not help.")] bool AwaitsOperator,
    [Description("The balance that this plan assumes, from a final block.")] string PlannedBalance,
    [Description("The rate that this plan assumes, from a final block.")] string PlannedRatePerDay);

/// <summary>The status of a keeper's order.</summary>
internal sealed record KeeperOrderBody(
    [Keywords("""{"enum":["awaitingUpload","storing","settled","declined","expired"]}""")] string State, BlobId[] Missing, string? Reason);
