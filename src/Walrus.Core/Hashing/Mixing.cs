using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Walrus.Core.Hashing;

/// <summary>The BLAKE2b mixing function G (RFC 7693, 3.1), applied to one message per lane of <typeparamref name="TLanes"/>.</summary>
internal static unsafe class Mixing<TWord, TLanes>
    where TWord : unmanaged
    where TLanes : struct, ILanes<TWord>
{
    /// <summary>
    /// Applies G to four columns or four diagonals. The four applications are independent, so the processor can overlap them.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Mix(
        ref TWord a0, ref TWord a1, ref TWord a2, ref TWord a3, ref TWord b0, ref TWord b1, ref TWord b2, ref TWord b3,
        ref TWord c0, ref TWord c1, ref TWord c2, ref TWord c3, ref TWord d0, ref TWord d1, ref TWord d2, ref TWord d3,
        TWord* message, byte* schedule)
    {
        First(ref a0, ref b0, ref c0, ref d0, Word(message, schedule[0]));
        First(ref a1, ref b1, ref c1, ref d1, Word(message, schedule[2]));
        First(ref a2, ref b2, ref c2, ref d2, Word(message, schedule[4]));
        First(ref a3, ref b3, ref c3, ref d3, Word(message, schedule[6]));
        Second(ref a0, ref b0, ref c0, ref d0, Word(message, schedule[1]));
        Second(ref a1, ref b1, ref c1, ref d1, Word(message, schedule[3]));
        Second(ref a2, ref b2, ref c2, ref d2, Word(message, schedule[5]));
        Second(ref a3, ref b3, ref c3, ref d3, Word(message, schedule[7]));
    }

    /// <summary>
    /// Applies the first half of the mixing function G. Intermediate sums are kept in locals, whether the state words are in registers or
    /// in memory.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void First(ref TWord a, ref TWord b, ref TWord c, ref TWord d, TWord word)
    {
        TWord sum = TLanes.Add(TLanes.Add(a, word), b);
        a = sum;
        TWord turned = TLanes.Rotate32(TLanes.Xor(d, sum));
        d = turned;
        sum = TLanes.Add(c, turned);
        c = sum;
        b = TLanes.Rotate24(TLanes.Xor(b, sum));
    }

    /// <summary>Applies the second half of the mixing function G.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Second(ref TWord a, ref TWord b, ref TWord c, ref TWord d, TWord word)
    {
        TWord sum = TLanes.Add(TLanes.Add(a, word), b);
        a = sum;
        TWord turned = TLanes.Rotate16(TLanes.Xor(d, sum));
        d = turned;
        sum = TLanes.Add(c, turned);
        c = sum;
        b = TLanes.Rotate63(TLanes.Xor(b, sum));
    }

    /// <summary>Returns the message word that would be at <paramref name="byteOffset"/> in a single message.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static TWord Word(TWord* message, byte byteOffset) => *(TWord*)((byte*)message + (nint)byteOffset * TLanes.Count);

    /// <summary>Computes one word of the new chaining value after the rounds.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static TWord Fold(TWord chaining, TWord first, TWord second) => TLanes.Xor(TLanes.Xor(chaining, first), second);

    /// <summary>
    /// Returns a pointer to constant data. No pinning is needed, because the data is in the assembly image and never moves.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static byte* Pointer(ReadOnlySpan<byte> constants) => (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(constants));
}
