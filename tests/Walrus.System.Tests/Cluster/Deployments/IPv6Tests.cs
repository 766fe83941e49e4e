using System.Net;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Clusters;
using Walrus.System.Tests.Cluster.Compact;

namespace Walrus.System.Tests.Cluster.Deployments;

[Suite(Suite.Deployments)]
[Needs(Tool.Postgres)]
public sealed class IPv6Tests(PostgresServer postgres, ITestOutputHelper output)
{
    [Fact]
    public async Task Processes_with_IPv6_addresses_found_a_cluster_and_become_ready()
    {
        await using S3Cluster cluster = new(await postgres.CreateDatabaseAsync("ipv6"), nodes: 1, gateways: 1)
        {
            Bind = IPAddress.IPv6Any,
            Address = IPAddress.IPv6Loopback,
        };
        await cluster.StartAllAsync();
        await Until("both processes are ready", async () => await cluster.IsReadyAsync(0) && await cluster.IsReadyAsync(1));

        TrackedBucket bucket = new("photos", cluster.ConnectS3(0), output);
        await bucket.CreateAsync();
        await bucket.PutAsync(100_000);
        await bucket.AssertIntactAsync();
    }
}
