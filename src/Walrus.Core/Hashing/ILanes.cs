namespace Walrus.Core.Hashing;

/// <summary>
/// SIMD word operations on several independent messages. A <typeparamref name="TWord"/> holds the same 64-bit word of every message, with
/// one message per lane. This allows all vector widths to share one implementation of the compression function.
/// </summary>
internal unsafe interface ILanes<TWord> where TWord : unmanaged
{
    /// <summary>The number of lanes, and therefore of messages, in a word.</summary>
    static abstract int Count { get; }

    /// <summary>Whether interleaving two groups is faster than processing them one after the other.</summary>
    static abstract bool GainsFromPairs { get; }

    /// <summary>Whether there are enough registers for the 32 words of working state of two groups.</summary>
    static abstract bool HasRegistersForPairs { get; }

    /// <summary>Copies a value to every lane.</summary>
    static abstract TWord Broadcast(ulong value);

    /// <summary>Adds modulo 2^64.</summary>
    static abstract TWord Add(TWord x, TWord y);

    /// <summary>Computes the bitwise XOR.</summary>
    static abstract TWord Xor(TWord x, TWord y);

    /// <summary>Computes the bitwise AND.</summary>
    static abstract TWord And(TWord x, TWord y);

    /// <summary>Shifts each lane left.</summary>
    static abstract TWord ShiftLeft(TWord x, int bits);

    /// <summary>Shifts each lane right, filling with zeros.</summary>
    static abstract TWord ShiftRight(TWord x, int bits);

    /// <summary>Rotates each lane by 32 bits.</summary>
    static abstract TWord Rotate32(TWord x);

    /// <summary>Rotates each lane right by 24 bits.</summary>
    static abstract TWord Rotate24(TWord x);

    /// <summary>Rotates each lane right by 16 bits.</summary>
    static abstract TWord Rotate16(TWord x);

    /// <summary>Rotates each lane right by 63 bits.</summary>
    static abstract TWord Rotate63(TWord x);

    /// <summary>
    /// Reads one word per lane, from addresses that start at <paramref name="first"/> and are <paramref name="stride"/> bytes apart.
    /// </summary>
    static abstract TWord Gather(byte* first, nint stride);

    /// <summary>Reads 32 bytes at <paramref name="offset"/> of every lane as four words.</summary>
    static abstract void Load(byte** lanes, nint offset, TWord* words);

    /// <summary>Writes four words as 32 bytes to the address of each lane.</summary>
    static abstract void Store(TWord* words, byte** lanes);
}
