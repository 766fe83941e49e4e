using System.Net.Http.Headers;
using System.Security.Cryptography;
using Walrus.Benchmarks.Network;
using Walrus.Client.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;

namespace Walrus.Benchmarks.S3;

/// <summary>
/// Measures how fast a wiped node recovers blobs from an earlier epoch, compared with a baseline release. The baseline runs first, and its
/// data is then deleted.
/// </summary>
internal static class Healing
{
    private const int Megabyte = 1_000_000, ObjectMegabytes = 100, SmallBlobs = 300, MaxRounds = 3, EnoughSeconds = 12;

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(50);

    public static Task MeasureLargeAsync(S3UnderTest s3) =>
        CompareAsync(s3, $"healing {s3.Options.UploadGigabytes} GB, MB of objects a second", goal: 1.3, HealLargeAsync);

    public static Task MeasureDistantAsync(S3UnderTest s3) =>
        CompareAsync(s3, "healing blobs of 1 KB at a round trip of 50 ms, a second", goal: 10, HealDistantAsync);

    private static async Task CompareAsync(S3UnderTest s3, string subject, double goal, Func<S3UnderTest, Task<Figure>> measure)
    {
        Figure before;
        string folder;
        await using (S3UnderTest baseline = await s3.StartBaselineAsync())
            (before, folder) = (await measure(baseline), baseline.Server.Folder);
        await Console.Error.WriteLineAsync($"The baseline is done: {before}");
        Directory.Delete(folder, recursive: true);
        Figure now = await measure(s3);
        double ratio = now.Rate / before.Rate;
        S3Benchmark.Print(subject, $"{now}, {ratio:F2} times", $"baseline: {before}", $"≥ {goal} times", ratio >= goal);
    }

    private static async Task<Figure> HealLargeAsync(S3UnderTest s3)
    {
        int megabytes = 1000 * s3.Options.UploadGigabytes;
        byte[] content = RandomNumberGenerator.GetBytes(ObjectMegabytes * Megabyte);
        for (int index = 0; index < megabytes / ObjectMegabytes; index++)
            await s3.PutAsync($"/bench/{index}", new ByteArrayContent(content));
        await EndEpochAsync(s3.Server);
        return await HealAsync(s3, megabytes);
    }

    private static async Task<Figure> HealDistantAsync(S3UnderTest s3)
    {
        await Ratios.RepeatAsync(SmallBlobs, inFlight: 16, async _ =>
        {
            using ByteArrayContent blob = new(RandomNumberGenerator.GetBytes(1000));
            using HttpResponseMessage response = await s3.Server.Gateway.PutAsync(new Uri("/v1/blobs?epochs=5", UriKind.Relative), blob);
            response.EnsureSuccessStatusCode();
        });
        await EndEpochAsync(s3.Server);

        // Each node registers the address of a proxy, so that the other nodes reach it over a socket with added latency.
        using DelayingProxies proxies = new(RoundTrip);
        LedgerClient ledger = new(s3.Server.Gateway);
        KeyRing keys = new(Path.Combine(s3.Server.Folder, "keys"), seed: null);
        foreach (LedgerMember node in (await ledger.GetInfoAsync()).Members)
        {
            using Ed25519Account account = keys.Account(node.Name);
            NodeProfile profile = new(node.Name, $"http://127.0.0.1:{proxies.Add(node.Url.Port)}", NetworkKey: default, NodeMetadata.Empty);
            await new AccountClient(ledger, account).SubmitAsync(new TransactionBuilder().Add(new ChangeNodeProfile(node.Node, profile)));
        }

        Figure figure = await HealAsync(s3, SmallBlobs);
        return proxies.Delayed >= SmallBlobs ? figure : throw new InvalidOperationException("The nodes bypassed the proxies.");
    }

    private static async Task EndEpochAsync(ServerUnderTest server)
    {
        using StringContent one = new("""{"epochs":1}""", MediaTypeHeaderValue.Parse("application/json"));
        using HttpResponseMessage response = await server.Gateway.PostAsync(new Uri("/dev/v1/clock/advance", UriKind.Relative), one);
        response.EnsureSuccessStatusCode();
    }

    /// <summary>Wipes a node and measures its recovery. If that is quick, more nodes are wiped and the median is reported.</summary>
    private static async Task<Figure> HealAsync(S3UnderTest s3, int amount)
    {
        WalrusSide side = new(s3);
        List<ServerCost> costs = [];
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(15));
        using PeriodicTimer tick = new(TimeSpan.FromMilliseconds(50));
        s3.Server.ResetPeakMemory();
        for (int node = 0; node < MaxRounds && costs.Sum(static cost => cost.Wall.TotalSeconds) < EnoughSeconds; node++)
        {
            side.Uncache();
            await side.ReplaceAsync(node);
            costs.Add(await side.MeasureAsync(async () =>
            {
                while (!await side.IsHealingAsync(node))
                    await tick.WaitForNextTickAsync(limit.Token);
                while (await side.IsHealingAsync(node))
                    await tick.WaitForNextTickAsync(limit.Token);
            }));
        }

        return new Figure(amount, costs, s3.Server.PeakMemory());
    }

    private sealed record Figure(int Amount, List<ServerCost> Costs, long PeakMemory)
    {
        public double Rate => Amount / Costs.Select(static cost => cost.Wall.TotalSeconds).Order().ElementAt(Costs.Count / 2);

        public override string ToString() =>
            $"{Rate:F0} ({List(static cost => cost.Wall)} s; CPU {List(static cost => cost.Cpu)} s; peak {PeakMemory / Megabyte} MB)";

        private string List(Func<ServerCost, TimeSpan> time) => string.Join(", ", Costs.Select(cost => $"{time(cost).TotalSeconds:F1}"));
    }
}
