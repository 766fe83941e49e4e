using System.Buffers.Binary;
using Walrus.Client.Buffers;
using Walrus.Client.StorageNodes;
using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;

namespace Walrus.Client.Writing;

/// <summary>One of the two slivers of a pair.</summary>
internal readonly record struct SliverSlot(SliverPairIndex Pair, Axis Axis);

/// <summary>
/// The slivers of some pairs in native memory, framed as entries of a <see cref="SliverBundle"/>, so that sending them copies nothing.
/// The batch is reference-counted, and its memory is released when the last node upload has disposed its reference.
/// </summary>
internal sealed class SliverBatch : ISliverMemory, IDisposable
{
    private const int Absent = -1;

    // Maps each pair index of the blob to its position in this batch.
    private readonly int[] _positions;
    private readonly MemoryLease _lease;
    private readonly NativeMemoryBlock _memory;
    private readonly Frame _primary;
    private readonly Frame _secondary;
    private int _references = 1;

    /// <summary>Allocates memory for the slivers of <paramref name="pairs"/>, and takes ownership of the lease.</summary>
    public SliverBatch(
        RedStuffParameters parameters, long blobSize, IReadOnlyCollection<SliverPairIndex> pairs, MemoryLease lease,
        EncodingType encoding = EncodingType.RS2)
    {
        _primary = new Frame(parameters.SliverLength(Axis.Primary, blobSize, encoding));
        _secondary = new Frame(parameters.SliverLength(Axis.Secondary, blobSize, encoding));
        _lease = lease;
        _memory = NativePool.Rent(BytesPerPair(parameters, blobSize, encoding) * pairs.Count);
        _positions = new int[parameters.Shards];
        Array.Fill(_positions, Absent);
        int symbolSize = parameters.SymbolSize(blobSize, encoding), position = 0;
        foreach (SliverPairIndex pair in pairs)
        {
            _positions[pair.Value] = position++;
            foreach (Axis axis in encoding.Axes())
                FrameOf(axis)
                    .Write(_memory.Span(OffsetOf(pair, axis), FrameOf(axis).Length), axis, symbolSize, parameters.SliverOf(pair, axis));
        }
    }

    /// <summary>Returns the memory needed for the slivers of a pair, in bytes.</summary>
    public static long BytesPerPair(RedStuffParameters parameters, long blobSize, EncodingType encoding = EncodingType.RS2) =>
        (long)new Frame(parameters.SliverLength(Axis.Primary, blobSize, encoding)).Length
        + new Frame(parameters.SliverLength(Axis.Secondary, blobSize, encoding)).Length;

    /// <summary>The total size of the slivers in bytes.</summary>
    public long Bytes => _lease.Bytes;

    /// <summary>The batch's lease on the memory budget.</summary>
    public MemoryLease Lease => _lease;

    /// <summary>Whether the batch contains the slivers of this pair.</summary>
    public bool Contains(SliverPairIndex pair) => _positions[pair.Value] != Absent;

    /// <summary>Returns a sliver in BCS format. The batch must have been encoded.</summary>
    public ReadOnlyMemory<byte> Body(SliverSlot slot) =>
        _memory.Slice(OffsetOf(slot.Pair, slot.Axis), EntryLength(slot))[SliverBundle.TagLength..];

    /// <summary>Returns the size of a sliver's bundle entry in bytes.</summary>
    public int EntryLength(SliverSlot slot) => FrameOf(slot.Axis).Length;

    /// <summary>Whether the second sliver directly follows the first in memory.</summary>
    public bool AreAdjacent(SliverSlot first, SliverSlot second) =>
        OffsetOf(first.Pair, first.Axis) + EntryLength(first) == OffsetOf(second.Pair, second.Axis);

    /// <summary>Returns slivers as the body of a bundle, using as few buffers as possible.</summary>
    public ReadOnlyMemory<byte>[] Entries(IReadOnlyList<SliverSlot> slots)
    {
        List<ReadOnlyMemory<byte>> pieces = [];
        for (int next = 0; next < slots.Count;)
        {
            SliverSlot first = slots[next++];
            int length = EntryLength(first);
            while (next < slots.Count && AreAdjacent(slots[next - 1], slots[next]))
                length += EntryLength(slots[next++]);
            pieces.Add(_memory.Slice(OffsetOf(first.Pair, first.Axis), length));
        }

        return [.. pieces];
    }

    /// <inheritdoc/>
    public Span<byte> Data(SliverPairIndex pair, Axis axis) =>
        _memory.Span(OffsetOf(pair, axis) + FrameOf(axis).HeaderLength, FrameOf(axis).DataLength);

    /// <summary>Adds a reference, which must be disposed exactly once.</summary>
    public void AddReference() => Interlocked.Increment(ref _references);

    /// <summary>Releases one reference.</summary>
    public void Dispose()
    {
        if (Interlocked.Decrement(ref _references) > 0)
            return;
        _memory.Dispose();
        _lease.Dispose();
    }

    private Frame FrameOf(Axis axis) => axis == Axis.Primary ? _primary : _secondary;

    private long OffsetOf(SliverPairIndex pair, Axis axis) =>
        (long)_positions[pair.Value] * (_primary.Length + _secondary.Length) + (axis == Axis.Primary ? 0 : _primary.Length);

    /// <summary>
    /// The framing of each sliver on one axis: the axis and length before the data, and the symbol size and index after it.
    /// </summary>
    private readonly record struct Frame(int DataLength)
    {
        private const int TrailerLength = 2 * sizeof(ushort);

        // A column blob has no secondary slivers.
        public int Length { get; } = DataLength == 0 ? 0 : SliverBundle.TagLength + Sliver.BcsLength(DataLength);

        public int HeaderLength => Length - TrailerLength - DataLength;

        public void Write(Span<byte> body, Axis axis, int symbolSize, SliverIndex index)
        {
            body[0] = (byte)axis;
            uint rest = (uint)DataLength;
            for (int i = SliverBundle.TagLength; i < HeaderLength; i++, rest >>= 7)
                body[i] = (byte)(i < HeaderLength - 1 ? rest | 0x80 : rest);
            Span<byte> trailer = body[^TrailerLength..];
            BinaryPrimitives.WriteUInt16LittleEndian(trailer, (ushort)symbolSize);
            BinaryPrimitives.WriteUInt16LittleEndian(trailer[sizeof(ushort)..], index.Value);
        }
    }
}
