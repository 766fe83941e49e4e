using System.Diagnostics;
using System.Globalization;
using Walrus.Client.Work;
using Walrus.Core.Challenges;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Node.Challenges;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;

namespace Walrus.Benchmarks.Challenges;

/// <summary>
/// Measures the cost of answering a challenge round from an on-disk store, for one shard and for one node (proof of storage 7).
/// </summary>
internal static class ChallengeCosts
{
    private const int Rounds = 3;

    // Each entry has the total shard count, the shards per node, the number of challenged blobs and their size.
    private static readonly (int Shards, int OfNode, int Blobs, long BlobSize)[] Networks =
        [(10, 1, 11, 1_000_000), (301, 30, 100, 1_000_000), (1000, 10, 1024, 10_000_000)];

    /// <summary>Runs the benchmark. The optional argument is the folder to use instead of a temporary one.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        string folder = args.Length > 0 ? Path.GetFullPath(args[0]) : Directory.CreateTempSubdirectory("walrus-challenge-").FullName;
        Console.WriteLine($"{folder}: {Environment.ProcessorCount} processors; best of {Rounds} rounds");
        Console.WriteLine("shards  blobs  answering  processor ms  elapsed ms    reads    MB read  MB hashed");
        foreach ((int shards, int ofNode, int blobs, long blobSize) in Networks)
        {
            string place = Path.Combine(folder, $"{shards}");
            await using (EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(place))
            {
                RedStuffParameters parameters = new(shards);
                BlobId[] challenged = await FillAsync(store, parameters, ofNode, blobs, blobSize);
                foreach (int answering in new[] { 1, ofNode }.Distinct())
                    await MeasureAsync(store, parameters, challenged, answering);
            }

            Directory.Delete(place, recursive: true);
        }

        return 0;
    }

    /// <summary>
    /// Fills the store with random slivers. Any sequence of symbols is a valid input to the code, so no blob has to be encoded.
    /// </summary>
    private static async Task<BlobId[]> FillAsync(
        EmbeddedSliverStore store, RedStuffParameters parameters, int shards, int count, long blobSize)
    {
        Random random = new(1);
        int symbolSize = parameters.SymbolSize(blobSize);
        BlobId[] blobs = [.. Enumerable.Range(0, count).Select(static i => new BlobId(Blake2b256.Hash(BitConverter.GetBytes(i)))).Order()];
        foreach (BlobId blob in blobs)
        {
            for (int shard = 0; shard < shards; shard++)
            {
                foreach (Axis axis in (Axis[])[Axis.Primary, Axis.Secondary])
                {
                    byte[] data = new byte[parameters.SymbolsPerSliver(axis) * symbolSize];
                    random.NextBytes(data);
                    SliverIndex index = parameters.SliverOf(parameters.PairOf(new ShardIndex(shard), blob), axis);
                    await store.PutSliverAsync(
                        new SliverKey(blob, new ShardIndex(shard), axis), new Sliver(axis, index, symbolSize, data).ToBytes());
                }
            }
        }

        await store.FlushAsync();
        return blobs;
    }

    private static async Task MeasureAsync(EmbeddedSliverStore store, RedStuffParameters parameters, BlobId[] blobs, int shards)
    {
        using BoundedWork work = new();
        ChallengeAnswerer answerer = new(store, parameters, work);
        ChallengeQuestion question =
            answerer.Ask(Blake2b256.Hash("seed"u8), blobs, _ => throw new InvalidOperationException("A sliver is missing."));
        Cost best = new(double.MaxValue, 0, 0, 0);
        for (int round = 0; round < Rounds; round++)
        {
            Cost before = Cost.Now();
            NodeAnswers answers = await answerer.AnswerAsync(
                question, [.. Enumerable.Range(0, shards).Select(static shard => new ShardIndex(shard))], _ => false, default);
            Cost cost = Cost.Now() - before;
            if (answers.Shards.Length != shards)
                throw new InvalidOperationException($"{shards - answers.Shards.Length} shards did not answer.");
            best = cost.ProcessorMs < best.ProcessorMs ? cost : best;
        }

        double hashed = (double)question.ValuesLength * parameters.Shards * shards / 1e6;
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{parameters.Shards,6} {blobs.Length,6} {shards,10} {best.ProcessorMs,13:F1} "
                + $"{best.ElapsedMs,11:F1} {best.Reads,8} {best.BytesRead / 1e6,10:F2} {hashed,10:F2}"));
    }

    /// <summary>The resource usage of this process. The read counts come from Linux's I/O accounting.</summary>
    private readonly record struct Cost(double ProcessorMs, double ElapsedMs, long Reads, long BytesRead)
    {
        public static Cost Now()
        {
            Dictionary<string, long> io = File.ReadLines("/proc/self/io").Select(static line => line.Split(": "))
                .ToDictionary(static pair => pair[0], static pair => long.Parse(pair[1], CultureInfo.InvariantCulture));
            return new Cost(
                Environment.CpuUsage.TotalTime.TotalMilliseconds,
                Stopwatch.GetTimestamp() * 1e3 / Stopwatch.Frequency, io["syscr"], io["rchar"]);
        }

        public static Cost operator -(Cost after, Cost before) => new(
            after.ProcessorMs - before.ProcessorMs, after.ElapsedMs - before.ElapsedMs,
            after.Reads - before.Reads, after.BytesRead - before.BytesRead);
    }
}
