using System.Runtime.CompilerServices;
using static Walrus.Core.Hashing.Blake2bConstants;

namespace Walrus.Core.Hashing;

/// <summary>
/// Implements the BLAKE2b mixing function G for processors that have too few registers for the working state. The words a, c and d stay in
/// memory, and each is read once and written once per step. The state must be aligned, because vectors that straddle cache lines would
/// reduce the speed by a quarter.
/// </summary>
internal static unsafe class MixingInMemory<TWord, TLanes>
    where TWord : unmanaged
    where TLanes : struct, ILanes<TWord>
{
    /// <summary>The number of words in one group's working state. The slots for the b words are reserved but unused.</summary>
    public const int Words = 16;

    private const int CacheLine = 64;

    /// <summary>The number of bytes to allocate on the stack for two groups, including padding for alignment.</summary>
    public static int Size => 2 * Words * sizeof(TWord) + CacheLine - 1;

    /// <summary>Rounds <paramref name="memory"/> up to a cache line boundary.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static TWord* Align(byte* memory) => (TWord*)(((nuint)memory + CacheLine - 1) & ~(nuint)(CacheLine - 1));

    /// <summary>Initializes the working state, except for the b words, which the caller loads from the chaining value.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Begin(TWord* v, TWord* state, ulong counter, bool isLast)
    {
        v[0] = state[0];
        v[1] = state[1];
        v[2] = state[2];
        v[3] = state[3];
        v[8] = TLanes.Broadcast(Iv0);
        v[9] = TLanes.Broadcast(Iv1);
        v[10] = TLanes.Broadcast(Iv2);
        v[11] = TLanes.Broadcast(Iv3);
        v[12] = TLanes.Broadcast(Iv4 ^ counter);
        v[13] = TLanes.Broadcast(Iv5);
        v[14] = TLanes.Broadcast(isLast ? ~Iv6 : Iv6);
        v[15] = TLanes.Broadcast(Iv7);
    }

    /// <summary>
    /// Interleaves mixing function number <paramref name="first"/> with the next one (modulo 4). A <paramref name="shift"/> of 0 mixes
    /// columns. A shift of 1 mixes diagonals, where each word comes from one column further than the previous word.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Mix(
        TWord* v, int first, ref TWord b1, ref TWord b2, int shift, TWord* message, in MixedWords words, bool areZero = false)
    {
        // The indices are repeated instead of using ref locals, because the JIT would emit an extra instruction for each reference.
        int second = (first + 1) % 4;
        TWord x1 = Sum(v[first], message, words.X1, b1, areZero), x2 = Sum(v[second], message, words.X2, b2, areZero);
        TWord y1 = TLanes.Rotate32(TLanes.Xor(x1, v[12 + (first + 3 * shift) % 4])),
            y2 = TLanes.Rotate32(TLanes.Xor(x2, v[12 + (second + 3 * shift) % 4]));
        TWord z1 = TLanes.Add(y1, v[8 + (first + 2 * shift) % 4]), z2 = TLanes.Add(y2, v[8 + (second + 2 * shift) % 4]);
        b1 = TLanes.Rotate24(TLanes.Xor(b1, z1));
        b2 = TLanes.Rotate24(TLanes.Xor(b2, z2));
        x1 = Sum(x1, message, words.Y1, b1, areZero);
        x2 = Sum(x2, message, words.Y2, b2, areZero);
        v[first] = x1;
        v[second] = x2;
        y1 = TLanes.Rotate16(TLanes.Xor(y1, x1));
        y2 = TLanes.Rotate16(TLanes.Xor(y2, x2));
        v[12 + (first + 3 * shift) % 4] = y1;
        v[12 + (second + 3 * shift) % 4] = y2;
        z1 = TLanes.Add(z1, y1);
        z2 = TLanes.Add(z2, y2);
        v[8 + (first + 2 * shift) % 4] = z1;
        v[8 + (second + 2 * shift) % 4] = z2;
        b1 = TLanes.Rotate63(TLanes.Xor(b1, z1));
        b2 = TLanes.Rotate63(TLanes.Xor(b2, z2));
    }

    /// <summary>
    /// Applies <see cref="Mix"/> to a message that has only one word. The message is read only by the mixing functions that use that word.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void MixShort(TWord* v, int first, ref TWord b1, ref TWord b2, int shift, TWord* message, byte* schedule, int taker)
    {
        if (taker == first)
            Mix(v, first, ref b1, ref b2, shift, message, new MixedWords(schedule, 4 * shift + first, 4 * shift + (first + 1) % 4));
        else
            Mix(v, first, ref b1, ref b2, shift, message, default, areZero: true);
    }

    /// <summary>Folds the working state into the chaining value. The b words are passed as arguments.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void End(TWord* v, TWord* state, TWord b0, TWord b1, TWord b2, TWord b3)
    {
        state[0] = Mixing<TWord, TLanes>.Fold(state[0], v[0], v[8]);
        state[1] = Mixing<TWord, TLanes>.Fold(state[1], v[1], v[9]);
        state[2] = Mixing<TWord, TLanes>.Fold(state[2], v[2], v[10]);
        state[3] = Mixing<TWord, TLanes>.Fold(state[3], v[3], v[11]);
        state[4] = Mixing<TWord, TLanes>.Fold(state[4], b0, v[12]);
        state[5] = Mixing<TWord, TLanes>.Fold(state[5], b1, v[13]);
        state[6] = Mixing<TWord, TLanes>.Fold(state[6], b2, v[14]);
        state[7] = Mixing<TWord, TLanes>.Fold(state[7], b3, v[15]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static TWord Sum(TWord a, TWord* message, nint word, TWord b, bool isZero) =>
        TLanes.Add(isZero ? a : TLanes.Add(a, *(TWord*)((byte*)message + word * TLanes.Count)), b);
}

/// <summary>The entries of a round's schedule for two of its eight mixing functions, read once for both groups.</summary>
[method: MethodImpl(MethodImplOptions.AggressiveInlining)]
internal readonly unsafe struct MixedWords(byte* schedule, int first, int second)
{
    public readonly nint X1 = schedule[2 * first], Y1 = schedule[2 * first + 1], X2 = schedule[2 * second], Y2 = schedule[2 * second + 1];
}
