using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.Committees;

namespace Walrus.Ledger.Networks;

/// <summary>A node that a network starts with.</summary>
/// <param name="Name">Its operator's name for it, unique; at most 100 bytes.</param>
/// <param name="Account">The account that acts for it, and owns its first stake unless the genesis marks another owner.</param>
/// <param name="BlsKey">The key it signs with.</param>
/// <param name="ProofOfPossession">96-byte signature by the key over <see cref="Core.Messages.ProofOfPossession"/> of epoch 0.</param>
/// <param name="NetworkKey">The public key of its transport; at most 128 bytes.</param>
/// <param name="Url">Where it is reached; at most 259 bytes.</param>
/// <param name="Stake">FROST staked with it from epoch 1.</param>
/// <param name="CommissionBp">Its share of rewards, in basis points.</param>
/// <param name="Votes">Its standing votes.</param>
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
