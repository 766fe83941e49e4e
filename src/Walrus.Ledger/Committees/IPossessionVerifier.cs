using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;

namespace Walrus.Ledger.Committees;

/// <summary>Verifies that nodes possess the keys that they register. It must be deterministic, so that all replicas agree.</summary>
internal interface IPossessionVerifier
{
    /// <summary>
    /// Whether <paramref name="proof"/> (96 bytes) proves the claim in <paramref name="epoch"/>. Never throws for malformed bytes.
    /// </summary>
    bool IsProven(ProofOfPossession claim, Epoch epoch, ReadOnlySpan<byte> proof);
}

/// <summary>Verifies BLS proofs of possession.</summary>
internal sealed class BlsPossessionVerifier : IPossessionVerifier
{
    // Caches verified proofs. Ledgers created from the same genesis would otherwise each repeat one pairing per node.
    private static readonly LruCache<(ProofOfPossession Claim, Epoch Epoch), byte[]> Proven = new(capacity: 1024);

    /// <inheritdoc/>
    public bool IsProven(ProofOfPossession claim, Epoch epoch, ReadOnlySpan<byte> proof)
    {
        ArgumentNullException.ThrowIfNull(claim);
        if (Proven.Find((claim, epoch)) is { } known && proof.SequenceEqual(known))
            return true;
        if (!BlsSignature.TryParse(proof, out BlsSignature? signature) || !claim.IsProvenBy(signature, epoch))
            return false;
        Proven.GetOrAdd((claim, epoch), proof.ToArray());
        return true;
    }
}
