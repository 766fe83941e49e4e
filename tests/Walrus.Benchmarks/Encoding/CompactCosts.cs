using System.Diagnostics;
using System.Globalization;
using Walrus.Core.Compact;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Support.Blobs;

namespace Walrus.Benchmarks.Encoding;

/// <summary>Measures the space and the time of the compact encoding on one thread, and prints the table of its specification.</summary>
internal static class CompactCosts
{
    private static readonly TimeSpan Duration = TimeSpan.FromMilliseconds(300);

    private static readonly (int Shards, int Size)[] Cases =
    [
        (10, 1_000_000), (301, 100_000), (301, 200_000), (301, 1_000_000), (301, 8 << 20), (301, 25 << 20),
        (1000, 1_000_000), (1000, 25 << 20),
    ];

    public static int Run()
    {
        // The first measurement only gives the JIT time to optimize the code.
        Measure(new RedStuffParameters(301), 4_000_000);
        Console.WriteLine("| shards | bytes | space | RS2 space | RS2 encode | encode | verify | read | read, f lost | rebuild |");
        foreach ((int shards, int size) in Cases)
        {
            double[] figures = Measure(new RedStuffParameters(shards), size);
            string cells = string.Join(" | ", figures.Select(static figure => figure.ToString("F2", CultureInfo.InvariantCulture)));
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"| {shards} | {size:N0} | {cells} |"));
        }

        return 0;
    }

    private static double[] Measure(RedStuffParameters parameters, int size)
    {
        byte[] bytes = new byte[size];
        new Random(size).NextBytes(bytes);
        MemoryBlobSource source = new(bytes);
        MemorySliverSink fullSink = new(parameters, size);
        MemorySliverSink sink = new(parameters, size, EncodingType.Compact, pairs: null);
        BlobEncoder encoder = new(parameters) { EncodingType = EncodingType.Compact };
        VerifiedBlobMetadata metadata = encoder.Encode(source, sink);
        SliverPairIndex[] pairs = [.. Enumerable.Range(0, parameters.Shards).Select(static pair => new SliverPairIndex(pair))];
        Sliver[] columns = Array.ConvertAll(pairs, pair => sink[pair, Axis.Primary]);
        Sliver[] survivors = [.. columns.Where(static column => column.Index.Value % 3 != 1)];
        int lost = parameters.Shards / 10;
        byte[] rows = new byte[metadata.Geometry.Rows * metadata.Geometry.RowLength];
        return
        [
            (double)metadata.Geometry.EncodedLength / size,
            (double)parameters.EncodedLength(size) / size,
            BestMilliseconds(() => new BlobEncoder(parameters).Encode(source, fullSink)),
            BestMilliseconds(() => encoder.Encode(source, sink)),
            BestMilliseconds(() => SliverVerifier.Check(columns, metadata)),
            BestMilliseconds(() => CompactRows.TryDecode(metadata, firstRow: 0, columns, rows)),
            BestMilliseconds(() => CompactRows.TryDecode(metadata, firstRow: 0, survivors, rows)),
            BestMilliseconds(() => CompactRepair.TryRebuild(metadata, columns[lost..], pairs[..lost], sink)),
        ];
    }

    private static double BestMilliseconds(Action work)
    {
        double best = double.MaxValue;
        long began = Stopwatch.GetTimestamp();
        for (int run = 0; run < 3 || Stopwatch.GetElapsedTime(began) < Duration; run++)
        {
            long started = Stopwatch.GetTimestamp();
            work();
            best = Math.Min(best, Stopwatch.GetElapsedTime(started).TotalMilliseconds);
        }

        return best;
    }
}
