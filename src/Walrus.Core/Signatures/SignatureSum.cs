using System.Diagnostics.CodeAnalysis;
using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Signatures;

/// <summary>
/// Adds up signatures that are not known to be in the subgroup yet, which is then checked once, of the sum. Enough for who only
/// needs a valid aggregate: that is valid whatever it was added up from.
/// </summary>
internal sealed class SignatureSum
{
    private Point<Fp2, G2> _sum = Point<Fp2, G2>.Infinity;
    private bool _hasUnchecked;

    /// <summary>Adds 96 bytes; false, and nothing added, if they are no point of the curve.</summary>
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

    /// <summary>The aggregate, if it is a signature: in the subgroup and not infinity.</summary>
    public bool TryFinish([NotNullWhen(true)] out BlsSignature? aggregate)
    {
        bool isSignature = !_sum.IsInfinity && (!_hasUnchecked || G2.Contains(_sum));
        aggregate = isSignature ? RecentSignatures.Add(new BlsSignature(_sum.ToAffine())) : null;
        return aggregate is not null;
    }
}

/// <summary>
/// The last few signatures that this process has made or added up. Finding their points again from their bytes would take two square roots
/// each, which is a third of the work for a certificate. Knowing a point says nothing about who signed what: that is still verified.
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
