using System.Buffers.Binary;
using System.Numerics;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Hashing;

/// <summary>The hash function of Ethereum. It is SHA3-256 with the original Keccak padding, which .NET does not provide.</summary>
internal static class Keccak256
{
    private const int Rate = 136, Lanes = 25, Side = 5;

    private static ReadOnlySpan<ulong> RoundConstants =>
    [
        0x0000000000000001, 0x0000000000008082, 0x800000000000808a, 0x8000000080008000, 0x000000000000808b, 0x0000000080000001,
        0x8000000080008081, 0x8000000000008009, 0x000000000000008a, 0x0000000000000088, 0x0000000080008009, 0x000000008000000a,
        0x000000008000808b, 0x800000000000008b, 0x8000000000008089, 0x8000000000008003, 0x8000000000008002, 0x8000000000000080,
        0x000000000000800a, 0x800000008000000a, 0x8000000080008081, 0x8000000000008080, 0x0000000080000001, 0x8000000080008008,
    ];

    // These tables give the ρ rotation and the π destination of lane x + 5y.
    private static ReadOnlySpan<byte> Rotations =>
        [0, 1, 62, 28, 27, 36, 44, 6, 55, 20, 3, 10, 43, 25, 39, 41, 45, 15, 21, 8, 18, 2, 61, 56, 14];

    private static ReadOnlySpan<byte> Places =>
        [0, 10, 20, 5, 15, 16, 1, 11, 21, 6, 7, 17, 2, 12, 22, 23, 8, 18, 3, 13, 14, 24, 9, 19, 4];

    public static Bytes32 Hash(ReadOnlySpan<byte> message)
    {
        Span<ulong> state = stackalloc ulong[Lanes];
        state.Clear();
        for (; message.Length >= Rate; message = message[Rate..])
            Absorb(state, message);

        Span<byte> last = stackalloc byte[Rate];
        last.Clear();
        message.CopyTo(last);
        last[message.Length] = 0x01;
        last[^1] |= 0x80;
        Absorb(state, last);

        for (int lane = 0; lane < Bytes32.Length / sizeof(ulong); lane++)
            BinaryPrimitives.WriteUInt64LittleEndian(last[(lane * sizeof(ulong))..], state[lane]);
        return new Bytes32(last[..Bytes32.Length]);
    }

    public static Bytes32 Hash(Bytes32 left, Bytes32 right)
    {
        Span<byte> both = stackalloc byte[2 * Bytes32.Length];
        left.CopyTo(both);
        right.CopyTo(both[Bytes32.Length..]);
        return Hash(both);
    }

    private static void Absorb(Span<ulong> state, ReadOnlySpan<byte> block)
    {
        for (int lane = 0; lane < Rate / sizeof(ulong); lane++)
            state[lane] ^= BinaryPrimitives.ReadUInt64LittleEndian(block[(lane * sizeof(ulong))..]);
        Permute(state);
    }

    private static void Permute(Span<ulong> state)
    {
        Span<ulong> parity = stackalloc ulong[Side], moved = stackalloc ulong[Lanes];
        foreach (ulong constant in RoundConstants)
        {
            for (int x = 0; x < Side; x++)
                parity[x] = state[x] ^ state[x + 5] ^ state[x + 10] ^ state[x + 15] ^ state[x + 20];
            for (int x = 0; x < Side; x++)
            {
                ulong theta = parity[(x + 4) % Side] ^ BitOperations.RotateLeft(parity[(x + 1) % Side], 1);
                for (int lane = x; lane < Lanes; lane += Side)
                    moved[Places[lane]] = BitOperations.RotateLeft(state[lane] ^ theta, Rotations[lane]);
            }

            for (int row = 0; row < Lanes; row += Side)
                Chi(moved.Slice(row, Side), state.Slice(row, Side));
            state[0] ^= constant;
        }
    }

    private static void Chi(ReadOnlySpan<ulong> row, Span<ulong> result)
    {
        result[0] = row[0] ^ (~row[1] & row[2]);
        result[1] = row[1] ^ (~row[2] & row[3]);
        result[2] = row[2] ^ (~row[3] & row[4]);
        result[3] = row[3] ^ (~row[4] & row[0]);
        result[4] = row[4] ^ (~row[0] & row[1]);
    }
}
