using Walrus.Core.Signatures;

namespace Walrus.Core.Messages;

/// <summary>A committee member's key and weight, which are needed to verify certificates.</summary>
/// <param name="Key">The member's public key, for which it has provided a proof of possession.</param>
/// <param name="Weight">The number of shards that the member holds.</param>
public readonly record struct CertifyingMember(BlsPublicKey Key, ushort Weight);
