using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Support.Blobs;

namespace Walrus.Core.Tests.Encoding;

/// <summary>
/// Checks that the encoder produces the same slivers when it accesses a sink's memory directly as when it writes to any other sink.
/// </summary>
public sealed class SliverMemoryTests
{
    // The first cases encode several columns per run. The others encode one column per run, in one or several slices. The last case of each
    // group has more sliver data than fits in the CPU caches.
    public static TheoryData<int, int> Blobs => new()
    {
        { 31, 2 }, { 31, 66 }, { 31, 512 }, { 200, 110 }, { 31, 514 }, { 31, 1024 }, { 31, 1026 }, { 31, 3000 }, { 31, 8780 },
    };

    [Theory, Scenario]
    [MemberData(nameof(Blobs))]
    public void Encoding_all_slivers_gives_the_same_result_with_either_kind_of_sink(int shards, int symbolSize)
    {
        RedStuffParameters parameters = new(shards);
        byte[] blob = Blob(parameters, symbolSize);
        foreach (BlobEncoder encoder in new[] { new BlobEncoder(parameters), new BlobEncoder(parameters) { MaxParity = 1 } })
        {
            foreach (int threads in new[] { 1, 3 })
            {
                EncodingOptions options = new() { MaxDegreeOfParallelism = threads };
                MemorySliverSink memory = new(parameters, blob.Length);
                Handed handed = new(new MemorySliverSink(parameters, blob.Length));
                VerifiedBlobMetadata inMemory = encoder.Encode(new MemoryBlobSource(blob), memory, options);
                VerifiedBlobMetadata asHanded = encoder.Encode(new MemoryBlobSource(blob), handed, options);
                Assert.Equal(encoder.ComputeMetadata(new MemoryBlobSource(blob)).BlobId, inMemory.BlobId);
                Assert.Equal(inMemory.BlobId, asHanded.BlobId);
                AssertSame(handed.Slivers, memory, Enumerable.Range(0, shards));
            }
        }
    }

    [Theory, Scenario]
    [MemberData(nameof(Blobs))]
    public void Encoding_selected_slivers_gives_the_same_result_with_either_kind_of_sink(int shards, int symbolSize)
    {
        RedStuffParameters parameters = new(shards);
        byte[] blob = Blob(parameters, symbolSize);
        foreach (int[] chosen in new int[][] { [3], [0, 12, 30], [.. Enumerable.Range(0, shards)] })
        {
            SliverPairIndex[] pairs = [.. chosen.Select(pair => new SliverPairIndex(pair))];
            MemorySliverSink memory = new(parameters, blob.Length, pairs);
            Handed handed = new(new MemorySliverSink(parameters, blob.Length, pairs));
            BlobEncoder encoder = new(parameters);
            encoder.EncodeSlivers(new MemoryBlobSource(blob), pairs, memory);
            encoder.EncodeSlivers(new MemoryBlobSource(blob), pairs, handed);
            AssertSame(handed.Slivers, memory, chosen);
        }
    }

    private static void AssertSame(MemorySliverSink expected, MemorySliverSink actual, IEnumerable<int> pairs)
    {
        foreach (SliverPairIndex pair in pairs.Select(pair => new SliverPairIndex(pair)))
        {
            foreach (Axis axis in new[] { Axis.Primary, Axis.Secondary })
                Assert.True(expected[pair, axis].Data.Span.SequenceEqual(actual[pair, axis].Data.Span), $"{axis} of pair {pair}");
        }
    }

    // Creates a random blob with the given symbol size. The blob is one byte too short to fill its last symbol.
    private static byte[] Blob(RedStuffParameters parameters, int symbolSize)
    {
        byte[] bytes = new byte[parameters.SourceSymbols * symbolSize - 1];
        new Random(symbolSize).NextBytes(bytes);
        Assert.Equal(symbolSize, parameters.SymbolSize(bytes.Length));
        return bytes;
    }

    /// <summary>Wraps an in-memory sink so that the encoder treats it as an ordinary sink.</summary>
    private sealed class Handed(MemorySliverSink slivers) : ISliverSink
    {
        public MemorySliverSink Slivers => slivers;

        public void Write(SliverPairIndex pair, Axis axis, int offset, ReadOnlySpan<byte> bytes) =>
            ((ISliverSink)slivers).Write(pair, axis, offset, bytes);
    }
}
