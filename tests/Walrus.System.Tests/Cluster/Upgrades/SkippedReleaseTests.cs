using Npgsql;
using Walrus.Client.S3;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Upgrades;

/// <summary>Tries a rolling upgrade from release 1.5, and then follows each remedy of the refusal.</summary>
[Suite(Suite.Upgrades)]
[Needs(Tool.Postgres, Tool.Shell)]
[Collection(nameof(BusyClusterCollection))]
public sealed class SkippedReleaseTests(PostgresServer postgres)
{
    private const int Node = 0, Gateway = 1;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_process_refuses_to_start_beside_release_1_5_and_migrates_nothing(bool goesThrough16)
    {
        string database = await postgres.CreateDatabaseAsync($"skipped_release_{(goesThrough16 ? "rolling" : "stopped")}");
        await using S3Cluster cluster = new(database, nodes: 1, gateways: 1);
        await cluster.StartAllAsync(await ReleasedServer.BuildAsync(ReleasedServer.Release15));
        S3Client s3 = cluster.ConnectS3(0);
        await s3.CreateBucketAsync("photos", isPublic: false, default);
        await s3.CallAsync(new(HttpMethod.Put, "photos", "kept") { Body = [1, 2, 3] }, default);
        string tables = await DescribeTablesAsync(database);

        (int exitCode, string output) = await cluster.RunToEndAsync(Gateway);

        Assert.Matches(@"runs release 1\.5, .* Stop all processes first, or upgrade all of them to 1\.6 first\.", output);
        Assert.Equal(2, exitCode);
        Assert.Equal(tables, await DescribeTablesAsync(database));

        await (goesThrough16 ? UpgradeThrough16Async(cluster) : UpgradeAllAtOnceAsync(cluster));
        Assert.Equal([1, 2, 3], (await s3.CallAsync(new(HttpMethod.Get, "photos", "kept"), default)).Body);
        Assert.NotEqual(tables, await DescribeTablesAsync(database));
    }

    private static async Task UpgradeThrough16Async(S3Cluster cluster)
    {
        foreach (string server in (string[])[await ReleasedServer.BuildAsync(ReleasedServer.Release16), ClusterPlan.PresentServer])
        {
            await cluster.RestartAsync(Gateway, server);
            await cluster.RestartAsync(Node, server);
        }
    }

    /// <summary>The node is killed, so the membership table still lists it as active.</summary>
    private static async Task UpgradeAllAtOnceAsync(S3Cluster cluster)
    {
        await cluster[Node].KillAsync();
        await cluster.RestartAsync(Gateway);
        await cluster.RestartAsync(Node);
    }

    private static async Task<string> DescribeTablesAsync(string database)
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(database);
        await using NpgsqlCommand list = source.CreateCommand(
            """
            SELECT string_agg(concat_ws('.', table_schema, table_name, column_name), ' ' ORDER BY table_schema, table_name, column_name)
            FROM information_schema.columns WHERE table_schema NOT IN ('pg_catalog', 'information_schema')
            """);
        return (string)(await list.ExecuteScalarAsync())!;
    }
}
