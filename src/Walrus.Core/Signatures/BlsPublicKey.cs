using System.Diagnostics.CodeAnalysis;
using Walrus.Core.Bcs;
using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Signatures;

/// <summary>
/// A BLS public key, which is a point of G1 other than infinity. Every instance is known to be on the curve and in the subgroup. The BCS
/// encoding is 48 bytes without a length prefix.
/// </summary>
public sealed class BlsPublicKey : IEquatable<BlsPublicKey>, IBcs<BlsPublicKey>
{
    /// <summary>Length in bytes.</summary>
    public const int Length = PointEncoding.G1Length;

    private readonly byte[] _bytes;

    internal BlsPublicKey(in AffinePoint<Fp> point)
    {
        Point = point;
        _bytes = PointEncoding.Write(point);
    }

    internal AffinePoint<Fp> Point { get; }

    /// <summary>The 48-byte compressed encoding.</summary>
    public ReadOnlyMemory<byte> Bytes => _bytes;

    /// <summary>Parses a key from its compressed encoding.</summary>
    /// <exception cref="InvalidKeyException">
    /// The input is not 48 bytes long, or the point is not on the curve, is outside the subgroup, or is infinity.
    /// </exception>
    public static BlsPublicKey Parse(ReadOnlySpan<byte> bytes) =>
        PointEncoding.ReadG1(bytes, out AffinePoint<Fp> point) is { } error
            ? throw new InvalidKeyException($"This is not a public key: {error}.")
            : new BlsPublicKey(point);

    /// <summary>Tries to parse a key from its compressed encoding.</summary>
    public static bool TryParse(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out BlsPublicKey? key)
    {
        key = PointEncoding.ReadG1(bytes, out AffinePoint<Fp> point) is null ? new BlsPublicKey(point) : null;
        return key is not null;
    }

    /// <summary>
    /// Returns the key that verifies the aggregate of these keys' signatures over the same message. Use it only with keys whose owners have
    /// provided a proof of possession.
    /// </summary>
    /// <exception cref="InvalidKeyException">There are no keys, or they sum to infinity.</exception>
    public static BlsPublicKey Aggregate(IEnumerable<BlsPublicKey> keys)
    {
        ArgumentNullException.ThrowIfNull(keys);
        Point<Fp, G1> sum = Sum(keys);
        return sum.IsInfinity ? throw new InvalidKeyException("The keys add up to infinity.") : new BlsPublicKey(sum.ToAffine());
    }

    internal static Point<Fp, G1> Sum(IEnumerable<BlsPublicKey> keys)
    {
        Point<Fp, G1> sum = Point<Fp, G1>.Infinity;
        foreach (BlsPublicKey key in keys)
            sum += new Point<Fp, G1>(key.Point);
        return sum;
    }

    /// <inheritdoc/>
    public bool Equals(BlsPublicKey? other) => other is not null && _bytes.AsSpan().SequenceEqual(other._bytes);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as BlsPublicKey);

    /// <inheritdoc/>
    public override int GetHashCode() => BitConverter.ToInt32(_bytes, Length - sizeof(int));

    /// <summary>Returns whether the keys are equal.</summary>
    public static bool operator ==(BlsPublicKey? left, BlsPublicKey? right) => left is null ? right is null : left.Equals(right);

    /// <summary>Returns whether the keys differ.</summary>
    public static bool operator !=(BlsPublicKey? left, BlsPublicKey? right) => !(left == right);

    /// <summary>Formats the key as lowercase hexadecimal digits, without a prefix.</summary>
    public override string ToString() => Convert.ToHexStringLower(_bytes);

    /// <inheritdoc/>
    public void Write(BcsWriter writer) => writer.Fixed(_bytes);

    /// <inheritdoc/>
    /// <exception cref="InvalidKeyException">The bytes are not a key.</exception>
    public static BlsPublicKey Read(ref BcsReader reader) => Parse(reader.Fixed(Length));
}
