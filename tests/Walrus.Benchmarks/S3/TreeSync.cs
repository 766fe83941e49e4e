using System.Diagnostics;
using System.Security.Cryptography;
using Walrus.Benchmarks.Network;
using Walrus.Client.Ledger;
using Walrus.Client.S3;
using Walrus.Core.Encoding;
using Walrus.Core.Parameters;
using Walrus.Core.Quilts;

namespace Walrus.Benchmarks.S3;

/// <summary>
/// Measures how long <c>aws s3 sync</c> takes for many small files, and how much network storage they use ten minutes later.
/// </summary>
internal static class TreeSync
{
    public static async Task MeasureAsync(S3UnderTest s3)
    {
        Random sizes = new(1);
        byte[][] files = [.. Enumerable.Range(0, 2000).Select(_ => RandomNumberGenerator.GetBytes(sizes.Next(1000, 50_001)))];
        DirectoryInfo tree = Directory.CreateDirectory(Path.Combine(s3.Server.Folder, "client", "tree"));
        foreach ((int index, byte[] bytes) in files.Index())
            await File.WriteAllBytesAsync(Path.Combine(tree.FullName, $"{index}"), bytes);
        await RunAwsAsync(s3, tree.Parent!, "mb", "s3://tree");
        await s3.Server.MeasureAsync(() => s3.StoreSmallAsync(5000, inFlight: 10, key: "warm-up"));

        ServerCost cost =
            await s3.Server.MeasureAsync(() => RunAwsAsync(s3, tree.Parent!, "sync", "--only-show-errors", "tree", "s3://tree"));
        S3Benchmark.Print(
            "`aws s3 sync`, 2000 files of 1 to 50 KB", $"{cost.Wall.TotalSeconds:F1} s",
            $"the server's processor time: {cost.Cpu.TotalSeconds:F1} s", "≤ 10 s",
            cost.Wall.TotalSeconds <= 10);

        // Advance the clock by ten minutes, in steps that match the interval of the background maintenance.
        for (int step = 0; step < 60; step++)
            (await s3.Server.Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { seconds = 10 })).EnsureSuccessStatusCode().Dispose();
        S3BucketBody bucket = (await s3.GetStatusAsync()).Buckets.Single(static bucket => bucket.Name == "tree");
        if (bucket.WaitingFiles > 0)
            throw new InvalidOperationException($"{bucket.WaitingFiles} files are not packed after ten minutes.");

        double units = bucket.CostPerEpoch / (await new LedgerClient(s3.Server.Gateway).GetInfoAsync()).StoragePrice;
        long full = CountUnitsOfFullQuilts(new RedStuffParameters(s3.Options.Shards), files);
        S3Benchmark.Print(
            "their space ten minutes later", $"{units} MiB, {units / full:F2} times",
            $"full quilts, sorted by size: {full} MiB", "≤ 1.5 times", units <= 1.5 * full);
    }

    private static long CountUnitsOfFullQuilts(RedStuffParameters parameters, byte[][] files) => files
        .OrderBy(static file => file.Length)
        .Select(static (file, index) => new QuiltInput($"{index}", new MemoryBlobSource(file)))
        .Chunk(parameters.SecondarySymbols - 1)
        .Sum(inputs => RedStuffParameters.StorageUnits(parameters.EncodedLength(Quilt.Build(parameters, inputs).Length)));

    public static async Task RunAwsAsync(S3UnderTest s3, DirectoryInfo home, params string[] arguments)
    {
        ProcessStartInfo start = new(s3.Options.Aws, ["--endpoint-url", s3.Variables["AWS_ENDPOINT_URL"], "s3", .. arguments])
        {
            WorkingDirectory = home.FullName,
            RedirectStandardOutput = true,
        };

        // Isolate the AWS CLI from the user's own credentials and settings.
        start.Environment.Clear();
        (start.Environment["HOME"], start.Environment["PATH"]) = (home.FullName, Environment.GetEnvironmentVariable("PATH"));
        start.Environment["AWS_EC2_METADATA_DISABLED"] = "true";

        // Disable retries, which would hide failed requests.
        start.Environment["AWS_MAX_ATTEMPTS"] = "1";
        foreach ((string name, string value) in s3.Variables)
            start.Environment[name] = value;

        using Process aws = Process.Start(start)!;
        string output = await aws.StandardOutput.ReadToEndAsync();
        await aws.WaitForExitAsync();
        if (aws.ExitCode != 0)
            throw new InvalidOperationException($"aws s3 {arguments[0]} ended with {aws.ExitCode}. {output}");
    }
}
