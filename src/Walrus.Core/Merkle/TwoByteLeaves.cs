using System.Runtime.CompilerServices;
using Walrus.Core.Buffers;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Merkle;

/// <summary>
/// Symbols of small blobs have two bytes, and so only 65536 possible leaves: once a process has hashed as many as
/// that, a table of them all (2 MiB, two milliseconds) has paid for itself.
/// </summary>
internal static unsafe class TwoByteLeaves
{
    /// <summary>Bytes of the symbols the table is for.</summary>
    public const int SymbolSize = sizeof(ushort);

    private const int Values = ushort.MaxValue + 1;
    private static readonly Lazy<NativeMemoryBlock> Table = new(Build);
    private static long _hashedWithoutTable;

    /// <summary>Copies the digests from the table, unless too few were wanted so far for there to be one.</summary>
    public static bool TryLookUp(in SymbolBatch symbols, byte* digests)
    {
        if (!Table.IsValueCreated && Interlocked.Add(ref _hashedWithoutTable, symbols.Count) < Values)
            return false;
        LookUp(symbols, digests);
        return true;
    }

    /// <summary>Copies the digests from the table.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void LookUp(in SymbolBatch symbols, byte* digests)
    {
        Bytes32* table = (Bytes32*)Table.Value.Address;
        byte* symbol = symbols.Start;
        nint stride = symbols.Stride;
        for (Bytes32* digest = (Bytes32*)digests, end = digest + symbols.Count; digest < end; digest++, symbol += stride)
            *digest = table[*(ushort*)symbol];
    }

    private static NativeMemoryBlock Build()
    {
        // Kept for the life of the process. Lookups are random, so it matters that the block is aligned and lies in one large page.
        NativeMemoryBlock table = NativePool.Rent(Values * Bytes32.Length);
        ushort[] symbols = new ushort[Values];
        for (int value = 0; value < Values; value++)
            symbols[value] = (ushort)value;
        fixed (ushort* memory = symbols)
        {
            SymbolBatch batch = new((byte*)memory, Values * SymbolSize, SymbolSize, Values, SymbolSize);
            LaneHasher.Best.HashLeaves(batch, table.Address);
        }

        return table;
    }
}
