using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;

namespace Walrus.Storage;

/// <summary>CRC-32C (Castagnoli), by the processor's own instruction where it has one.</summary>
internal static class Checksum
{
    // The instruction can be started every cycle and takes three, so three stretches are read side by side.
    private const int LaneWords = 128;
    private const int Lanes = 3;

    private static readonly uint[] LaneShift = CreateLaneShift();

    /// <summary>The checksum of the bytes, going on from <paramref name="seed"/>, which may be another checksum.</summary>
    public static uint Of(ReadOnlySpan<byte> bytes, uint seed = 0)
    {
        uint crc = ~seed;
        ReadOnlySpan<ulong> words = MemoryMarshal.Cast<byte, ulong>(bytes);
        ReadOnlySpan<byte> rest = bytes[(words.Length * sizeof(ulong))..];
        for (; words.Length >= Lanes * LaneWords; words = words[(Lanes * LaneWords)..])
            crc = OfLanes(words, crc);
        foreach (ulong word in words)
            crc = BitOperations.Crc32C(crc, word);
        foreach (byte value in rest)
            crc = BitOperations.Crc32C(crc, value);
        return ~crc;
    }

    private static unsafe uint OfLanes(ReadOnlySpan<ulong> words, uint crc)
    {
        uint a = crc, b = 0, c = 0;
        fixed (ulong* first = words[..(Lanes * LaneWords)])
        {
            for (ulong* word = first, ahead = first + Lanes * LaneWords; word < first + LaneWords; word += 2, ahead += 2 * Lanes)
            {
                // The next three lanes, in order: they are too short for the processor to notice. No address can fault.
                if (Sse.IsSupported)
                    Sse.Prefetch0(ahead);
                a = BitOperations.Crc32C(BitOperations.Crc32C(a, word[0]), word[1]);
                b = BitOperations.Crc32C(BitOperations.Crc32C(b, word[LaneWords]), word[LaneWords + 1]);
                c = BitOperations.Crc32C(BitOperations.Crc32C(c, word[2 * LaneWords]), word[2 * LaneWords + 1]);
            }
        }

        return ShiftByLane(ShiftByLane(a) ^ b) ^ c;
    }

    /// <summary>The remainder after a lane of zeros has followed.</summary>
    private static uint ShiftByLane(uint crc) =>
        LaneShift[(byte)crc] ^ LaneShift[256 + (byte)(crc >> 8)] ^ LaneShift[512 + (byte)(crc >> 16)] ^ LaneShift[768 + (crc >> 24)];

    /// <summary>The shift of every value of each of the four bytes: the shift of a sum is the sum of the shifts.</summary>
    private static uint[] CreateLaneShift()
    {
        uint[] table = new uint[4 * 256];
        for (int i = 0; i < table.Length; i++)
        {
            uint crc = (uint)(i % 256) << (i / 256 * 8);
            for (int word = 0; word < LaneWords; word++)
                crc = BitOperations.Crc32C(crc, 0UL);
            table[i] = crc;
        }

        return table;
    }
}
