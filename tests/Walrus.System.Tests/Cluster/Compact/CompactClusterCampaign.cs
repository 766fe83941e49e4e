using Walrus.Client.S3;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Compact;

/// <summary>Uses a bucket without retries while the processes of a cluster restart, freeze and are upgraded.</summary>
[Suite(Suite.Compact)]
[Needs(Tool.Postgres)]
[Collection(nameof(BusyClusterCollection))]
public sealed class CompactClusterCampaign(PostgresServer postgres, ITestOutputHelper output)
{
    private const int Nodes = 4;

    [Fact]
    public async Task Puts_succeed_through_a_rolling_restart_and_become_compact()
    {
        await using S3Cluster cluster = new(await postgres.CreateDatabaseAsync("compact_restart"), Nodes, gateways: 1);
        TrackedBucket bucket = await StartCompactBucketAsync(cluster);

        await RestartNodesAsync(cluster, bucket);

        await AssertFallbacksAreConvertedAsync(bucket);
    }

    [Fact]
    public async Task Puts_succeed_with_a_frozen_node_and_become_compact()
    {
        await using S3Cluster cluster = new(await postgres.CreateDatabaseAsync("compact_frozen"), Nodes, gateways: 1);
        TrackedBucket bucket = await StartCompactBucketAsync(cluster);

        Posix.SetFrozen(cluster[2].Id, true);
        await bucket.UseDuringAsync(
            "the freeze", () => bucket.UntilAsync("puts have fallen back", static space => space.FullBytes > 8_000_000));
        Assert.Contains("node-2", (await bucket.GetStatusAsync()).Fallback, StringComparison.Ordinal);
        await bucket.AssertIntactAsync();

        // The cluster has declared the process dead by now, so it exits, and its supervisor starts it again.
        Posix.SetFrozen(cluster[2].Id, false);
        await bucket.UseDuringAsync("the node's return", async () =>
        {
            await cluster[2].WaitForExitAsync();
            await cluster.RestartAsync(2);
        });
        await AssertFallbacksAreConvertedAsync(bucket);
    }

    [Fact]
    public async Task Puts_succeed_through_a_rolling_upgrade_and_become_compact()
    {
        await using S3Cluster cluster = new(await postgres.CreateDatabaseAsync("compact_upgrade"), Nodes, gateways: 2);
        await cluster.StartAllAsync(await ReleasedServer.BuildAsync(ReleasedServer.Release16));
        TrackedBucket bucket = new("photos", cluster.ConnectS3(1), output);
        await bucket.CreateAsync("compact");

        await bucket.UseDuringAsync("the first gateway's upgrade", () => cluster.RestartAsync(Nodes));
        await RestartNodesAsync(cluster, bucket);

        // Each gateway reads what the other has written.
        foreach (int gateway in (int[])[0, 1, 0])
        {
            bucket.Client = cluster.ConnectS3(gateway);
            await bucket.AssertIntactAsync();
            await bucket.PutAsync(1000);
            await bucket.PutAsync(1_000_000);
        }

        await bucket.UseDuringAsync("the last gateway's upgrade", () => cluster.RestartAsync(Nodes + 1));
        await bucket.UntilCompactAsync();
        await bucket.AssertIntactAsync();
    }

    private static async Task RestartNodesAsync(S3Cluster cluster, TrackedBucket bucket)
    {
        foreach (int node in Enumerable.Range(0, Nodes))
            await bucket.UseDuringAsync($"the restart of node {node}", () => cluster.RestartAsync(node));
    }

    private static async Task AssertFallbacksAreConvertedAsync(TrackedBucket bucket)
    {
        S3SpaceBody space = await bucket.UntilCompactAsync();
        Assert.True(space.FreeingBytes > 0, "No full blob was replaced.");
        Assert.Null((await bucket.GetStatusAsync()).Fallback);
        await bucket.AssertIntactAsync();
    }

    private async Task<TrackedBucket> StartCompactBucketAsync(S3Cluster cluster)
    {
        await cluster.StartAllAsync();
        TrackedBucket bucket = new("photos", cluster.ConnectS3(0), output);
        await bucket.CreateAsync("compact");
        await bucket.PutAsync(1_000_000);
        await bucket.UntilCompactAsync();
        return bucket;
    }
}
