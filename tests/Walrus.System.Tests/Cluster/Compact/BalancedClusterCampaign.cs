using System.Diagnostics;
using System.Net;
using Walrus.Support.Servers;
using Walrus.Support.Stores;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Compact;

/// <summary>Stores without retries in a cluster with the settings of a new one, while its processes restart and freeze.</summary>
[Suite(Suite.Compact)]
[Needs(Tool.Postgres)]
[Collection(nameof(BusyClusterCollection))]
public sealed class BalancedClusterCampaign(PostgresServer postgres, ITestOutputHelper output)
{
    private const int Nodes = 4;

    // A store may wait three seconds. The rest is for its own work on a busy machine. A wait for the frozen process's death takes over 10.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(6);

    [Theory]
    [InlineData("gateway")]
    [InlineData("node")]
    public async Task No_store_waits_for_the_death_of_a_frozen_process_that_does_not_order_the_ledger(string role)
    {
        await using S3Cluster cluster = await StartAsync($"frozen_{role}", gateways: 3);
        TrackedBucket[] buckets = [.. Enumerable.Range(0, 3).Select(i => new TrackedBucket($"photos-{i}", cluster.ConnectS3(i), output))];
        int orderer = await cluster.FindOrdererAsync();
        int frozen = Enumerable.Range(role == "node" ? 0 : Nodes + 1, 2).First(process => process != orderer);

        // The first put activates the grain of S3's account in its gateway.
        foreach (TrackedBucket bucket in buckets.OrderByDescending(bucket => Nodes + Array.IndexOf(buckets, bucket) == frozen))
        {
            await bucket.CreateAsync();
            await bucket.PutAsync(100_000);
        }

        using HttpClient gateway = cluster.ConnectGateway(0);
        await StoreAsync(gateway, "full", seed: 0, HttpStatusCode.OK);
        Posix.SetFrozen(cluster[frozen].Id, true);
        TimeSpan[] slowest = await Task.WhenAll(
            MeasureAsync(_ => buckets[0].PutAsync(100_000)), MeasureAsync(seed => StoreAsync(gateway, "full", seed, HttpStatusCode.OK)));

        output.WriteLine($"Slowest put: {slowest[0].TotalSeconds:F2} s. Slowest store at the gateway: {slowest[1].TotalSeconds:F2} s.");
        Assert.All(slowest, static time => Assert.InRange(time, TimeSpan.Zero, Limit));
        await buckets[0].AssertIntactAsync();
    }

    [Fact]
    public async Task With_one_of_four_nodes_down_puts_fall_back_and_balanced_stores_are_refused()
    {
        await using S3Cluster cluster = await StartAsync("balanced_restart", gateways: 1);
        Assert.Equal("balanced", (await cluster.ConnectS3(0).GetStatusAsync(TestContext.Current.CancellationToken)).DefaultEncoding);
        TrackedBucket bucket = new("photos", cluster.ConnectS3(0), output);
        await bucket.CreateAsync();
        await bucket.PutAsync(100_000);
        await bucket.UntilAsync("the first object is balanced", static space => space is { BalancedBytes: > 0, FullBytes: 0 });
        using HttpClient gateway = cluster.ConnectGateway(0);

        await bucket.UseDuringAsync("the absence of a node", async () =>
        {
            Assert.Equal(0, await cluster[2].TerminateAsync());
            long started = Stopwatch.GetTimestamp();
            string refusal = await StoreAsync(gateway, "balanced", seed: 0, HttpStatusCode.ServiceUnavailable);
            output.WriteLine($"Refused after {Stopwatch.GetElapsedTime(started).TotalSeconds:F2} s: {refusal}");
            Assert.Matches(@"Absent: node-2 \(.*full encoding", refusal);
            await bucket.UntilAsync("puts have fallen back", static space => space.FullBytes > 0);
            await cluster.RestartAsync(2);
        });
        await bucket.UseDuringAsync("the restart of another node", () => cluster.RestartAsync(1));

        await bucket.AssertIntactAsync();
        await StoreAsync(gateway, "balanced", seed: 0, HttpStatusCode.OK);
    }

    /// <summary>Repeats a store until the cluster has declared a frozen process dead, and returns the longest time.</summary>
    private static async Task<TimeSpan> MeasureAsync(Func<int, Task> store)
    {
        List<TimeSpan> times = [];
        using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(250));
        for (long first = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(first).TotalSeconds < 25; await pace.WaitForNextTickAsync())
        {
            long started = Stopwatch.GetTimestamp();
            await store(times.Count + 1);
            times.Add(Stopwatch.GetElapsedTime(started));
        }

        return times.Max();
    }

    private static async Task<string> StoreAsync(HttpClient gateway, string encoding, int seed, HttpStatusCode expected)
    {
        using ByteArrayContent content = new(Bytes.Random(seed, 10_000));
        Uri url = new($"/v1/blobs?encoding_type={encoding}", UriKind.Relative);
        using HttpResponseMessage response = await gateway.PutAsync(url, content);
        string body = await response.Content.ReadAsStringAsync();
        Assert.True(response.StatusCode == expected, body);
        return body;
    }

    private async Task<S3Cluster> StartAsync(string name, int gateways)
    {
        S3Cluster cluster = new(await postgres.CreateDatabaseAsync(name), Nodes, gateways)
        {
            GatewayOptions = ["--s3-encoding", "balanced", "--s3-buckets", "declared"],
        };
        try
        {
            await cluster.StartAllAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }
}
