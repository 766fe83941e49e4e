using System.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;

namespace Walrus.Cli.Benchmarks;

/// <summary>The operations that can be benchmarked. They read generated data and discard their output.</summary>
internal static class Operations
{
    public const string Encode = "encode";
    public const string Decode = "decode";
    public const string BlobId = "blob-id";

    /// <summary>Does all the setup for a plan, and returns an action that performs only the measured operation.</summary>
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

    /// <summary>Returns an action that erasure-codes all slivers without hashing.</summary>
    public static Action PrepareCode(BenchPlan plan, EncodingOptions options)
    {
        BlobEncoder encoder = new(plan.Parameters);
        GeneratedBlobSource source = new(plan.Size);
        SliverPairIndex[] pairs = [.. Enumerable.Range(0, plan.Parameters.Shards).Select(p => new SliverPairIndex(p))];
        return () => encoder.EncodeSlivers(source, pairs, new DiscardingSliverSink(), options);
    }

    // Prepares decoding from the primary slivers that contain the least source data. With enough shards, they contain only parity data.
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
/// A blob of any size that needs no storage. It repeats a short block of random data, so any position can be read at the speed of a memory
/// copy. The block's length is not a multiple of the usual symbol sizes, so that rows and columns differ.
/// </summary>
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

/// <summary>Keeps the primary slivers of the last pairs, which contain the least source data, and discards the secondary slivers.</summary>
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

    /// <summary>The indexes of the sliver pairs that this sink keeps.</summary>
    public IEnumerable<SliverPairIndex> Pairs => Enumerable.Range(_first, _data.Length).Select(p => new SliverPairIndex(p));

    public Sliver[] Slivers => [.. _data.Select((data, i) => new Sliver(Axis.Primary, new SliverIndex(_first + i), _symbolSize, data))];

    /// <inheritdoc/>
    public void Write(SliverPairIndex pair, Axis axis, int offset, ReadOnlySpan<byte> bytes)
    {
        if (axis == Axis.Primary)
            bytes.CopyTo(_data[pair.Value - _first].AsSpan(offset));
    }
}

/// <summary>Discards slivers, so that only the encoder is measured.</summary>
internal sealed class DiscardingSliverSink : ISliverSink
{
    /// <inheritdoc/>
    public void Write(SliverPairIndex pair, Axis axis, int offset, ReadOnlySpan<byte> bytes) { }
}

/// <summary>Discards a decoded blob, and optionally compares it with the original first.</summary>
internal sealed class DiscardingBlobTarget(IBlobSource source) : IBlobTarget
{
    /// <summary>Whether written data is compared with the source.</summary>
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
