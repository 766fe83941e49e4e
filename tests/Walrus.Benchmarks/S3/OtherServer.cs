using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography;

namespace Walrus.Benchmarks.S3;

/// <summary>
/// Compares PUT and GET requests of various sizes with any other S3 server, alternating between the servers. The content is random, and all
/// reads are verified. The goals are ratios to MinIO with ten drives, or with four processes beside a cluster.
/// </summary>
internal static class OtherServer
{
    private const int Rounds = 3, Kilobyte = 1000, Megabyte = 1_000_000, Mebibyte = 1 << 20;

    // Small objects come last, because they are packed in the background a minute later.
    private static readonly Load[] Loads =
    [
        new("put-200k", 200 * Kilobyte, Count: 100, InFlight: 1, Goal: 3, CompactGoal: 0.9, ClusterGoal: 1),
        new("put-300k", 300 * Kilobyte, Count: 100, InFlight: 1, Goal: 3, CompactGoal: 1.5, ClusterGoal: 2),
        new("put-1m", Megabyte, Count: 60, InFlight: 1, Goal: 2.5, CompactGoal: 1.2, ClusterGoal: 2),
        new("get-1m", Megabyte, Count: 60, InFlight: 1, Goal: 1, CompactGoal: 1.1) { Passes = 5 },
        new("get-300k-first", 300 * Kilobyte, Count: 100, InFlight: 1, Goal: 1.2) { IsFirstRead = true },
        new("get-3m-first", 3 * Megabyte, Count: 30, InFlight: 1, Goal: 1.2) { IsFirstRead = true },
        new("get-20m-first", 20 * Megabyte, Count: 7, InFlight: 1, Goal: 1.2) { IsFirstRead = true },
        new("put-200k-x16", 200 * Kilobyte, Count: 256, InFlight: 16, Goal: 1.3, CompactGoal: 2),
        new("put-8m-x8", 8 * Mebibyte, Count: 24, InFlight: 8, Goal: 0.45, CompactGoal: 0.9, ClusterGoal: 0.7),
        new("get-8m-x8", 8 * Mebibyte, Count: 24, InFlight: 8, Goal: 0.9, CompactGoal: 0.9, ClusterGoal: 0.85) { Passes = 4 },
        new("get-range-64k", 8 * Mebibyte, Count: 24, InFlight: 1, Goal: 1.1, ClusterGoal: 1.2) { Passes = 40, RangeBytes = 64 << 10 },
        new("put-100m", 100 * Megabyte, Count: 3, InFlight: 1, Goal: 2, CompactGoal: 1.1),
        new("put-1k", Kilobyte, Count: 300, InFlight: 1, Goal: 0.6),
        new("put-1k-x32", Kilobyte, Count: 1000, InFlight: 32, Goal: 8),
        new("get-1k-x32", Kilobyte, Count: 1000, InFlight: 32, Goal: 1) { Passes = 4 },
    ];

    // These are the first requests after the start, as a user of Aspire or of the tool sees them.
    private static readonly Load YoungPuts = new("put-1m-young", Megabyte, Count: 100, InFlight: 1, Goal: 6) { IsYoung = true };

    public static string[] LoadNames { get; } = [YoungPuts.Name, .. Loads.Select(static load => load.Name)];

    public static (string KeyId, string Secret)? Credentials =>
        Environment.GetEnvironmentVariable("AWS_ACCESS_KEY_ID") is { } keyId
        && Environment.GetEnvironmentVariable("AWS_SECRET_ACCESS_KEY") is { } secret ? (keyId, secret) : null;

    public static async Task MeasureAsync(S3UnderTest s3)
    {
        S3BenchmarkOptions options = s3.Options;
        using ThinS3Client client = new(options.Other!, Credentials!.Value.KeyId, Credentials.Value.Secret);
        await using S3UnderTest? baseline = options.Baseline is null ? null : await s3.StartBaselineAsync();
        Side other = new(client, options);
        List<Side> sides = [new(s3), other];
        if (baseline is not null)
            sides.Add(new Side(baseline));

        await client.PutAsync($"/{other.Bucket}");
        try
        {
            if (options.Loads.Contains(YoungPuts.Name))
            {
                // The server that has started last would still be compiling while the first is measured.
                foreach (Side side in sides)
                    await side.WaitUntilIdleAsync();
                await CompareAsync(YoungPuts, sides);
            }

            Load[] loads = [.. Loads.Where(load => options.Loads.Contains(load.Name))];
            foreach (Side side in loads is [] ? [] : sides)
                await side.WarmUpAsync();
            foreach (Load load in loads)
            {
                // Earlier objects are deleted, because merging them in the background would slow down both servers.
                foreach (Side side in sides)
                    await side.DeleteObjectsAsync();
                await CompareAsync(load with { Goal = load.GoalFor(options) }, sides);
                if (options.HasColumns)
                    await s3.RequireNoFallbackAsync("bench");
            }
        }
        finally
        {
            await other.DeleteBucketAsync();
        }

        string memory = s3.Cluster is { } cluster ? await cluster.DescribePeakMemoryAsync() : $"{s3.Server.PeakMemory() / Megabyte} MB";
        Console.WriteLine($"\nPeak memory: {memory}");
        if (baseline is not null)
            Console.WriteLine($"Peak memory of the baseline: {baseline.Server.PeakMemory() / Megabyte} MB");
    }

