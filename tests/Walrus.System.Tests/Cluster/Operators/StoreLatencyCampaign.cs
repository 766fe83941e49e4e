using System.Diagnostics;
using System.Security.Cryptography;

namespace Walrus.System.Tests.Cluster.Operators;

/// <summary>Measures the latency of sequential 1 KB writes among seven operators, with a 100 ms round trip on every link.</summary>
[Suite(Suite.Operators)]
[Needs(Tool.Hosts, Tool.SlowLinks)]
public sealed class StoreLatencyCampaign(ITestOutputHelper output)
{
    private const int Samples = 41;

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(100), Target = TimeSpan.FromSeconds(1.5);

    [Fact]
    public async Task Small_write_latency_is_measured_among_seven_distant_operators()
    {
        await using OperatorNetwork network = await OperatorNetwork.CreateAsync(output);
        await network.FoundAsync(operators: 7, epoch: "1h");
        BlobLoad load = new(network);
        await network.UntilAsync("the first blob is stored", async () => await load.TryStoreAsync(network.Operators[0]) is null);

        await MeasureAsync(network, "while the code is compiled");
        await MeasureAsync(network, "without a delay");
        await Task.WhenAll(network.Hosts.Hosts.Select(static host => host.SetDelayAsync(RoundTrip / 4)));
        TimeSpan median = await MeasureAsync(network, $"at {RoundTrip.TotalMilliseconds} ms");

        Assert.True(median >= RoundTrip, "The links have no delay.");
        Timing.Report("a store of 1 KB among seven operators", median, Target);
    }

    private static async Task<TimeSpan> MeasureAsync(OperatorNetwork network, string condition)
    {
        List<TimeSpan> times = [];
        while (times.Count < Samples)
        {
            long started = Stopwatch.GetTimestamp();
            await network.Operators[0].Blobs.StoreAsync(RandomNumberGenerator.GetBytes(1000));
            times.Add(Stopwatch.GetElapsedTime(started));
        }

        times.Sort();
        network.Note($"{Samples} stores {condition}: least {At(0)}, median {At(50)}, 90th percentile {At(90)}, most {At(100)}.");
        return times[Samples / 2];

        string At(int percent) => $"{times[(Samples - 1) * percent / 100].TotalMilliseconds:F0} ms";
    }
}
