using System.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;

namespace Walrus.Cli.Benchmarks;

/// <summary>The operations that can be measured: a generated source, and sinks that discard.</summary>
internal static class Operations
{
    public const string Encode = "encode";
    public const string Decode = "decode";
    public const string BlobId = "blob-id";

    /// <summary>The operation of a plan, everything prepared, so that calling it is the operation and nothing else.</summary>
    public static Action Prepare(BenchPlan plan, EncodingOptions options)
    {
        BlobEncoder encoder = new(plan.Parameters);
        GeneratedBlobSource source = new(plan.Size);
        DiscardingSliverSink sink = new();
        return plan.Operation switch
        {
            Encode => () => encoder.Encode(source, sink, options),
            BlobId => () => encoder.ComputeMetadata(source, options),
            Decode => PrepareDecoding(encoder, source, options),
            _ => throw new ArgumentOutOfRangeException(nameof(plan)),
        };
    }

    /// <summary>The erasure code of all slivers without any hash.</summary>
    public static Action PrepareCode(BenchPlan plan, EncodingOptions options)
    {
        BlobEncoder encoder = new(plan.Parameters);
        GeneratedBlobSource source = new(plan.Size);
        SliverPairIndex[] pairs = [.. Enumerable.Range(0, plan.Parameters.Shards).Select(p => new SliverPairIndex(p))];
        return () => encoder.EncodeSlivers(source, pairs, new DiscardingSliverSink(), options);
    }

    // From primary slivers that hold as little of the blob itself as there is: none, where the shards allow it.
    private static Action PrepareDecoding(BlobEncoder encoder, GeneratedBlobSource source, EncodingOptions options)
    {
        PrimarySliverSink sink = new(encoder.Parameters, source.Length, encoder.Parameters.PrimarySymbols);
        encoder.EncodeSlivers(source, sink.Pairs, sink, options);
        VerifiedBlobMetadata metadata = encoder.ComputeMetadata(source, options);
        BlobDecoder decoder = new(metadata);
        DiscardingBlobTarget target = new(source) { Compares = true };
        decoder.Decode(sink.Slivers, target, ConsistencyCheck.Skip, options);
        target.Compares = false;
        return () => decoder.Decode(sink.Slivers, target, ConsistencyCheck.Skip, options);
    }
}

/// <summary>
/// A blob of any size that takes no room: a short stretch of noise over and over, from any position at the speed of a copy. The
/// stretch is not a multiple of a symbol's usual lengths, so that rows and columns differ.
/// </summary>
/// <param name="length">Bytes of the blob.</param>
internal sealed class GeneratedBlobSource(long length) : IBlobSource
{
    private const int Period = 65521;
    private static readonly byte[] Noise = MakeNoise();

    /// <inheritdoc/>
    public long Length => length;

    /// <inheritdoc/>
    public void Read(long offset, Span<byte> destination)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, length - destination.Length);
        for (int start = (int)(offset % Period); !destination.IsEmpty; start = 0)
        {
            int count = Math.Min(destination.Length, Period - start);
            Noise.AsSpan(start, count).CopyTo(destination);
            destination = destination[count..];
        }
    }

    private static byte[] MakeNoise()
    {
        byte[] noise = new byte[Period];
        uint x = 1;
        foreach (ref byte b in noise.AsSpan())
        {
            x ^= x << 13;
            x ^= x >> 17;
            x ^= x << 5;
            b = (byte)x;
        }

        return noise;
    }
}

/// <summary>
/// Keeps the primary slivers of the last pairs, those furthest from the blob's own bytes, and forgets the secondary ones.
/// </summary>
internal sealed class PrimarySliverSink : ISliverSink
{
    private readonly int _first;
    private readonly byte[][] _data;
    private readonly int _symbolSize;

    public PrimarySliverSink(RedStuffParameters parameters, long blobSize, int count)
    {
        _first = parameters.Shards - count;
        _symbolSize = parameters.SymbolSize(blobSize);
        _data = [.. Enumerable.Range(0, count).Select(_ => new byte[parameters.SliverLength(Axis.Primary, blobSize)])];
    }

    /// <summary>The pairs of the slivers.</summary>
    public IEnumerable<SliverPairIndex> Pairs => Enumerable.Range(_first, _data.Length).Select(p => new SliverPairIndex(p));

    /// <summary>The slivers.</summary>
    public Sliver[] Slivers => [.. _data.Select((data, i) => new Sliver(Axis.Primary, new SliverIndex(_first + i), _symbolSize, data))];

    /// <inheritdoc/>
    public void Write(SliverPairIndex pair, Axis axis, int offset, ReadOnlySpan<byte> bytes)
    {
        if (axis == Axis.Primary)
            bytes.CopyTo(_data[pair.Value - _first].AsSpan(offset));
    }
}

/// <summary>Takes slivers and forgets them: what is measured is the encoder alone.</summary>
internal sealed class DiscardingSliverSink : ISliverSink
{
    /// <inheritdoc/>
    public void Write(SliverPairIndex pair, Axis axis, int offset, ReadOnlySpan<byte> bytes) { }
}

/// <summary>Takes a decoded blob and forgets it, comparing it with what was encoded when asked to.</summary>
/// <param name="source">What was encoded.</param>
internal sealed class DiscardingBlobTarget(IBlobSource source) : IBlobTarget
{
    /// <summary>Whether what is written is compared with the source.</summary>
    public bool Compares { get; set; }

    /// <inheritdoc/>
    public long Length => source.Length;

    /// <inheritdoc/>
    public void Read(long offset, Span<byte> destination) => source.Read(offset, destination);

    /// <inheritdoc/>
    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        if (!Compares)
            return;
        byte[] expected = ArrayPool<byte>.Shared.Rent(bytes.Length);
        source.Read(offset, expected.AsSpan(0, bytes.Length));
        bool isEqual = bytes.SequenceEqual(expected.AsSpan(0, bytes.Length));
        ArrayPool<byte>.Shared.Return(expected);
        if (!isEqual)
            throw new CommandFailedException($"The blob was not decoded correctly at byte {offset}.", "Check the memory of this machine.");
    }
}
