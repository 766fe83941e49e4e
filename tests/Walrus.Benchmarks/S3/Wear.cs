using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;

namespace Walrus.Benchmarks.S3;

/// <summary>
/// Measures what wears a machine out: the bytes that reach the block devices, and the wake-ups of an idle server. The data folder and each
/// disk need a file system of their own, because the kernel counts by device.
/// </summary>
internal static class Wear
{
    private const int Bytes = 200_000;

    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(60);

    /// <summary>Measures an idle server, and then single puts of 200 KB at one and at twenty a second.</summary>
    public static async Task MeasureAsync(S3UnderTest s3)
    {
        await WaitAsync(Rest);
        await MeasureIdleAsync(s3);
        foreach (int rate in new[] { 1, 20 })
            await MeasurePutsAsync(s3, rate);
    }

    /// <summary>Measures the share of a core that each process uses when it has nothing to do.</summary>
    public static async Task MeasureRestAsync(S3UnderTest s3)
    {
        await WaitAsync(Rest);
        (TimeSpan wall, TimeSpan[] cpu) = await s3.Meter.MeasureAsync(() => WaitAsync(Rest));
        S3Benchmark.Print("idle: share of a core for each process", s3.Meter.DescribeShares(cpu, wall), "", "", isMet: false);
    }

    /// <summary>Returns the bytes that the data folder's device, and the disks together, have written since they were attached.</summary>
    public static async Task<(long Ssd, long Disks)> CountWrittenAsync(S3UnderTest s3)
    {
        await Process.RunAsync("sync");
        return (CountWritten(s3.Server.Folder), Directory.GetDirectories(s3.Options.Disks!).Sum(CountWritten));
    }

    public static async Task PrintWrittenAsync(S3UnderTest s3, string subject, (long Ssd, long Disks) before, long bytes)
    {
        (long ssd, long disks) = await CountWrittenAsync(s3);
        double onSsd = (double)(ssd - before.Ssd) / bytes, all = onSsd + (double)(disks - before.Disks) / bytes;
        double goal = Directory.GetDirectories(s3.Options.Disks!).Length > 4 ? 12 : 9.5;
        S3Benchmark.Print($"{subject}: bytes written for each byte", $"{all:F1}", "", $"≤ {goal}", all <= goal);
        S3Benchmark.Print($"{subject}: the SSD's share", $"{onSsd:F1}", "", "≤ 2", onSsd <= 2);
    }

    private static async Task MeasureIdleAsync(S3UnderTest s3)
    {
        (long ssd, long disks) = await CountWrittenAsync(s3);
        (Dictionary<string, long> before, TimeSpan cpu) = (CountWakeUps(s3.Server.ProcessId), s3.Server.CpuTime);
        await WaitAsync(Rest);
        double wakeUps = CountWakeUps(s3.Server.ProcessId).Sum(thread => thread.Value - before.GetValueOrDefault(thread.Key));
        double share = (s3.Server.CpuTime - cpu) / Rest, perDay = TimeSpan.FromDays(1) / Rest / 1e9;
        (long ssdAfter, long disksAfter) = await CountWrittenAsync(s3);
        string rest = $"{share:P1} of a core; GB a day: SSD {(ssdAfter - ssd) * perDay:F2}, disks {(disksAfter - disks) * perDay:F2}";
        double rate = wakeUps / Rest.TotalSeconds;
        S3Benchmark.Print("idle: wake-ups a second", $"{rate:F0}", rest, "≤ 60", rate <= 60);
    }

    private static async Task MeasurePutsAsync(S3UnderTest s3, int rate)
    {
        byte[] content = RandomNumberGenerator.GetBytes(Bytes);
        (long Ssd, long Disks) before = await CountWrittenAsync(s3);
        int puts = rate * s3.Options.SteadySeconds;
        using PeriodicTimer pace = new(TimeSpan.FromSeconds(1) / rate);
        for (int put = 0; put < puts && await pace.WaitForNextTickAsync(); put++)
            await s3.PutAsync($"/bench/{Guid.NewGuid():N}", new ByteArrayContent(content));
        await PrintWrittenAsync(s3, $"put-200k, {rate} a second", before, (long)puts * Bytes);
    }

    private static async Task WaitAsync(TimeSpan time)
    {
        using PeriodicTimer timer = new(time);
        await timer.WaitForNextTickAsync();
    }

    private static long CountWritten(string folder)
    {
        const int SectorBytes = 512, WrittenColumn = 6;
        string device = File.ReadLines("/proc/self/mountinfo").Select(static line => line.Split(' '))
            .Where(mount => $"{Path.GetFullPath(folder)}/".StartsWith($"{mount[4].TrimEnd('/')}/", StringComparison.Ordinal))
            .MaxBy(static mount => mount[4].Length)![2];
        string[] counters = File.ReadAllText($"/sys/dev/block/{device}/stat").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return long.Parse(counters[WrittenColumn], CultureInfo.InvariantCulture) * SectorBytes;
    }

    /// <summary>Returns how often each thread has gone to sleep. Threads that have ended meanwhile are missing.</summary>
    private static Dictionary<string, long> CountWakeUps(int process) => Directory.GetDirectories($"/proc/{process}/task").ToDictionary(
        static thread => thread,
        static thread => File.ReadLines($"{thread}/status")
            .Where(static line => line.StartsWith("voluntary_ctxt_switches:", StringComparison.Ordinal))
            .Sum(static line => long.Parse(line.Split(':')[1], CultureInfo.InvariantCulture)));
}
