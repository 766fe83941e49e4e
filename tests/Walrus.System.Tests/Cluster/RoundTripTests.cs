using System.Diagnostics;
using System.Security.Cryptography;
using Walrus.Client.S3;
using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Hosts;
using Walrus.System.Tests.Cluster.Security;

namespace Walrus.System.Tests.Cluster;

/// <summary>
/// Counts the network round trips of 1 KB requests, including the client's own. Each request is timed at two different link delays, and the
/// slope between the two times gives the count without the computation time.
/// </summary>
[Suite(Suite.Hosts)]
[Needs(Tool.Hosts, Tool.SlowLinks, Tool.Postgres)]
public sealed class RoundTripTests(ITestOutputHelper output)
{
    private const int Samples = 9;

    private static readonly TimeSpan ShortRoundTrip = TimeSpan.FromMilliseconds(100), LongRoundTrip = TimeSpan.FromMilliseconds(300);

    [Fact]
    public async Task Small_requests_take_few_round_trips_at_every_gateway()
    {
        await using HostCluster cluster = await HostCluster.CreateAsync(SecretCluster.Plan);
        await cluster.StartWithSecretAsync(SecretCluster.NewSecret(), cluster.Database.ConnectionString);
        using HttpRequestMessage bucket = HostCluster.SignerOf(cluster.Gateways[0]).CreateRequest(HttpMethod.Put, "/trips");
        (await cluster.Http.SendAsync(bucket, TestContext.Current.CancellationToken)).EnsureSuccessStatusCode();
        Operation[] operations = [.. cluster.Gateways.SelectMany(gateway => OperationsAt(cluster, gateway))];

        // Run once without a delay to warm up the JIT.
        await MeasureAsync(cluster, operations, roundTrip: null);
        TimeSpan[] near = await MeasureAsync(cluster, operations, ShortRoundTrip);
        TimeSpan[] far = await MeasureAsync(cluster, operations, LongRoundTrip);

        output.WriteLine($"the orderer is on {await cluster.FindOrdererAsync()}");
        double[] trips = [.. far.Zip(near, static (slow, fast) => (slow - fast) / (LongRoundTrip - ShortRoundTrip))];
        foreach ((Operation operation, double count) in operations.Zip(trips))
            Timing.Report($"round trips of the {operation.Name}", Math.Round(count), operation.Limit);
        // The counts are derived from timings, so they are imprecise on a busy machine.
        Assert.All(operations.Zip(trips), static row => Assert.True(row.Second < row.First.Limit + 2, $"{row.First.Name}: {row.Second}"));
    }

    private static Operation[] OperationsAt(HostCluster cluster, TestHost gateway)
    {
        S3Signer s3 = HostCluster.SignerOf(gateway);
        Uri blobs = new(cluster.UrlOf(gateway), "/v1/blobs?epochs=1");
        int written = 0;
        return
        [
            new($"blob store at {gateway.Name}", 7, () => new(HttpMethod.Put, blobs) { Content = new ByteArrayContent(NewBytes()) }),
            new($"S3 put at {gateway.Name}", 4, () => s3.CreateRequest(
                HttpMethod.Put, $"/trips/{gateway.Name}/{++written}", body: NewBytes())),
            new($"S3 get at {gateway.Name}", 2, () => s3.CreateRequest(HttpMethod.Get, $"/trips/{gateway.Name}/{written}")),
        ];

        static byte[] NewBytes() => RandomNumberGenerator.GetBytes(1000);
    }

    /// <summary>Returns the median time of each operation.</summary>
    private static async Task<TimeSpan[]> MeasureAsync(HostCluster cluster, Operation[] operations, TimeSpan? roundTrip)
    {
        if (roundTrip is { } delay)
            await Task.WhenAll(cluster.Network.Hosts.Select(host => host.SetDelayAsync(delay / 4)));
        List<TimeSpan> medians = [];
        foreach (Operation operation in operations)
        {
            List<TimeSpan> times = [];
            while (times.Count < Samples)
            {
                using HttpRequestMessage request = operation.CreateRequest();
                long started = Stopwatch.GetTimestamp();
                using HttpResponseMessage response = await cluster.Http.SendAsync(request);
                times.Add(Stopwatch.GetElapsedTime(started));
                Assert.True(response.IsSuccessStatusCode, $"{operation.Name}: {await response.Content.ReadAsStringAsync()}");
            }

            medians.Add(times.Order().ElementAt(Samples / 2));
        }

        return [.. medians];
    }

    private sealed record Operation(string Name, int Limit, Func<HttpRequestMessage> CreateRequest);
}