    /// <summary>
    /// Puts one object of 200 KB after another, so that the mean includes packing, snapshots and new logs. The other server has no such
    /// background work, and runs for a tenth of the time.
    /// </summary>
    public static async Task MeasureSteadyAsync(S3UnderTest s3)
    {
        const int Bytes = 200 * Kilobyte;
        using ThinS3Client client = new(s3.Options.Other!, Credentials!.Value.KeyId, Credentials.Value.Secret);
        Side own = new(s3), other = new(client, s3.Options);
        TimeSpan time = TimeSpan.FromSeconds(s3.Options.SteadySeconds);
        await client.PutAsync($"/{other.Bucket}");
        try
        {
            await other.WarmUpAsync();
            (Figure beside, _) = await other.StreamAsync(Bytes, time / 10);
            await own.WarmUpAsync();
            (long, long)? written = s3.Options.Disks is null ? null : await Wear.CountWrittenAsync(s3);
            long logBytes = s3.Cluster is null ? 0 : (await s3.Cluster.MeasureDatabaseAsync()).Log;
            (Figure figure, long puts) = await own.StreamAsync(Bytes, time);
            (double ratio, string subject) = (figure.Value / beside.Value, $"put-200k for {time.TotalSeconds} s");
            S3Benchmark.Print($"{subject}, mean ms", $"{figure}, {ratio:F2} times", $"other: {beside}", "≤ 1 times", ratio <= 1);
            if (written is { } before)
                await Wear.PrintWrittenAsync(s3, subject, before, puts * Bytes);
            if (s3.Cluster is not null && await s3.Cluster.MeasureDatabaseAsync() is var (log, tables))
            {
                string perByte = $"{(double)(log - logBytes) / (puts * Bytes):F2}", size = $"its tables: {tables / Megabyte} MB";
                S3Benchmark.Print($"{subject}: bytes in PostgreSQL's log for each byte", perByte, size, "", isMet: false);
            }
        }
        finally
        {
            await other.DeleteBucketAsync();
        }
    }

    private static async Task CompareAsync(Load load, List<Side> sides)
    {
        byte[][] contents = [.. Enumerable.Range(0, load.Count).Select(_ => RandomNumberGenerator.GetBytes(load.Bytes))];
        List<Figure>[] figures = [.. sides.Select(static _ => new List<Figure>())];
        for (int round = 0; round <= (load.IsYoung ? 0 : Rounds); round++)
        {
            foreach ((Side side, List<Figure> results) in sides.Zip(figures))
                results.Add(await side.RunAsync(load, contents));
        }

        // The first round is a warm-up and is not counted.
        Figure[] medians =
            [.. figures.Select(all => load.IsYoung ? all[0] : all.Skip(1).OrderBy(static one => one.Value).ElementAt(Rounds / 2))];
        double ratio = medians[0].Value / medians[1].Value;
        string beside = $"other: {medians[1]}"
            + (medians is [_, _, var old] ? $"; baseline: {old}, {medians[0].Value / old.Value:F2} times" : "");
        S3Benchmark.Print(
            $"{load.Name}, {load.Unit}", $"{medians[0]}, {ratio:F2} times", beside,
            $"{(load.IsRate ? '≥' : '≤')} {load.Goal} times", load.IsRate ? ratio >= load.Goal : ratio <= load.Goal);
    }

    private sealed record Load(
        string Name, int Bytes, int Count, int InFlight, double Goal, double? CompactGoal = null, double? ClusterGoal = null)
    {
        /// <summary>The number of times that each object is read in a round.</summary>
        public int Passes { get; init; } = 1;

        /// <summary>The length of the range that each read asks for at a random offset, or null for the whole object.</summary>
        public int? RangeBytes { get; init; }

        /// <summary>Whether the load runs once, before the warm-up.</summary>
        public bool IsYoung { get; init; }

        /// <summary>Whether each round reads objects that have just been stored, and never been read.</summary>
        public bool IsFirstRead { get; init; }

        public bool IsRead => Name.StartsWith("get", StringComparison.Ordinal);

        public bool IsRate => InFlight > 1;

        public string Unit => IsRate ? "a second" : IsYoung ? "mean ms" : "median ms";

        public double GoalFor(S3BenchmarkOptions options) =>
            (options.Postgres is null ? null : ClusterGoal) ?? (options.HasColumns ? CompactGoal : null) ?? Goal;

        public Range? PickRange() =>
            RangeBytes is { } length && Random.Shared.Next(Bytes - length) is var start ? start..(start + length) : null;
    }

