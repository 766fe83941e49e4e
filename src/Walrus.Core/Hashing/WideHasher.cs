using System.Runtime.CompilerServices;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Hashing;

/// <summary>
/// Hashes one or two groups of messages at a time, with one message per lane of <typeparamref name="TLanes"/>. Unused lanes in the last
/// group repeat the last message, so no narrower loop is needed for the remainder.
/// </summary>
internal sealed unsafe class WideHasher<TWord, TLanes>(string name) : LaneHasher
    where TWord : unmanaged
    where TLanes : struct, ILanes<TWord>
{
    private static int MaxGroups
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => TLanes.GainsFromPairs ? 2 : 1;
    }

    /// <inheritdoc/>
    public override string Name => name;

    /// <inheritdoc/>
    [SkipLocalsInit]
    public override void HashLeaves(in SymbolBatch symbols, byte* digests)
    {
        byte* memory = stackalloc byte[Workspace<TWord>.Size];
        Workspace<TWord> work = new(memory);
        for (int first = 0, groups; first < symbols.Count; first += groups * TLanes.Count)
        {
            groups = GroupsFor(symbols.Count - first);
            AimAtSymbols(work, groups, symbols, first);
            AimAtDigests(work, groups, digests, symbols.Count, first);
            if (first > 0 && LeafBlocks<TWord, TLanes>.Repeat(work, groups, symbols, symbols[first - 1]))
            {
                Fill(work, groups, digests, first);
                continue;
            }

            for (int group = 0; group < groups; group++)
                LeafStateGroup<TWord, TLanes>.Begin(work, group);
            if (!LeafBlocks<TWord, TLanes>.TryAbsorbWords(work, groups, symbols, first))
                LeafBlocks<TWord, TLanes>.Absorb(work, groups, symbols, work.State, 0, isFinal: true);
            StoreDigests(work, groups, work.State);
        }
    }

    /// <inheritdoc/>
    [SkipLocalsInit]
    public override void AbsorbLeaves(in SymbolBatch slices, long offset, byte* states)
    {
        byte* memory = stackalloc byte[Workspace<TWord>.Size];
        Workspace<TWord> work = new(memory);
        for (int first = 0, groups; first < slices.Count; first += groups * TLanes.Count)
        {
            groups = GroupsFor(slices.Count - first);
            AimAtSymbols(work, groups, slices, first);
            Resume(work, groups, states, slices.Count, first, offset);
            LeafBlocks<TWord, TLanes>.Absorb(work, groups, slices, work.State, (ulong)offset, isFinal: false);
            for (int group = 0; group < groups; group++)
                new LeafStateGroup<TWord, TLanes>(states, slices.Count, first, group).Keep(work, group, slices.SymbolSize);
        }
    }

    /// <inheritdoc/>
    [SkipLocalsInit]
    public override void FinishLeaves(in SymbolBatch slices, long offset, byte* states, byte* digests)
    {
        byte* memory = stackalloc byte[Workspace<TWord>.Size];
        Workspace<TWord> work = new(memory);
        for (int first = 0, groups; first < slices.Count; first += groups * TLanes.Count)
        {
            groups = GroupsFor(slices.Count - first);
            AimAtSymbols(work, groups, slices, first);
            AimAtDigests(work, groups, digests, slices.Count, first);
            Resume(work, groups, states, slices.Count, first, offset);
            LeafBlocks<TWord, TLanes>.Absorb(work, groups, slices, work.State, (ulong)offset, isFinal: true);
            StoreDigests(work, groups, work.State);
        }
    }

    /// <inheritdoc/>
    [SkipLocalsInit]
    public override void HashInner(byte* lefts, nint leftStride, byte* rights, nint rightStride, int count, byte* parents)
    {
        byte* memory = stackalloc byte[Workspace<TWord>.Size];
        Workspace<TWord> work = new(memory);
        InnerBlock<TWord, TLanes>.ClearTails(work.Message);
        for (int first = 0, groups; first < count; first += groups * TLanes.Count)
        {
            groups = GroupsFor(count - first);
            Aim(work.Lefts, groups, lefts, leftStride, count, first);
            Aim(work.Rights, groups, rights, rightStride, count, first);
            AimAtDigests(work, groups, parents, count, first);
            if (first > 0 && InnerBlock<TWord, TLanes>.Repeat(work, groups))
            {
                Fill(work, groups, parents, first);
                continue;
            }

            InnerBlock<TWord, TLanes>.KeepLast(work, groups);
            InnerBlock<TWord, TLanes>.Hash(work, groups);
            StoreDigests(work, groups, work.State);
        }
    }

    /// <inheritdoc/>
    [SkipLocalsInit]
    public override void AbsorbBlocks(in SymbolBatch blocks, long offset, byte* states)
    {
        byte* memory = stackalloc byte[Workspace<TWord>.Size];
        Workspace<TWord> work = new(memory);
        for (int first = 0, groups; first < blocks.Count; first += groups * TLanes.Count)
        {
            groups = GroupsFor(blocks.Count - first);
            AimAtSymbols(work, groups, blocks, first);
            Resume(work, groups, states, blocks.Count, first, offset);
            PlainBlocks<TWord, TLanes>.Absorb(work, groups, blocks.SymbolSize, (ulong)offset, isFinal: false);
            for (int group = 0; group < groups; group++)
                new LeafStateGroup<TWord, TLanes>(states, blocks.Count, first, group).Keep(work, group, blocks.SymbolSize);
        }
    }

    /// <inheritdoc/>
    [SkipLocalsInit]
    public override void FinishBlocks(in SymbolBatch tails, long offset, byte* states, byte* digests)
    {
        byte* memory = stackalloc byte[Workspace<TWord>.Size];
        Workspace<TWord> work = new(memory);
        for (int first = 0, groups; first < tails.Count; first += groups * TLanes.Count)
        {
            groups = GroupsFor(tails.Count - first);
            AimAtSymbols(work, groups, tails, first);
            AimAtDigests(work, groups, digests, tails.Count, first);
            Resume(work, groups, states, tails.Count, first, offset);
            PlainBlocks<TWord, TLanes>.Absorb(work, groups, tails.SymbolSize, (ulong)offset, isFinal: true);
            StoreDigests(work, groups, work.State);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int GroupsFor(int messages) => messages > TLanes.Count ? MaxGroups : 1;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void AimAtSymbols(in Workspace<TWord> work, int groups, in SymbolBatch symbols, int first) =>
        Aim(work.Lefts, groups, symbols.Start, symbols.Stride, symbols.Count, first);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void AimAtDigests(in Workspace<TWord> work, int groups, byte* digests, int count, int first) =>
        Aim(work.Targets, groups, digests, Bytes32.Length, count, first);

    /// <summary>
    /// Sets each lane's pointer to the next item, starting at item <paramref name="first"/>. If there are more lanes than remaining items,
    /// the extra lanes point to the last item.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Aim(byte** lanes, int groups, byte* series, nint stride, int count, int first)
    {
        int end = first + groups * TLanes.Count;
        if (first > 0 && end <= count)
        {
            // These groups and the previous groups are full, so all pointers advance by the same step. A vector add works because pointers
            // are as wide as words.
            TWord step = TLanes.Broadcast((ulong)(MaxGroups * TLanes.Count * stride));
            for (int group = 0; group < groups; group++)
                ((TWord*)lanes)[group] = TLanes.Add(((TWord*)lanes)[group], step);
            return;
        }

        for (int index = first; index < end; index++)
            lanes[index - first] = series + Math.Min(index, count - 1) * stride;
    }

    private static void Resume(in Workspace<TWord> work, int groups, byte* states, int count, int first, long offset)
    {
        for (int group = 0; group < groups; group++)
        {
            if (offset == 0)
                LeafStateGroup<TWord, TLanes>.Begin(work, group);
            else
                new LeafStateGroup<TWord, TLanes>(states, count, first, group).Restore(work, group);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void StoreDigests(in Workspace<TWord> work, int groups, TWord* state)
    {
        for (int group = 0; group < groups; group++)
            TLanes.Store(state + group * Compression<TWord, TLanes>.StateWords, work.Targets + group * TLanes.Count);
    }

    /// <summary>Copies the preceding digest to every lane of the groups.</summary>
    private static void Fill(in Workspace<TWord> work, int groups, byte* digests, int first)
    {
        Bytes32 digest = ((Bytes32*)digests)[first - 1];
        for (int lane = 0; lane < groups * TLanes.Count; lane++)
            *(Bytes32*)work.Targets[lane] = digest;
    }
}

/// <summary>Reads the blocks of messages that have no prefix and are stored in whole blocks.</summary>
internal static unsafe class PlainBlocks<TWord, TLanes>
    where TWord : unmanaged
    where TLanes : struct, ILanes<TWord>
{
    private const int BlockSize = Blake2bConstants.BlockSize;
    private const int QuadSize = 32;

    /// <summary>Absorbs the blocks that the left lanes of <paramref name="work"/> point to into the workspace's state.</summary>
    /// <param name="work">The workspace that holds the lanes and the state.</param>
    /// <param name="groups">The number of groups, 1 or 2.</param>
    /// <param name="size">The number of bytes per message. It must be a multiple of the block size, unless the messages end here.</param>
    /// <param name="offset">The offset of these bytes within each message.</param>
    /// <param name="isFinal">Whether the messages end here. If so, the last block must be padded with zeros.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Absorb(in Workspace<TWord> work, int groups, int size, ulong offset, bool isFinal)
    {
        for (int start = 0; start < size; start += BlockSize)
        {
            for (int group = 0; group < groups; group++)
            {
                TWord* message = work.Message + group * Compression<TWord, TLanes>.MessageWords;
                for (int quad = 0; quad < BlockSize / QuadSize; quad++)
                    TLanes.Load(work.Lefts + group * TLanes.Count, start + quad * QuadSize, message + quad * 4);
            }

            int end = Math.Min(start + BlockSize, size);
            Compression<TWord, TLanes>.Compress(groups, work.State, work.Message, offset + (ulong)end, isFinal && end == size);
        }
    }
}
