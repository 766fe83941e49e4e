using System.Runtime.Intrinsics;

namespace Walrus.Core.Encoding;

/// <summary>
/// Copies data that will not be read soon, using non-temporal stores that bypass the CPU caches. This avoids fetching the target's old
/// contents and evicting data that is in use.
/// </summary>
internal static unsafe class StreamingCopy
{
    private const int Line = 64;

    // Shorter data is copied normally. It consists mostly of the partial cache lines at both ends, which cannot use non-temporal stores.
    private const int MinLength = 4 * Line;

    /// <summary>Copies all bytes. They are guaranteed to be visible to other threads only after <see cref="Complete"/>.</summary>
    public static void Copy(ReadOnlySpan<byte> source, Span<byte> target)
    {
        target = target[..source.Length];
        if (source.Length < MinLength)
        {
            source.CopyTo(target);
            return;
        }

        int first, end;
        fixed (byte* from = source, to = target)
        {
            first = (int)(-(nint)to & (Line - 1));
            end = first + (source.Length - first) / Line * Line;
            CopyLines(from + first, to + first, end - first);
        }

        source[..first].CopyTo(target);
        source[end..].CopyTo(target[end..]);
    }

    /// <summary>
    /// Makes the copied bytes visible to other threads. Call this before signalling another thread, because non-temporal stores are not
    /// ordered with later writes.
    /// </summary>
    public static void Complete() => Interlocked.MemoryBarrier();

    private static void CopyLines(byte* source, byte* target, int length)
    {
        for (byte* end = target + length; target < end; source += Line, target += Line)
        {
            Vector256<byte> low = Vector256.Load(source), high = Vector256.Load(source + Line / 2);
            low.StoreAlignedNonTemporal(target);
            high.StoreAlignedNonTemporal(target + Line / 2);
        }
    }
}
