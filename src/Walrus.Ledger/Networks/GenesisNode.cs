using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.Committees;

namespace Walrus.Ledger.Networks;

/// <summary>A node that a network starts with.</summary>
/// <param name="Name">The node's unique name, at most 100 bytes long.</param>
/// <param name="Account">The account that acts for the node. It owns the initial stake unless the genesis marks another owner.</param>
/// <param name="BlsKey">The node's signing key.</param>
/// <param name="ProofOfPossession">The key's 96-byte signature over <see cref="Core.Messages.ProofOfPossession"/> for epoch 0.</param>
/// <param name="NetworkKey">The public key that secures the node's connections, at most 128 bytes long.</param>
/// <param name="Url">The node's address, at most 259 bytes long.</param>
/// <param name="Stake">The initial stake in FROST, which is active from epoch 1.</param>
/// <param name="CommissionBp">The node's share of rewards, in basis points.</param>
/// <param name="Votes">The node's initial votes.</param>
[BcsRecord]
public sealed partial record GenesisNode(
    string Name,
    Address Account,
    BlsPublicKey BlsKey,
    [FixedLength(BlsSignature.Length)] ReadOnlyMemory<byte> ProofOfPossession,
    ReadOnlyMemory<byte> NetworkKey,
    string Url,
    ulong Stake,
    ushort CommissionBp,
    NodeVotes Votes) : IBcs<GenesisNode>;
