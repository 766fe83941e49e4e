using Walrus.Benchmarks.Network;

namespace Walrus.Benchmarks.S3;

/// <summary>
/// Measures the goals that are defined as ratios. The two sides alternate, so that a busy machine slows both equally, and CPU time is
/// reported as well as wall time.
/// </summary>
internal static class Ratios
{
    private const int WarmUp = 3, Rounds = 9, InFlight = 32;

    /// <summary>Compares listing 1000 keys that have 100 old versions each with listing 1000 keys that have none.</summary>
    public static async Task MeasureVersionsAsync(S3UnderTest s3)
    {
        const int Keys = 1000, OldVersions = 100, Pages = 100;
        await s3.PutAsync("/versions");
        using StringContent enable = new("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        (await s3.SendAsync(HttpMethod.Put, "/versions", enable, new() { ["versioning"] = "" })).Dispose();
        await RepeatAsync(Keys, InFlight, key => s3.PutAsync($"/bench/file-{key:D3}"));
        await RepeatAsync(Keys * (OldVersions + 1), InFlight, index => s3.PutAsync($"/versions/file-{index % Keys:D3}"));
        await CompareAsync("page of keys with 100 old versions each", "with none", goal: 2, Pages, () => ListAsync("/versions"), () =>
            ListAsync("/bench"));

        Task<ServerCost> ListAsync(string bucket) => s3.Server.MeasureAsync(
            () => RepeatAsync(Pages, inFlight: 1, _ => MillionNames.TimePageAsync(s3, bucket, new() { ["list-type"] = "2" })));
    }

    /// <summary>Compares small writes and reads with those of the release that <c>--baseline</c> specifies.</summary>
    public static async Task MeasureBaselineAsync(S3UnderTest s3)
    {
        const int Requests = 3000;
        await using S3UnderTest baseline = await s3.StartBaselineAsync();

        // Every file is overwritten within a minute, so no packing occurs during the measurement.
        byte[] bytes = new byte[1000];
        foreach (int inFlight in new[] { 1, InFlight })
        {
            await CompareWithBaselineAsync(
                "store", inFlight, (side, index) => side.PutAsync($"/bench/{index}", new ByteArrayContent(bytes)));
            await CompareWithBaselineAsync("read", inFlight, (side, index) => side.ReadAsync($"/bench/{index}", bytes));
        }

        Task CompareWithBaselineAsync(string verb, int inFlight, Func<S3UnderTest, int, Task> send)
        {
            return CompareAsync(
                $"{verb} 1 KB, {inFlight} at a time", "baseline", goal: 1.1, Requests, () => RunAsync(s3), () => RunAsync(baseline));

            Task<ServerCost> RunAsync(S3UnderTest side) =>
                side.Server.MeasureAsync(() => RepeatAsync(Requests, inFlight, index => send(side, index)));
        }
    }

    public static Task RepeatAsync(int count, int inFlight, Func<int, Task> send) =>
        Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = inFlight }, async (index, _) => await send(index));

    private static async Task CompareAsync(
        string subject, string other, double goal, int requests, Func<Task<ServerCost>> measure, Func<Task<ServerCost>> measureOther)
    {
        List<(ServerCost Own, ServerCost Other)> rounds = [];
        for (int round = 0; round < WarmUp + Rounds; round++)
            rounds.Add((await measure(), await measureOther()));

        Print(subject, static cost => cost.Wall);
        Print($"{subject}: processor time", static cost => cost.Cpu);

        void Print(string name, Func<ServerCost, TimeSpan> time)
        {
            double own = S3Benchmark.MedianMs(rounds[WarmUp..].ConvertAll(round => time(round.Own))) / requests;
            double beside = S3Benchmark.MedianMs(rounds[WarmUp..].ConvertAll(round => time(round.Other))) / requests;
            S3Benchmark.Print(
                name, $"{own:F3} ms, {own / beside:F2} times", $"{other}: {beside:F3} ms", $"≤ {goal} times", own <= goal * beside);
        }
    }
}
