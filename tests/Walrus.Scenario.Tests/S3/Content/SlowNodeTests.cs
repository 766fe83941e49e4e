using System.Diagnostics;
using Walrus.Network.Support.S3;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Content;

public sealed class SlowNodeTests(Networks networks)
{
    [Theory]
    [InlineData(100_000, false)]
    [InlineData(5000, true)]
    public async Task A_put_of_a_full_blob_waits_two_seconds_for_a_node_that_it_does_not_need(int length, bool isLocked)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        await bucket.PutAsync("first", [1]);
        long start = Stopwatch.GetTimestamp();

        // The node then takes three seconds for each request, which is longer than a put waits.
        await network.Nodes[^1].InjectAsync(TestFault.Slow);
        await bucket.PutAsync("key", TestBucket.Bytes(length), isLocked ? Locks.Header(days: 2) : "");

        Assert.InRange(Stopwatch.GetElapsedTime(start), TimeSpan.FromSeconds(2), TimeSpan.MaxValue);
        Assert.Single(bucket.OwnedBlobs());
    }
}
