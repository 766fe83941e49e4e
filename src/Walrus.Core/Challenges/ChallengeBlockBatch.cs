using Walrus.Core.Buffers;
using Walrus.Core.ErasureCoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Core.Challenges;

/// <summary>
/// Collects the challenged blocks of a shard's slivers on one axis so that they can be erasure-encoded together. Encoding sixteen 64-byte
/// blocks costs the same as encoding one.
/// </summary>
internal sealed unsafe class ChallengeBlockBatch : IDisposable
{
    /// <summary>The maximum sum of the blobs' block lengths.</summary>
    public const int Capacity = LinePacking.TargetBytes;

    private readonly RedStuffParameters _parameters;
    private readonly Axis _axis;
    private readonly ShardIndex _shard;
    private readonly CodeEncoder _encoder;
    private readonly NativeMemoryBlock _sources;
    private readonly BlockLine[] _lines = new BlockLine[Capacity / 2];
    private int _count;

    /// <summary>Creates an empty batch.</summary>
    public ChallengeBlockBatch(RedStuffParameters parameters, Axis axis, ShardIndex shard)
    {
        _parameters = parameters;
        _axis = axis;
        _shard = shard;
        _encoder = new CodeEncoder(CodeShape.ForSliver(parameters, axis), new PlaneLayout(Capacity / 2), TransformEngine.Best);
        _sources = NativePool.Rent((long)Sources * Capacity);
    }

    /// <summary>The maximum number of bytes that one batch adds to the values of a pair of shards.</summary>
    public static int MaxValuesLength => 2 * Capacity;

    /// <summary>The sum of the block lengths of the slivers in the batch.</summary>
    public int Length { get; private set; }

    private int Sources => _encoder.Shape.Sources;

    /// <summary>Returns whether the batch has room for the sliver of another blob.</summary>
    public bool HasRoomFor(ChallengedBlob blob) => Length + blob.BlockLength <= Capacity;

    /// <summary>Adds the blocks of a sliver. An empty span is treated as all zeros.</summary>
    public void Add(ChallengedBlob blob, ReadOnlySpan<byte> blocks)
    {
        Span<byte> target = new(_sources.Address + (nint)Length * Sources, blob.BlockLength * Sources);
        if (blocks.IsEmpty)
            target.Clear();
        else
            blocks.CopyTo(target);
        _lines[_count++] = new BlockLine(Length, blob.BlockLength, blob.Id.RotationOffset(_parameters.Shards));
        Length += blob.BlockLength;
    }

    /// <summary>
    /// Expands every sliver to n blocks, appends each block to the message for the corresponding shard, and empties the batch.
    /// </summary>
    public void MoveTo(PairMessages messages)
    {
        // Iterate sliver by sliver, as in the loops below, because adjacent slivers write to the same cache lines of the messages.
        foreach (ref readonly BlockLine line in _lines.AsSpan(0, _count))
        {
            byte* block = _sources.Address + (nint)line.Offset * Sources;
            for (int symbol = 0; symbol < Sources; symbol++, block += line.Size)
                SymbolPacker.CopyBlock(block, TargetOf(symbol, line, messages), line.Size);
        }

        _encoder.Absorb(new BlockSymbols(_sources.Address, Sources, _lines, _count, Length));
        for (int chunk = 0; chunk < _encoder.RecoveryChunks; chunk++)
            Recover(chunk, messages);
        (_count, Length) = (0, 0);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _encoder.Dispose();
        _sources.Dispose();
    }

    private void Recover(int chunk, PairMessages messages)
    {
        (int first, int end) = _encoder.RecoveriesOf(chunk);
        byte* planes = _encoder.Produce(chunk);
        PlaneLayout layout = _encoder.Layout;
        foreach (ref readonly BlockLine line in _lines.AsSpan(0, _count))
        {
            byte* low = planes + line.Offset / 2;
            for (int symbol = Sources + first; symbol < Sources + end; symbol++, low += layout.Stride)
                SymbolPacker.Unpack(low, low + layout.Values, TargetOf(symbol, line, messages), line.Size, line.Size, 1);
        }
    }

    /// <summary>
    /// Returns the address at which to write the block of the given symbol. The address is in the message for the shard whose sliver
    /// intersects this sliver at that symbol.
    /// </summary>
    private byte* TargetOf(int symbol, in BlockLine line, PairMessages messages)
    {
        int pair = _axis == Axis.Primary ? _parameters.Shards - 1 - symbol : symbol;
        int other = pair + line.Rotation;
        if (other >= _parameters.Shards)
            other -= _parameters.Shards;
        // The row of the shard with the lower index comes first.
        bool isFirst = _axis == Axis.Primary ? _shard.Value <= other : other < _shard.Value;
        return messages.EndOf(other) + 2 * line.Offset + (isFirst ? 0 : line.Size);
    }
}

/// <summary>The blocks of one sliver in a batch.</summary>
/// <param name="Offset">The sum of the block lengths of the preceding slivers in the batch.</param>
/// <param name="Size">The length of a block in bytes.</param>
/// <param name="Rotation">The shard of the blob's first pair of slivers.</param>
internal readonly record struct BlockLine(int Offset, int Size, int Rotation);

/// <summary>
/// Presents the blocks to the encoder. Each source symbol is the concatenation of all slivers' blocks at that index, whatever their sizes.
/// </summary>
internal readonly unsafe struct BlockSymbols(byte* blocks, int symbols, BlockLine[] lines, int count, int size) : ISourceSymbols
{
    public int Size => size;

    public void Pack(int symbol, byte* low, byte* high)
    {
        foreach (ref readonly BlockLine line in lines.AsSpan(0, count))
        {
            byte* block = blocks + (nint)line.Offset * symbols + symbol * line.Size;
            SymbolPacker.Pack(block, line.Size, line.Size, 1, low + line.Offset / 2, high + line.Offset / 2);
        }
    }
}
