using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Hosting.Options;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;

namespace Walrus.Hosting.Parts;

/// <summary>
/// Provides the keys of a network's members. Keys that the network already knows must exist, because with a new key a node could not sign
/// and a gateway could not pay. Only a joining member gets a new key.
/// </summary>
internal sealed class MemberKeys(KeyRing keys, Genesis genesis)
{
    /// <summary>Whether another operator founded the network.</summary>
    public bool IsFollower { get; init; }

    /// <summary>Opens the account of a node or gateway.</summary>
    public Ed25519Account Account(string name, bool joins) => joins ? keys.Account(name) : keys.ExistingAccount(name, IsFounder);

    /// <summary>Opens the key with which a node signs.</summary>
    public BlsSecretKey Protocol(string node, bool joins) =>
        joins ? keys.Protocol(node) : keys.ExistingProtocol(node, key => genesis.Nodes.Any(founder => founder.BlsKey == key));

    /// <inheritdoc cref="KeyRing.FindRotated"/>
    public BlsSecretKey? FindRotated(string node, int number) => keys.FindRotated(node, number);

    /// <summary>Opens the key of a node's TLS certificate. Any node may get a new key, which it then registers on the ledger.</summary>
    /// <exception cref="OptionException">The key folder cannot be used.</exception>
    public NetworkKey Network(string node)
    {
        try
        {
            return keys.Network(node);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw new OptionException($"--node-tls: cannot read or create {node}.network.key in the key folder. {ex.Message}");
        }
    }

    /// <summary>
    /// Opens the development account. A follower, or a network that was founded without this account, gets a new account without funds.
    /// </summary>
    public Ed25519Account Development() => Account(
        NetworkFounder.DevelopmentAccount,
        joins: IsFollower || genesis.Accounts.All(static account => account.Balance != GenesisDefaults.DevelopmentBalance));

    private bool IsFounder(Address address) => genesis.Accounts.Any(account => account.Address == address);
}
