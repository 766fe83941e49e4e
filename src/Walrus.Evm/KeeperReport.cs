using System.Numerics;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Contracts;

namespace Walrus.Evm;

/// <summary>The state that a keeper observed in its last round, for use by the dashboard and the metrics.</summary>
/// <param name="ChainName">The host of the chain's RPC server.</param>
/// <param name="Account">The keeper's account on the chain.</param>
/// <param name="Escrow">The escrow that the keeper serves.</param>
internal sealed record KeeperReport(string ChainName, EvmAddress Account, EvmAddress Escrow)
{
    /// <summary>The state of the chain, or null until the chain has been read.</summary>
    public ChainView? View { get; init; }

    public OrderReport[] Orders { get; init; } = [];

    public EndowmentReport[] Endowments { get; init; } = [];

    /// <summary>Whether the last round could not read the chain.</summary>
    public bool IsStale { get; init; }
}

/// <summary>A snapshot of the chain's state.</summary>
/// <param name="Deployment">The contracts.</param>
/// <param name="Time">The time of the next block.</param>
/// <param name="GasPrice">The price of a unit of gas, in wei.</param>
/// <param name="Balance">The balance of the keeper's account, in wei.</param>
/// <param name="Client">The state of the light client.</param>
/// <param name="Committees">The committees that the light client trusts.</param>
internal sealed record ChainView(
    Deployment Deployment, ulong Time, BigInteger GasPrice, BigInteger Balance, LightClientStatus Client, TrustedCommittees Committees)
{
    /// <summary>The newest final block whose events have been read. This is set only in a report.</summary>
    public ulong FinalBlock { get; init; }

    /// <summary>The number of seconds until the light client freezes unless it is refreshed.</summary>
    public ulong TrustLeft => Client.IsFrozen ? 0 : Client.TrustedUntil - Math.Min(Time, Client.TrustedUntil);
}

/// <summary>A keeper's progress on an order (contracts 6).</summary>
internal enum OrderProgress
{
    AwaitingUpload,
    Storing,
    Settled,
    Declined,
    Expired,
}

/// <summary>An order that is addressed to the keeper. If the order is declined, <c>Reason</c> says why.</summary>
internal sealed record OrderReport(Bytes32 Id, Order Terms, OrderProgress Progress, BlobId[] Missing, string? Reason = null);

/// <summary>An endowment that is assigned to the keeper.</summary>
/// <param name="Id">The endowment's number in the escrow.</param>
/// <param name="Terms">The endowment's state in the newest final block.</param>
/// <param name="StoredUntil">The earliest end epoch of the endowment's blobs, or null if a blob is not stored.</param>
/// <param name="Obstacle">The reason why the keeper does not renew the endowment, or null if it does.</param>
internal sealed record EndowmentReport(BigInteger Id, Endowment Terms, Epoch? StoredUntil, string? Obstacle)
{
    /// <summary>The date until which the keeper will renew the blobs at current prices, in Unix seconds.</summary>
    public ulong LastsUntil { get; init; }

    /// <summary>The date until which storage has already been bought, or null if a blob is not stored.</summary>
    public ulong? GuaranteedUntil { get; init; }

    /// <summary>Whether the keeper continues to claim although storage and gas cost more than a regular claim pays.</summary>
    public bool IsAtLoss { get; init; }

    /// <summary>
    /// Whether gas costs will end the endowment early: no claim would cover its gas cost, and the keeper's credit runs out while the
    /// balance still exceeds that cost.
    /// </summary>
    public bool IsStrandedByGas { get; init; }

    /// <summary>
    /// Whether the endowment will end early because the keeper cannot send a claim at any rate, even if no claim is due yet.
    /// </summary>
    public bool AwaitsOperator { get; init; }

    /// <summary>
    /// The reason why the keeper cannot claim, if that ends the endowment before its balance runs out. Only the operator can fix this.
    /// </summary>
    public string? ClaimObstacle { get; init; }

    /// <summary>
    /// The reason why the endowment will end before its balance runs out at current prices, or null if it will not. The keeper may still be
    /// renewing it.
    /// </summary>
    public string? Shortfall { get; init; }

    /// <summary>The number and the total encoded size of the blobs that are stored.</summary>
    public (int Blobs, ulong Size) Stored { get; init; }

    /// <summary>Whether any of the endowment's blobs is known to have no shared copy.</summary>
    public bool LacksBlobs { get; init; }

    /// <summary>The cost of storing the blobs for one epoch, in FROST.</summary>
    public BigInteger CostPerEpoch { get; init; }

    /// <summary>
    /// The payment that the keeper has lost for the days it stored on credit since the last claim, in the endowment's token.
    /// </summary>
    public BigInteger Forfeited { get; init; }
}
