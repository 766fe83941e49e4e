using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Core.Encoding;

/// <summary>Forwards the requested slivers of a blob to the sink. Slivers are addressed by their index on their axis.</summary>
internal sealed class SliverOutput
{
    // The minimum total sliver size for which writes bypass the CPU caches. Smaller output mostly stays in the L2 cache, which speeds up
    // the code that reads the slivers next.
    private const long MinStreamed = 4 << 20;

    private readonly RedStuffParameters _parameters;
    private readonly ISliverSink? _sink;
    private readonly ISliverMemory? _memory;
    private readonly bool[]? _wantedPairs;
    private readonly bool _isStreamed;

    // A null wantedPairs selects all sliver pairs, unless the sink is also null.
    private SliverOutput(BlobMatrix matrix, ISliverSink? sink, bool[]? wantedPairs)
        : this(matrix.Parameters, (long)matrix.SliverLength(Axis.Primary) + matrix.SliverLength(Axis.Secondary), sink, wantedPairs) { }

    private SliverOutput(RedStuffParameters parameters, long bytesPerPair, ISliverSink? sink, bool[]? wantedPairs)
    {
        _parameters = parameters;
        _sink = sink;
        _memory = sink as ISliverMemory;
        _wantedPairs = wantedPairs;
        int pairs = wantedPairs?.Count(static isWanted => isWanted) ?? _parameters.Shards;
        _isStreamed = _memory is not null && pairs * bytesPerPair >= MinStreamed;
    }

    /// <summary>Creates an output that writes no slivers.</summary>
    public static SliverOutput None(BlobMatrix matrix) => new(matrix, sink: null, wantedPairs: null);

    /// <summary>Creates an output that writes every sliver.</summary>
    public static SliverOutput All(BlobMatrix matrix, ISliverSink sink) => new(matrix, sink, wantedPairs: null);

    /// <summary>Creates an output that writes both slivers of the given pairs.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A pair index is out of range.</exception>
    public static SliverOutput Of(BlobMatrix matrix, IEnumerable<SliverPairIndex> pairs, ISliverSink sink) =>
        new(matrix, sink, Select(matrix.Parameters, pairs));

    /// <summary>Creates an output that writes a column blob's columns: those of the given pairs, or all if that is null.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A pair index is out of range.</exception>
    public static SliverOutput OfColumns(
        RedStuffParameters parameters, int length, IEnumerable<SliverPairIndex>? pairs, ISliverSink? sink) =>
        new(parameters, length, sink, pairs is null ? null : Select(parameters, pairs));

    private static bool[] Select(RedStuffParameters parameters, IEnumerable<SliverPairIndex> pairs)
    {
        bool[] wanted = new bool[parameters.Shards];
        foreach (SliverPairIndex pair in pairs)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(pair.Value, wanted.Length, nameof(pairs));
            wanted[pair.Value] = true;
        }

        return wanted;
    }

    /// <summary>
    /// Whether the requested slivers are in memory and can be read back. After all rows have been written, each secondary sliver holds a
    /// column of the matrix.
    /// </summary>
    public bool IsMemory => _memory is not null;

    /// <summary>Returns whether sliver <paramref name="index"/> was requested.</summary>
    public bool Wants(Axis axis, int index) => _wantedPairs is null ? _sink is not null : _wantedPairs[Pair(axis, index)];

    /// <summary>
    /// Returns the index one past the last requested sliver on <paramref name="axis"/>, or <paramref name="first"/> if no sliver at or
    /// after <paramref name="first"/> was requested.
    /// </summary>
    public int EndOfWanted(Axis axis, int first)
    {
        for (int end = _parameters.Shards; end > first; end--)
        {
            if (Wants(axis, end - 1))
                return end;
        }

        return first;
    }

    /// <summary>Returns the data of a requested sliver that is in memory.</summary>
    public Span<byte> Data(Axis axis, int index) => _memory!.Data(new SliverPairIndex(Pair(axis, index)), axis);

    /// <summary>
    /// Writes bytes of a requested sliver to the sink. A work unit that calls this method must end by calling <see cref="Complete"/>.
    /// </summary>
    public void Write(Axis axis, int index, int offset, ReadOnlySpan<byte> bytes)
    {
        if (_isStreamed)
            StreamingCopy.Copy(bytes, Data(axis, index)[offset..]);
        else
            _sink!.Write(new SliverPairIndex(Pair(axis, index)), axis, offset, bytes);
    }

    /// <summary>Makes this thread's writes visible to any thread that it signals afterwards.</summary>
    public void Complete()
    {
        if (_isStreamed)
            StreamingCopy.Complete();
    }

    private int Pair(Axis axis, int index) => axis == Axis.Primary ? index : _parameters.Shards - 1 - index;
}
