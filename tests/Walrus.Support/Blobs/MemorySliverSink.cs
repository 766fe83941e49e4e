using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;

namespace Walrus.Support.Blobs;

/// <summary>Keeps whole slivers in memory. Use it for blobs with a small encoded size, or for a small selection of slivers.</summary>
internal sealed class MemorySliverSink : ISliverMemory
{
    private readonly RedStuffParameters _parameters;
    private readonly int _symbolSize;
    private readonly byte[]?[] _primary;
    private readonly byte[]?[] _secondary;

    /// <summary>Allocates memory for all sliver pairs of a blob of <paramref name="blobSize"/> bytes.</summary>
    public MemorySliverSink(RedStuffParameters parameters, long blobSize)
        : this(parameters, blobSize, EncodingType.RS2, pairs: null) { }

    /// <summary>Allocates memory for the selected sliver pairs of a blob of <paramref name="blobSize"/> bytes.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A pair index is out of range.</exception>
    /// <exception cref="BlobTooLargeException">The blob exceeds the maximum size for this number of shards.</exception>
    public MemorySliverSink(RedStuffParameters parameters, long blobSize, IEnumerable<SliverPairIndex> pairs)
        : this(parameters, blobSize, EncodingType.RS2, pairs) { }

    /// <summary>Allocates memory for the selected sliver pairs of a blob in the given encoding, or for all if that is null.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A pair index is out of range.</exception>
    /// <exception cref="BlobTooLargeException">The blob exceeds the maximum size for this number of shards.</exception>
    public MemorySliverSink(RedStuffParameters parameters, long blobSize, EncodingType encodingType, IEnumerable<SliverPairIndex>? pairs)
    {
        pairs ??= Enumerable.Range(0, parameters.Shards).Select(pair => new SliverPairIndex(pair));
        _parameters = parameters;
        _symbolSize = parameters.SymbolSize(blobSize, encodingType);
        _primary = new byte[parameters.Shards][];
        _secondary = new byte[parameters.Shards][];
        foreach (SliverPairIndex pair in pairs)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(pair.Value, parameters.Shards, nameof(pairs));
            _primary[pair.Value] = new byte[parameters.SliverLength(Axis.Primary, blobSize, encodingType)];
            _secondary[pair.Value] = new byte[parameters.SliverLength(Axis.Secondary, blobSize, encodingType)];
        }
    }

    /// <inheritdoc/>
    Span<byte> ISliverMemory.Data(SliverPairIndex pair, Axis axis) => Data(pair, axis);

    /// <summary>Gets one sliver of a pair. The sliver shares its memory with this sink.</summary>
    /// <exception cref="KeyNotFoundException">The pair was not selected when the sink was created.</exception>
    public Sliver this[SliverPairIndex pair, Axis axis] => new(axis, _parameters.SliverOf(pair, axis), _symbolSize, Data(pair, axis));

    /// <summary>Gets both slivers of a pair.</summary>
    /// <exception cref="KeyNotFoundException">The pair was not selected when the sink was created.</exception>
    public SliverPair this[SliverPairIndex pair] => new(this[pair, Axis.Primary], this[pair, Axis.Secondary]);

    private byte[] Data(SliverPairIndex pair, Axis axis) =>
        (axis == Axis.Primary ? _primary : _secondary)[pair.Value] ?? throw new KeyNotFoundException($"Pair {pair} is not kept.");
}