    /// <summary>The requests per second or the median latency in milliseconds, and the server's CPU time per request.</summary>
    private readonly record struct Figure(double Value, string Cpu)
    {
        public override string ToString() => $"{Value:F1}{Cpu}";
    }

    private sealed class Side(ThinS3Client client, string bucket, CpuMeter meter)
    {
        private readonly ConcurrentQueue<string> _paths = [];
        private readonly Dictionary<int, string[]> _readable = [];

        public Side(S3UnderTest own) : this(own, "bench", own.Meter) { }

        public Side(ThinS3Client other, S3BenchmarkOptions options)
            : this(other, $"walrus-benchmark-{Guid.NewGuid():N}", options.OtherProcesses is [] ? new() : new(("", options.OtherProcesses)))
        {
        }

        public string Bucket => bucket;

        /// <summary>
        /// Warms up the server. The JIT optimizes a method after 400 calls, which a long-running server has far exceeded.
        /// </summary>
        public async Task WarmUpAsync()
        {
            await WarmUpAsync(new("warm-up", 200 * Kilobyte, Count: 600, InFlight: 2, Goal: 0));
            await WarmUpAsync(new("warm-up", Megabyte, Count: 1200, InFlight: 1, Goal: 0));
        }

        public Task WaitUntilIdleAsync() => meter.MeasureAsync(static () => Task.CompletedTask);

        public async Task<Figure> RunAsync(Load load, byte[][] contents)
        {
            string[] paths = load.IsRead ? await StoreOnceAsync(load, contents) : NewPaths(load);
            var times = new TimeSpan[load.Count * load.Passes];
            (TimeSpan wall, TimeSpan[] cpu) = await meter.MeasureAsync(() => Ratios.RepeatAsync(times.Length, load.InFlight, TimeAsync));
            double value = load.IsRate ? times.Length / wall.TotalSeconds
                : load.IsYoung ? wall.TotalMilliseconds / times.Length
                : S3Benchmark.MedianMs(times);
            return new Figure(value, meter.Describe(cpu, times.Length));

            async Task TimeAsync(int request) => times[request] = await S3UnderTest.TimeAsync(() => SendAsync(request % load.Count));

            Task SendAsync(int index) =>
                load.IsRead ? client.ReadAsync(paths[index], contents[index], load.PickRange()) : PutAsync(paths[index], contents[index]);
        }

        public async Task<(Figure Mean, long Puts)> StreamAsync(int bytes, TimeSpan time)
        {
            (byte[] content, long puts) = (RandomNumberGenerator.GetBytes(bytes), 0);
            (TimeSpan wall, TimeSpan[] cpu) = await meter.MeasureAsync(async () =>
            {
                for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < time; puts++)
                    await PutAsync($"/{bucket}/{Guid.NewGuid():N}", content);
            });
            return (new Figure(wall.TotalMilliseconds / puts, meter.Describe(cpu, puts)), puts);
        }

        public async Task DeleteObjectsAsync()
        {
            string[] paths = [.. _paths];
            _paths.Clear();
            _readable.Clear();
            await Ratios.RepeatAsync(
                paths.Length, inFlight: 16, async index => (await client.SendAsync(HttpMethod.Delete, paths[index])).Dispose());
        }

        public async Task DeleteBucketAsync()
        {
            await DeleteObjectsAsync();
            (await client.SendAsync(HttpMethod.Delete, $"/{bucket}")).Dispose();
        }

        private async Task WarmUpAsync(Load load)
        {
            (string[] paths, byte[] content) = (NewPaths(load), RandomNumberGenerator.GetBytes(load.Bytes));
            await meter.MeasureAsync(() => Ratios.RepeatAsync(load.Count, load.InFlight, async index =>
            {
                await PutAsync(paths[index], content);
                await client.ReadAsync(paths[index], content);
            }));
        }

        private async Task<string[]> StoreOnceAsync(Load load, byte[][] contents)
        {
            if (!load.IsFirstRead && _readable.TryGetValue(load.Bytes, out string[]? stored))
                return stored;
            string[] paths = NewPaths(load);
            await meter.MeasureAsync(() => Ratios.RepeatAsync(load.Count, load.InFlight, index => PutAsync(paths[index], contents[index])));

            // Objects spend most of their lives in packs, where they cost more to read than in the database.
            if (client is S3UnderTest own && !load.IsFirstRead)
                await meter.MeasureAsync(own.PackAsync);
            return _readable[load.Bytes] = paths;
        }

        private string[] NewPaths(Load load) => [.. Enumerable.Range(0, load.Count).Select(_ => $"/{bucket}/{Guid.NewGuid():N}")];

        private Task PutAsync(string path, byte[] content)
        {
            _paths.Enqueue(path);
            return client.PutAsync(path, new ByteArrayContent(content));
        }
    }
}
