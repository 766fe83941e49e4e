using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;

namespace Walrus.Storage;

/// <summary>Computes CRC-32C (Castagnoli), using the hardware instruction where available.</summary>
internal static class Checksum
{
    // The instruction has a latency of three cycles but can start every cycle, so three lanes are processed in parallel.
    private const int LaneWords = 128;
    private const int Lanes = 3;

    private static readonly uint[] LaneShift = CreateLaneShift();

    /// <summary>Computes the checksum of the bytes, starting from <paramref name="seed"/>, which may be a previous checksum.</summary>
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
                // Prefetch the next three lanes in order, since they are too short for the hardware prefetcher. A prefetch never faults.
                if (Sse.IsSupported)
                    Sse.Prefetch0(ahead);
                a = BitOperations.Crc32C(BitOperations.Crc32C(a, word[0]), word[1]);
                b = BitOperations.Crc32C(BitOperations.Crc32C(b, word[LaneWords]), word[LaneWords + 1]);
                c = BitOperations.Crc32C(BitOperations.Crc32C(c, word[2 * LaneWords]), word[2 * LaneWords + 1]);
            }
        }

        return ShiftByLane(ShiftByLane(a) ^ b) ^ c;
    }

    /// <summary>Advances the CRC as if one lane of zeros had been appended.</summary>
    private static uint ShiftByLane(uint crc) =>
        LaneShift[(byte)crc] ^ LaneShift[256 + (byte)(crc >> 8)] ^ LaneShift[512 + (byte)(crc >> 16)] ^ LaneShift[768 + (crc >> 24)];

    /// <summary>
    /// Tabulates the shift for every value of each of the four CRC bytes. The shift is linear, so the results can be XORed.
    /// </summary>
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
