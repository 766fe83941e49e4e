using System.Security.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Signatures.Hashing;

/// <summary>
/// Caches the curve points of recently hashed messages. The nodes in a process sign and then verify the same bytes, and hashing to the
/// curve is half of the cost of signing. The messages and points are public data.
/// </summary>
internal static class RecentHashes
{
    private const int Slots = 256;

    // Slots are replaced atomically, so a reader never sees a partial entry.
    private static readonly Entry?[] Entries = new Entry?[Slots];

    /// <summary>Hashes a protocol message to a point of G2.</summary>
    public static AffinePoint<Fp2> Of(ReadOnlySpan<byte> message)
    {
        Span<byte> bytes = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(message, bytes);
        Bytes32 digest = new(bytes);
        ref Entry? slot = ref Entries[bytes[0] % Slots];
        if (Volatile.Read(ref slot) is not { } entry || entry.Digest != digest)
            Volatile.Write(ref slot, entry = new Entry(digest));
        return entry.PointOf(message);
    }

    private sealed class Entry(Bytes32 digest)
    {
        private readonly Lock _gate = new();
        private AffinePoint<Fp2>? _point;

        public Bytes32 Digest => digest;

        // Returns the message's curve point, and computes it on the first call. Nodes often sign the same message concurrently, so later
        // callers wait for the result instead of repeating the work.
        public AffinePoint<Fp2> PointOf(ReadOnlySpan<byte> message)
        {
            lock (_gate)
                return _point ??= HashToG2.Hash(message, HashToG2.SignatureTag).ToAffine();
        }
    }
}
