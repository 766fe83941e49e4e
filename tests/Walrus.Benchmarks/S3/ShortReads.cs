using System.Security.Cryptography;

namespace Walrus.Benchmarks.S3;

/// <summary>Compares packed files and short ranges of a compact bucket with those of a full one. Every timed read uses the disk.</summary>
internal static class ShortReads
{
    private const int Files = 1000, FileBytes = 4000, LargeBytes = 100_000_000, RangeBytes = 64 << 10;
    private const int WarmUpReads = 1500, ReadsPerRound = 100, Rounds = 3;
    private const double Goal = 1.5;

    // Each bucket is named after its encoding.
    private static readonly string[] Buckets = ["compact", "full"];

    public static async Task MeasureAsync(S3UnderTest s3)
    {
        byte[][] files = [.. Enumerable.Range(0, Files).Select(static _ => RandomNumberGenerator.GetBytes(FileBytes))];
        byte[] large = RandomNumberGenerator.GetBytes(LargeBytes);
        foreach (string bucket in Buckets)
        {
            await s3.CreateBucketAsync(bucket, encoding: bucket);
            await s3.PutAsync($"/{bucket}/large", new ByteArrayContent(large));
            await Ratios.RepeatAsync(Files, inFlight: 8, file => s3.PutAsync($"/{bucket}/{file}", new ByteArrayContent(files[file])));
        }

        await s3.Server.MeasureAsync(s3.PackAsync);
        await s3.RequireNoFallbackAsync("compact");
        await CompareAsync(s3, "a packed file of 4 KB", bucket =>
        {
            int file = Random.Shared.Next(Files);
            return s3.ReadAsync($"/{bucket}/{file}", files[file]);
        });
        await CompareAsync(s3, "64 KiB of 100 MB", bucket =>
        {
            int start = Random.Shared.Next(LargeBytes - RangeBytes);
            return s3.ReadAsync($"/{bucket}/large", large, start..(start + RangeBytes));
        });
    }

    private static async Task CompareAsync(S3UnderTest s3, string subject, Func<string, Task> read)
    {
        await s3.Server.MeasureAsync(() => Ratios.RepeatAsync(2 * WarmUpReads, inFlight: 2, index => read(Buckets[index % 2])));
        WalrusSide side = new(s3);
        List<double> compactRounds = [], fullRounds = [];
        for (int round = 0; round < Rounds; round++)
        {
            compactRounds.Add(await MeasureRoundAsync("compact"));
            fullRounds.Add(await MeasureRoundAsync("full"));
        }

        double compact = compactRounds.Order().ElementAt(Rounds / 2), full = fullRounds.Order().ElementAt(Rounds / 2);
        S3Benchmark.Print(
            $"{subject}, median ms", $"{compact:F2}, {compact / full:F2} times", $"a full bucket: {full:F2}",
            $"≤ {Goal} times", compact <= Goal * full);

        async Task<double> MeasureRoundAsync(string bucket)
        {
            List<TimeSpan> times = [];
            while (times.Count < ReadsPerRound)
            {
                side.Uncache();
                times.Add(await S3UnderTest.TimeAsync(() => read(bucket)));
            }

            return S3Benchmark.MedianMs(times);
        }
    }
}
