using System.Diagnostics;
using System.Security.Cryptography;
using Walrus.Benchmarks.Network;

namespace Walrus.Benchmarks.S3;

/// <summary>Measures how failed nodes and a busy machine affect large downloads. All downloaded data is verified.</summary>
internal static class Downloads
{
    private const int Rounds = 3, Megabyte = 1_000_000, Bytes = 400 * Megabyte, Files = 400;

    /// <summary>The order in which nodes are stopped. Real failures are random, so the first three nodes are not adjacent.</summary>
    public static readonly int[] Failing = [1, 4, 8, 2, 6, 9];

    /// <summary>Compares the server's CPU time for a 400 MB download with three nodes down and with all nodes up.</summary>
    public static async Task CompareAsync(S3UnderTest s3)
    {
        Download[] downloads = [await UploadByAwsAsync(s3, Bytes), await StoreBlobAsync(s3), await PublishAsync(s3)];
        await s3.Server.RestartAsync();
        Figure[] healthy = await MeasureAsync(s3, downloads);
        await s3.Server.RestartAsync();
        await StopAsync(s3, nodes: 3);
        foreach ((Download download, Figure gone, Figure before) in downloads.Zip(await MeasureAsync(s3, downloads), healthy))
        {
            S3Benchmark.Print(
                $"three gone: {download.Name}", $"{gone}, {gone.ProcessorMs / before.ProcessorMs:F2} times", $"none gone: {before}",
                "≤ 2 times, < 900 MB", gone.ProcessorMs <= 2 * before.ProcessorMs && gone.PeakMegabytes < 900);
        }
    }

    /// <summary>
    /// Downloads 1 GiB ten times, two at a time, with six nodes down and eight busy-looping processes. Any failure ends the run.
    /// </summary>
    public static async Task OverloadAsync(S3UnderTest s3)
    {
        Download download = await UploadByAwsAsync(s3, 1 << 30);
        await StopAsync(s3, nodes: 6);
        Process[] busy = [.. Enumerable.Range(0, 8).Select(static _ => Process.Start("sh", ["-c", "while :; do :; done"]))];
        try
        {
            s3.Server.ResetPeakMemory();
            TimeSpan time = await S3UnderTest.TimeAsync(() => Ratios.RepeatAsync(count: 10, inFlight: 2, _ => download.RunAsync()));
            S3Benchmark.Print(
                "six gone, eight busy processes: ten downloads of 1 GiB", $"all succeeded in {time.TotalSeconds:F0} s",
                $"peak memory: {s3.Server.PeakMemory() / Megabyte} MB", "all succeed", isMet: true);
        }
        finally
        {
            foreach (Process process in busy)
            {
                process.Kill();
                process.Dispose();
            }
        }
    }

    private static async Task StopAsync(S3UnderTest s3, int nodes)
    {
        foreach (int node in Failing.Take(nodes))
            await s3.Server.SwitchAsync(node, "stop");
    }

    /// <summary>
    /// Measures each download with a cold page cache, after a warm-up round. The peak memory includes the earlier downloads.
    /// </summary>
    private static async Task<Figure[]> MeasureAsync(S3UnderTest s3, Download[] downloads)
    {
        List<Figure> figures = [];
        foreach (Download download in downloads)
        {
            List<TimeSpan> times = [];
            for (int round = 0; round <= Rounds; round++)
            {
                new WalrusSide(s3).Uncache();
                times.Add((await s3.Server.MeasureAsync(download.RunAsync)).Cpu);
            }

            figures.Add(new Figure(S3Benchmark.MedianMs(times[1..]), s3.Server.PeakMemory() / Megabyte));
        }

        return [.. figures];
    }

    private static async Task<Download> UploadByAwsAsync(S3UnderTest s3, int length)
    {
        DirectoryInfo home = Directory.CreateDirectory(Path.Combine(s3.Server.Folder, "aws"));
        byte[] content = RandomNumberGenerator.GetBytes(length), digest = SHA256.HashData(content);
        await File.WriteAllBytesAsync(Path.Combine(home.FullName, "file"), content);
        await TreeSync.RunAwsAsync(s3, home, "cp", "--only-show-errors", "file", "s3://bench/file");
        return new Download("`aws s3 cp`", async () =>
        {
            string copy = Path.Combine(home.FullName, Path.GetRandomFileName());
            await TreeSync.RunAwsAsync(s3, home, "cp", "--only-show-errors", "s3://bench/file", copy);
            await using FileStream file = new(copy, FileMode.Open, FileAccess.Read, FileShare.Read, 1 << 20, FileOptions.DeleteOnClose);
            RequireSame(digest, await SHA256.HashDataAsync(file));
        });
    }

    private static async Task<Download> StoreBlobAsync(S3UnderTest s3)
    {
        BlobLoad blob = new(s3.Server.Gateway, Bytes);
        await blob.StoreAsync(count: 1, inFlight: 1);
        return new Download("`/v1/blobs`", () => blob.ReadOneAsync(blob: 0, times: 1));
    }

    private static async Task<Download> PublishAsync(S3UnderTest s3)
    {
        byte[][] files = [.. Enumerable.Range(0, Files).Select(static _ => RandomNumberGenerator.GetBytes(Bytes / Files))];
        using WalrusClient walrus = new(s3.Server.Gateway.BaseAddress!);
        PublishedCollection collection =
            await walrus.Collections.PublishAsync(files.Select(static (file, index) => CollectionFile.FromBytes($"{index:D3}", file)));
        return new Download($"a collection of {Files} files", () => Ratios.RepeatAsync(Files, inFlight: 8, async index => RequireSame(
            files[index],
            await s3.Server.Gateway.GetByteArrayAsync(new Uri($"/v1/collections/{collection.Id}/{index:D3}", UriKind.Relative)))));
    }

    private static void RequireSame(byte[] expected, byte[] actual)
    {
        if (!expected.AsSpan().SequenceEqual(actual))
            throw new InvalidOperationException("A read returned other bytes than were stored.");
    }

    private sealed record Download(string Name, Func<Task> RunAsync);

    private sealed record Figure(double ProcessorMs, long PeakMegabytes)
    {
        public override string ToString() => $"{ProcessorMs:F0} ms of processor time, {PeakMegabytes} MB";
    }
}
