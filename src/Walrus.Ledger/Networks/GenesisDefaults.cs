using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Committees;

namespace Walrus.Ledger.Networks;

/// <summary>The details that an operator must provide for a node of a new network.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="Account">The account that acts for the node.</param>
/// <param name="BlsKey">The node's signing key.</param>
/// <param name="ProofOfPossession">The key's 96-byte signature over <see cref="Core.Messages.ProofOfPossession"/> for epoch 0.</param>
/// <param name="NetworkKey">The public key that secures the node's connections.</param>
/// <param name="Url">The node's address.</param>
/// <param name="CapacityBytes">The number of encoded bytes that the node is willing to store.</param>
internal sealed record NodeIdentity(
    string Name,
    Address Account,
    BlsPublicKey BlsKey,
    ReadOnlyMemory<byte> ProofOfPossession,
    ReadOnlyMemory<byte> NetworkKey,
    string Url,
    ulong CapacityBytes);

/// <summary>The default values of a genesis.</summary>
internal static class GenesisDefaults
{
    /// <summary>The storage price in FROST per unit and epoch.</summary>
    public const ulong StoragePrice = 100;

    /// <summary>The write price in FROST per unit.</summary>
    public const ulong WritePrice = 2000;

    /// <summary>The read price in FROST per unit.</summary>
    public const ulong ReadPrice = 0;

    /// <summary>The maximum number of epochs for which storage can be bought.</summary>
    public const uint MaxEpochsAhead = 53;

    /// <summary>The balance of the development account, in FROST.</summary>
    public const ulong DevelopmentBalance = 2_000_000_000_000_000_000;

    /// <summary>The balance of each node's account in FROST, which lets the node send transactions.</summary>
    public const ulong NodeBalance = 1_000_000_000_000_000;

    /// <summary>
    /// The number of rounds in a storage challenge. A network whose genesis lacks this parameter predates challenges and has none.
    /// </summary>
    public const ulong ChallengeRounds = 3;

    /// <summary>
    /// Creates a genesis with equal stakes. The <paramref name="funded"/> accounts get their given balances, and each node's account gets
    /// <see cref="NodeBalance"/>. The <paramref name="treasury"/> gets a quarter of the rest, and the remainder is staked. The treasury is
    /// also the foundation.
    /// </summary>
    public static Genesis Create(
        string name,
        ushort shards,
        ulong epochDurationMs,
        IReadOnlyList<NodeIdentity> nodes,
        Address treasury,
        params IReadOnlyList<GenesisAccount> funded)
    {
        ArgumentOutOfRangeException.ThrowIfZero(nodes.Count);
        SortedDictionary<Address, ulong> balances = [];
        foreach (GenesisAccount account in funded.Concat(nodes.Select(static node => new GenesisAccount(node.Account, NodeBalance))))
            balances[account.Address] = balances.GetValueOrDefault(account.Address) + account.Balance;
        ulong rest = balances.Values.Aggregate(Genesis.Supply, static (left, balance) => left - balance);
        ulong stake = (rest - rest / 4) / (ulong)nodes.Count;
        balances[treasury] = balances.GetValueOrDefault(treasury) + (rest - stake * (ulong)nodes.Count);
        return new Genesis
        {
            Name = name,
            Shards = shards,
            EpochDurationMs = epochDurationMs,
            MaxEpochsAhead = MaxEpochsAhead,
            Foundation = treasury,
            Prices = new LedgerPrices(StoragePrice, WritePrice, ReadPrice),
            Capacity = 0,
            Accounts = [.. balances.Select(static account => new GenesisAccount(account.Key, account.Value))],
            Nodes = [.. nodes.Select(node => new GenesisNode(
                node.Name, node.Account, node.BlsKey, node.ProofOfPossession, node.NetworkKey, node.Url, stake, CommissionBp: 0,
                new NodeVotes(StoragePrice, WritePrice, ReadPrice, node.CapacityBytes)))],
            Parameters = [new GenesisParameter(GovernedParameter.ChallengeRounds, ChallengeRounds)],
        };
    }
}
