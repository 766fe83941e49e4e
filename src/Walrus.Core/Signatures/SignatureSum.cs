using System.Diagnostics.CodeAnalysis;
using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Signatures;

/// <summary>
/// Sums signatures without checking that each is in the subgroup, and then checks only the sum. This is sufficient for callers that only
/// need a valid aggregate, because its validity does not depend on the individual terms.
/// </summary>
internal sealed class SignatureSum
{
    private Point<Fp2, G2> _sum = Point<Fp2, G2>.Infinity;
    private bool _hasUnchecked;

    /// <summary>Adds a 96-byte signature. Returns false, and adds nothing, if the bytes are not a point on the curve.</summary>
    public bool TryAdd(ReadOnlySpan<byte> signature)
    {
        if (RecentSignatures.Find(signature) is { } known)
        {
            _sum += new Point<Fp2, G2>(known.Point);
            return true;
        }

        if (PointEncoding.ReadTwist(signature, out AffinePoint<Fp2> point) is not null)
            return false;
        _sum += new Point<Fp2, G2>(point);
        _hasUnchecked = true;
        return true;
    }

    /// <summary>Gets the aggregate. Returns false if the sum is infinity or is outside the subgroup.</summary>
    public bool TryFinish([NotNullWhen(true)] out BlsSignature? aggregate)
    {
        bool isSignature = !_sum.IsInfinity && (!_hasUnchecked || G2.Contains(_sum));
        aggregate = isSignature ? RecentSignatures.Add(new BlsSignature(_sum.ToAffine())) : null;
        return aggregate is not null;
    }
}

/// <summary>
/// Caches the signatures that this process has recently created or aggregated. Decompressing a signature again would take two square roots,
/// which is a third of the work for a certificate. The cache only saves parsing: the signatures are still verified.
/// </summary>
internal static class RecentSignatures
{
    private static readonly BlsSignature?[] Slots = new BlsSignature?[1 << 8];

    public static BlsSignature Add(BlsSignature signature)
    {
        Volatile.Write(ref Slots[signature.Bytes.Span[^1]], signature);
        return signature;
    }

    public static BlsSignature? Find(ReadOnlySpan<byte> bytes) =>
        bytes is [.., byte slot] && Volatile.Read(ref Slots[slot]) is { } known && known.Bytes.Span.SequenceEqual(bytes) ? known : null;
}
