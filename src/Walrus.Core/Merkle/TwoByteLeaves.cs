using System.Runtime.CompilerServices;
using Walrus.Core.Buffers;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Merkle;

/// <summary>
/// A lookup table of the digests of all 65536 two-byte symbols, which small blobs use. The table takes 2 MiB and two milliseconds to build,
/// so it is built only after the process has hashed that many symbols without it.
/// </summary>
internal static unsafe class TwoByteLeaves
{
    /// <summary>The size in bytes of the symbols that the table covers.</summary>
    public const int SymbolSize = sizeof(ushort);

    private const int Values = ushort.MaxValue + 1;
    private static readonly Lazy<NativeMemoryBlock> Table = new(Build);
    private static long _hashedWithoutTable;

    /// <summary>
    /// Copies the digests from the table. Returns false if too few symbols have been hashed so far to justify building the table.
    /// </summary>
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
        // The table is kept for the lifetime of the process. Lookups are random, so it is important that the block is aligned and fits in
        // one huge page.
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
