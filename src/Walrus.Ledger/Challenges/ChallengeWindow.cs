using System.Numerics;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Challenges;

/// <summary>
/// A range on the ring of all 2²⁵⁶ blob ids, from <paramref name="First"/> to <paramref name="Last"/> inclusive. The range may wrap around
/// the end of the ring.
/// </summary>
internal readonly record struct ChallengeWindow(Bytes32 First, Bytes32 Last)
{
    private static readonly BigInteger Ring = BigInteger.One << 256;

    /// <summary>Creates a window of the given length that begins at <paramref name="start"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The length is not between 1 and 2²⁵⁶.</exception>
    public static ChallengeWindow From(Bytes32 start, BigInteger length)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(length, Ring);
        return new ChallengeWindow(start, ToBytes((ToNumber(start) + length - 1) % Ring));
    }

    /// <summary>Returns the number of ids that each window spans (L): <c>⌊2²⁵⁶ / max(M, 1)⌋</c>.</summary>
    /// <param name="eligible">The number of blobs that may be challenged (M).</param>
    public static BigInteger LengthFor(ulong eligible) => Ring / Math.Max(eligible, 1);

    /// <summary>
    /// Returns the number of windows (K): <c>min(most, max(16, ⌈M / 100⌉))</c>. A network with few blobs gets fewer windows, so that a
    /// challenge does not pause reads of all its blobs.
    /// </summary>
    /// <param name="eligible">The number of blobs that may be challenged (M).</param>
    /// <param name="most">The governed number of windows.</param>
    public static int CountFor(ulong eligible, int most) =>
        (int)Math.Min((ulong)most, Math.Max(16, eligible / 100 + (eligible % 100 == 0 ? 0UL : 1)));

    /// <summary>Whether an id lies in the window.</summary>
    public bool Contains(Bytes32 id) => RunsOver ? id >= First || id <= Last : id >= First && id <= Last;

    /// <summary>Whether the window wraps around to zero after the largest id.</summary>
    public bool RunsOver => Last < First;

    private static BigInteger ToNumber(Bytes32 bytes) => new(bytes.ToArray(), isUnsigned: true, isBigEndian: true);

    private static Bytes32 ToBytes(BigInteger number)
    {
        Span<byte> bytes = stackalloc byte[Bytes32.Length];
        bytes.Clear();
        number.TryWriteBytes(bytes[(Bytes32.Length - number.GetByteCount(isUnsigned: true))..], out _, isUnsigned: true, isBigEndian: true);
        return new Bytes32(bytes);
    }
}
