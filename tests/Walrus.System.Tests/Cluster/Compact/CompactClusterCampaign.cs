using Walrus.Client.S3;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Clusters;
using Walrus.System.Tests.Cluster.Upgrades;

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
    public async Task Compact_buckets_and_notifications_are_refused_until_every_process_is_upgraded()
    {
        await using S3Cluster cluster = new(await postgres.CreateDatabaseAsync("compact_upgrade"), Nodes, gateways: 2) { Epoch = "30s" };
        await cluster.StartAllAsync(await ReleasedServer.BuildAsync(ReleasedServer.Release12));
        TrackedBucket bucket = new("photos", cluster.ConnectS3(1), output);
        await bucket.CreateAsync();

        await bucket.UseDuringAsync("the first gateway's upgrade", () => cluster.RestartAsync(Nodes));
        await RestartNodesAsync(cluster, bucket);
        await AssertCompactIsRefusedAsync(cluster.ConnectS3(0));
        await AssertCompactIsRefusedAsync(cluster.ConnectS3(1));
        await AssertNotificationsAreRefusedAsync(cluster.ConnectS3(0), "UpgradeIncomplete");
        await AssertNotificationsAreRefusedAsync(cluster.ConnectS3(1), "NotImplemented");

        // The new gateway has left the catalog's schema alone, and the old gateway reads what the new one writes.
        bucket.Client = cluster.ConnectS3(0);
        Assert.Null(await bucket.GetSpaceAsync());
        await bucket.PutAsync(1000);
        await bucket.PutAsync(1_000_000);
        bucket.Client = cluster.ConnectS3(1);
        await bucket.PutAsync(100_000);
        await bucket.AssertIntactAsync();

        bucket.Client = cluster.ConnectS3(0);
        await bucket.UseDuringAsync("the last gateway's upgrade", () => cluster.RestartAsync(Nodes + 1));
        await ConvertOnceRulesAreAdoptedAsync(bucket);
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

    private static async Task AssertCompactIsRefusedAsync(S3Client s3)
    {
        await AssertRefusedAsync("UpgradeIncomplete", () => s3.CreateBucketAsync("early", isPublic: false, default, "compact"));
        await AssertRefusedAsync("UpgradeIncomplete", () => s3.SetEncodingAsync("photos", "compact", default));
    }

    private static async Task AssertNotificationsAreRefusedAsync(S3Client s3, string code)
    {
        byte[] rule = """
            <NotificationConfiguration><QueueConfiguration><Queue>arn:walrus:sqs::inbox:webhook</Queue>
            <Event>s3:ObjectCreated:*</Event></QueueConfiguration></NotificationConfiguration>
            """u8.ToArray();
        await AssertRefusedAsync(
            code, () => s3.CallAsync(new(HttpMethod.Get, "photos") { Query = new() { ["events"] = "s3:ObjectCreated:*" } }, default));
        await AssertRefusedAsync(
            code, () => s3.CallAsync(new(HttpMethod.Put, "photos") { Query = new() { ["notification"] = "" }, Body = rule }, default));
    }

    private static async Task AssertRefusedAsync(string code, Func<Task> request) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<S3ClientException>(request)).Code);

    private static async Task ConvertOnceRulesAreAdoptedAsync(TrackedBucket bucket)
    {
        await bucket.UntilAsync("the catalog is upgraded", static space => space.FullBytes > 0);
        Exception? refusal = null;
        await Until(
            "the rules have begun", async () => (refusal = await Record.ExceptionAsync(bucket.ConvertAsync)) is null, () => $"{refusal}");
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
