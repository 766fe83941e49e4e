using System.Runtime.CompilerServices;

namespace Walrus.Core.Hashing;

/// <summary>
/// Loads the blocks of leaf messages, which consist of a zero byte followed by the symbol (data plane 5). The prefix shifts the message by
/// one byte, so block b is read in place from offset 128 b - 1 of the symbol. The byte before the symbol and the bytes after its end are
/// masked out.
/// </summary>
internal static unsafe class LeafBlocks<TWord, TLanes>
    where TWord : unmanaged
    where TLanes : struct, ILanes<TWord>
{
    private const int BlockSize = Blake2bConstants.BlockSize;
    private const int QuadSize = 32;

    /// <summary>Absorbs slices of the groups' symbols into <paramref name="state"/>.</summary>
    /// <param name="work">The workspace. Its left lanes point to the slices, and its carry holds the byte before each slice.</param>
    /// <param name="groups">The number of groups, 1 or 2.</param>
    /// <param name="slices">All slices, which determine the memory that may be read.</param>
    /// <param name="state">The chaining values.</param>
    /// <param name="offset">The offset of the slice within each symbol. It must be a multiple of the block size.</param>
    /// <param name="isFinal">
    /// Whether these are the last slices. If not, they must be whole blocks, and their last byte is carried to the next call.
    /// </param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Absorb(
        in Workspace<TWord> work, int groups, in SymbolBatch slices, TWord* state, ulong offset, bool isFinal)
    {
        int size = slices.SymbolSize;
        int blocks = size / BlockSize + (isFinal ? 1 : 0);
        for (int block = 0; block < blocks; block++)
        {
            int start = block * BlockSize;
            bool isLast = isFinal && block == blocks - 1;
            int bytes = isLast ? size - start + 1 : BlockSize;
            for (int group = 0; group < groups; group++)
                Load(work, group, slices, start - 1, bytes);
            Compression<TWord, TLanes>.Compress(groups, state, work.Message, offset + (ulong)(start + bytes), isLast);
        }
    }

    /// <summary>
    /// Tries a fast path for full groups of leaves that each fit in one word, such as the leaves of a 1 MB blob at 1000 shards. Returns
    /// false for the first leaves of a batch. Those must go through <see cref="Absorb"/>, which clears the other message words for all
    /// later groups.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryAbsorbWords(in Workspace<TWord> work, int groups, in SymbolBatch symbols, int first)
    {
        if (symbols.SymbolSize >= sizeof(ulong) || first == 0)
            return false;
        int last = first + groups * TLanes.Count - 1;
        if (last >= symbols.Count || !symbols.AreReadable(symbols[first], symbols[last], 0, sizeof(ulong)))
            return false;

        TWord mask = TLanes.Broadcast((1ul << 8 * symbols.SymbolSize) - 1);
        for (int group = 0; group < groups; group++)
        {
            TWord word = TLanes.Gather(symbols[first + group * TLanes.Count], symbols.Stride);
            work.Message[group * Compression<TWord, TLanes>.MessageWords] = TLanes.ShiftLeft(TLanes.And(word, mask), 8);
        }

        Compression<TWord, TLanes>.Compress(groups, work.State, work.Message, (ulong)symbols.SymbolSize + 1, isLast: true);
        return true;
    }

    /// <summary>
    /// Returns whether every symbol in the groups equals <paramref name="previous"/>, which is common in the padding of small blobs.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool Repeat(in Workspace<TWord> work, int groups, in SymbolBatch symbols, byte* previous) =>
        (symbols.SymbolSize == 0 || *previous == *work.Lefts[0]) && AllEqual(work, groups, symbols, previous);

    private static bool AllEqual(in Workspace<TWord> work, int groups, in SymbolBatch symbols, byte* previous)
    {
        ReadOnlySpan<byte> symbol = new(previous, symbols.SymbolSize);
        for (int lane = 0; lane < groups * TLanes.Count; lane++)
        {
            if (!symbol.SequenceEqual(new ReadOnlySpan<byte>(work.Lefts[lane], symbols.SymbolSize)))
                return false;
        }

        return true;
    }

    /// <summary>
    /// Loads <paramref name="bytes"/> bytes per lane, starting at <paramref name="position"/>, into a group's message block, and clears the
    /// rest.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Load(in Workspace<TWord> work, int group, in SymbolBatch slices, int position, int bytes)
    {
        TWord* message = work.Message + group * Compression<TWord, TLanes>.MessageWords;
        byte** lanes = work.Lefts + group * TLanes.Count;
        bool isFirst = position < 0;
        int quads = (bytes + QuadSize - 1) / QuadSize;
        if (!slices.AreReadable(lanes[0], lanes[TLanes.Count - 1], position, quads * QuadSize))
        {
            CopyToEdges(work, lanes, position, bytes);
            lanes = work.EdgeLanes;
            position = 0;
        }

        for (int quad = 0; quad < quads; quad++)
            TLanes.Load(lanes, position + quad * QuadSize, message + quad * 4);
        if (bytes < BlockSize)
            ClearAfter(message, bytes);
        if (isFirst)
            message[0] = TLanes.Xor(TLanes.And(message[0], TLanes.Broadcast(~0xfful)), work.Carry[group]);
    }

    private static void CopyToEdges(in Workspace<TWord> work, byte** lanes, int position, int bytes)
    {
        int skip = position < 0 ? 1 : 0;
        for (int lane = 0; lane < TLanes.Count; lane++)
        {
            byte* edge = work.Edges + lane * BlockSize;
            work.EdgeLanes[lane] = edge;
            new ReadOnlySpan<byte>(lanes[lane] + position + skip, bytes - skip).CopyTo(new Span<byte>(edge + skip, bytes - skip));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void ClearAfter(TWord* message, int bytes)
    {
        int word = bytes / sizeof(ulong);
        int bits = bytes % sizeof(ulong) * 8;
        if (bits != 0)
        {
            message[word] = TLanes.And(message[word], TLanes.Broadcast((1ul << bits) - 1));
            word++;
        }

        for (; word % 4 != 0; word++)
            message[word] = default;
        for (TWord* quad = message + word; quad < message + Compression<TWord, TLanes>.MessageWords; quad += 4)
            quad[0] = quad[1] = quad[2] = quad[3] = TLanes.Broadcast(0);
    }
}
