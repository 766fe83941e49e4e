using System.Collections.Immutable;
using Walrus.Core.Signatures;

namespace Walrus.Core.Messages;

/// <summary>Verifies BLS12-381 aggregate signatures with a single pairing check, regardless of the number of signers.</summary>
internal sealed class BlsAggregateVerifier : IAggregateVerifier
{
    /// <inheritdoc/>
    public bool IsSignedBy(
        CertifyingCommittee committee, ImmutableArray<ushort> signers, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        ArgumentNullException.ThrowIfNull(committee);
        BlsSignature? aggregate = RecentSignatures.Find(signature);
        return (aggregate is not null || BlsSignature.TryParse(signature, out aggregate))
            && BlsVerifier.VerifySum(committee.SumOfKeys(signers), message, aggregate);
    }
}
