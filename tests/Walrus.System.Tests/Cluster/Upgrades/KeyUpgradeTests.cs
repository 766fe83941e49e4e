using Walrus.Client.S3;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Upgrades;

/// <summary>Tests access keys while a cluster is upgraded from release 1.3, and after one gateway is downgraded again.</summary>
[Suite(Suite.Upgrades)]
[Needs(Tool.Postgres, Tool.Shell)]
[Collection(nameof(BusyClusterCollection))]
public sealed class KeyUpgradeTests(PostgresServer postgres)
{
    private const int Node = 0, FirstGateway = 1, SecondGateway = 2;

    private const string ListsPhotos = """
        {"Statement": {"Effect": "Allow", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::photos"}}
        """;

    [Fact]
    public async Task A_gateway_of_release_1_3_never_accepts_a_key_whose_limits_it_cannot_enforce()
    {
        string old = await ReleasedServer.BuildAsync(ReleasedServer.Release13);
        await using S3Cluster cluster = new(await postgres.CreateDatabaseAsync("key_upgrade"), nodes: 1, gateways: 2);
        await cluster.StartAllAsync(old);
        S3Client first = cluster.ConnectS3(0), second = cluster.ConnectS3(1);
        await Until(
            "S3 serves requests", async () => await CodeOfAsync(first.CreateBucketAsync("photos", isPublic: false, default)) is null);
        await first.CreateBucketAsync("invoices", isPublic: false, default);
        S3KeyBody earlier = await first.CreateKeyAsync(new(Buckets: ["photos"]), default);

        await cluster.RestartAsync(FirstGateway);
        await cluster.RestartAsync(Node);
        S3KeyOrder order = new(Policy: ListsPhotos);
        Assert.Equal("UpgradeIncomplete", await CodeOfAsync(first.CreateKeyAsync(order, default)));
        Assert.Equal("UpgradeIncomplete", await CodeOfAsync(second.CreateKeyAsync(order, default)));
        S3KeyBody plain = await first.CreateKeyAsync(new(Buckets: ["photos"]), default);
        await AssertListsOnlyPhotosAsync(gateway: 1, earlier, plain);

        await cluster.RestartAsync(SecondGateway);
        await Until("the upgrade is complete", async () => await CodeOfAsync(first.CreateKeyAsync(new("probe"), default)) is null);
        S3KeyBody limited = await first.CreateKeyAsync(order, default);
        await AssertListsOnlyPhotosAsync(gateway: 1, earlier, plain, limited);

        await cluster.RestartAsync(SecondGateway, old);
        Assert.Equal("InvalidAccessKeyId", await ListAsync(gateway: 1, limited, "photos"));
        Assert.Equal("InvalidAccessKeyId", await ListAsync(gateway: 1, limited, "invoices"));
        await AssertListsOnlyPhotosAsync(gateway: 1, earlier, plain);
        await AssertListsOnlyPhotosAsync(gateway: 0, earlier, plain, limited);

        async Task AssertListsOnlyPhotosAsync(int gateway, params S3KeyBody[] keys)
        {
            foreach (S3KeyBody key in keys)
                Assert.Equal((null, "AccessDenied"), (await ListAsync(gateway, key, "photos"), await ListAsync(gateway, key, "invoices")));
        }

        Task<string?> ListAsync(int gateway, S3KeyBody key, string bucket) =>
            CodeOfAsync(cluster.ConnectS3(gateway, key.AccessKey, key.SecretKey!).CallAsync(new(HttpMethod.Get, bucket), default));
    }

    private static async Task<string?> CodeOfAsync(Task request) => await Record.ExceptionAsync(() => request) is { } failure
        ? Assert.IsType<S3ClientException>(failure).Code ?? failure.Message
        : null;
}
