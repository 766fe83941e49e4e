using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Hashing;

/// <summary>
/// Hashes inner Merkle nodes. The message is a single block with the byte 0x01 followed by two 32-byte children (data plane 5).
/// </summary>
internal static unsafe class InnerBlock<TWord, TLanes>
    where TWord : unmanaged
    where TLanes : struct, ILanes<TWord>
{
    private const ulong Prefix = 0x01;
    private const ulong MessageSize = 1 + 2 * Bytes32.Length;

    /// <summary>Clears the words past the end of an inner node's message. <see cref="Hash"/> does not modify them.</summary>
    public static void ClearTails(TWord* message)
    {
        for (int word = 9; word < Compression<TWord, TLanes>.MessageWords; word++)
        {
            message[word] = TLanes.Broadcast(0);
            message[Compression<TWord, TLanes>.MessageWords + word] = TLanes.Broadcast(0);
        }
    }

    /// <summary>Hashes the two children of every lane.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Hash(in Workspace<TWord> work, int groups)
    {
        for (int group = 0; group < groups; group++)
        {
            TWord* message = work.Message + group * Compression<TWord, TLanes>.MessageWords;
            TLanes.Load(work.Lefts + group * TLanes.Count, 0, message);
            TLanes.Load(work.Rights + group * TLanes.Count, 0, message + 4);
            message[8] = Prepend(Prepend(TLanes.Broadcast(Prefix), message), message + 4);
            Compression<TWord, TLanes>.Begin(work.State + group * Compression<TWord, TLanes>.StateWords);
        }

        Compression<TWord, TLanes>.Compress(groups, work.State, work.Message, MessageSize, isLast: true);
    }

    /// <summary>Saves a copy of the last lane's children, because they may be overwritten by their parents.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void KeepLast(in Workspace<TWord> work, int groups)
    {
        int last = groups * TLanes.Count - 1;
        Bytes32* previous = (Bytes32*)work.Previous;
        previous[0] = *(Bytes32*)work.Lefts[last];
        previous[1] = *(Bytes32*)work.Rights[last];
    }

    /// <summary>
    /// Returns whether every lane has the same children as the saved pair. This is common, because all subtrees over padding are equal.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool Repeat(in Workspace<TWord> work, int groups)
    {
        Vector256<byte> left = Vector256.Load(work.Previous), right = Vector256.Load(work.Previous + Bytes32.Length);
        for (int lane = 0; lane < groups * TLanes.Count; lane++)
        {
            if (left != Vector256.Load(work.Lefts[lane]) || right != Vector256.Load(work.Rights[lane]))
                return false;
        }

        return true;
    }

    /// <summary>Shifts a child's 32 bytes by one position to insert a byte at the front. Returns the byte that drops off the end.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static TWord Prepend(TWord first, TWord* child)
    {
        TWord a = child[0], b = child[1], c = child[2], d = child[3];
        child[0] = TLanes.Xor(TLanes.ShiftLeft(a, 8), first);
        child[1] = TLanes.Xor(TLanes.ShiftLeft(b, 8), TLanes.ShiftRight(a, 56));
        child[2] = TLanes.Xor(TLanes.ShiftLeft(c, 8), TLanes.ShiftRight(b, 56));
        child[3] = TLanes.Xor(TLanes.ShiftLeft(d, 8), TLanes.ShiftRight(c, 56));
        return TLanes.ShiftRight(d, 56);
    }
}
