using Walrus.Core.Signatures;

namespace Walrus.Core.Messages;

/// <summary>The part of a committee member that certificates depend on.</summary>
/// <param name="Key">Its public key, of which it proved possession.</param>
/// <param name="Weight">How many shards it has.</param>
public readonly record struct CertifyingMember(BlsPublicKey Key, ushort Weight);
