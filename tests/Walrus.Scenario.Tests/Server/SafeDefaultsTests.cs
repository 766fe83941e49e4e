using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Dashboard;
using Walrus.Hosting.Serving;
using Walrus.Ledger.Networks;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.OldData;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Scenario.Tests.Server.Serving;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server;

/// <summary>
/// Runs the same checks against every form of a production server, with its default options. Tests listen only on loopback, so strangers
/// come through a proxy, and the dashboard has that proxy's URL.
/// </summary>
[LinuxOnly]
public sealed class SafeDefaultsTests(PostgresServer postgres)
{
    private const string Content = "the only copy", PublicUrl = "https://walrus.example";

    [Fact]
    public async Task A_new_served_server_is_safe()
    {
        await using ServedSite site = new(disks: 1);
        site.Options.Remove("bind");
        await site.RestartAsync();

        await AssertSafeAsync(site.Server, site.Folder.Root, site.Options["dashboard-port"]);
    }

    [Fact]
    public async Task A_plain_production_server_is_safe()
    {
        using TemporaryFolder data = new();
        string port = $"{FreePorts.Take()}";
        await using HostedServer server = await HostedServer.StartAsync(
            ServerPorts.Find(), data.Path, "--dev", "false", "--nodes", "4", "--shards", "10", "--dashboard-port", port, "--dashboard-url",
            PublicUrl);

        await AssertSafeAsync(server, data.Path, port);
    }

    [Fact, Needs(Tool.Postgres)]
    public async Task A_cluster_is_safe()
    {
        const int Gateway = HostedCluster.Nodes;
        await using HostedCluster cluster = new(await postgres.CreateDatabaseAsync("safe_defaults"), gateways: 1);
        string port = $"{FreePorts.Take()}";
        cluster.GatewayRoles = "gateway,s3,dashboard";
        string[] dashboard = ["--dashboard-port", port, "--dashboard-url", PublicUrl];
        await Task.WhenAll(cluster.StartAsync(0), cluster.StartAsync(1), cluster.StartAsync(Gateway, dashboard));

        await AssertSafeAsync(cluster[Gateway], cluster.DataOf(Gateway), port);
    }

    [Fact]
    public async Task An_upgraded_server_of_release_1_4_is_safe_and_adopts_the_later_rules()
    {
        using OldNetwork network = await OldNetwork.UnpackAsync("v8", OldNetwork.Served);
        SimulatedDisks disks = OldServer.PlugInDisks(network);
        await OldServer.RelocateAsync(network, disks);
        Dictionary<string, string> options = OldServer.Options(network, ServerPorts.Find());
        await using HostedServer server = await HostedServer.ServeAsync(new ServeRequest(Disks: [], options), disks);

        await AssertSafeAsync(server, network.Data, options["dashboard-port"]);

        LedgerReplica ledger = server.Services.GetRequiredService<LedgerReplica>();
        await Until("every node has voted for balanced blobs", () =>
            ledger.Read(static machine => machine.FindProposal(Feature.BalancedBlobs)?.NodeVotes.Count == OldServer.DiskCount));
    }

    [Fact]
    public async Task The_owners_dashboard_may_store_but_a_page_that_the_gateway_serves_may_not()
    {
        using TemporaryFolder data = new();
        await using HostedServer server = await HostedServer.StartAsync(
            ServerPorts.Find(), data.Path, "--dev", "false", "--nodes", "1", "--shards", "4", "--dashboard-port", $"{FreePorts.Take()}");
        string dashboard = server.Services.GetRequiredService<DashboardHost>().Url!.GetLeftPart(UriPartial.Authority);
        string gateway = server.Gateway.BaseAddress!.GetLeftPart(UriPartial.Authority);

        Assert.Equal(HttpStatusCode.OK, await StoreAsync(server, ("Origin", dashboard)));
        Assert.Equal(HttpStatusCode.Forbidden, await StoreAsync(server, ("Origin", gateway)));
        Assert.Equal(HttpStatusCode.Forbidden, await StoreAsync(server, ("Origin", dashboard), ("X-Forwarded-For", "192.0.2.1")));
    }

    private static async Task AssertSafeAsync(HostedServer server, string data, string dashboardPort)
    {
        await AssertOnlyOwnerStoresAsync(server);
        using HttpResponseMessage page = await server.Gateway.GetAsync($"http://127.0.0.1:{dashboardPort}/blobs");
        Assert.Equal(HttpStatusCode.Unauthorized, page.StatusCode);

        S3Probe root = new(data);
        await root.CallAsync("PUT /defaults");
        await root.CallAsync("PUT /_walrus/undo/defaults?period=7d", expected: HttpStatusCode.NoContent);
        await root.CallAsync("PUT /defaults/file", Content, new() { ["x-amz-acl"] = "public-read" });
        Assert.Null(await root.ReadAnonymouslyAsync("/defaults/file"));

        string version = (await root.CallAsync("GET /defaults?versions")).ValueOf("VersionId");
        await root.AssertDeniedAsync($"DELETE /defaults/file?versionId={version}");
        Assert.Equal(Content, await root.CallAsync("GET /defaults/file"));
    }

    private static async Task AssertOnlyOwnerStoresAsync(HostedServer server)
    {
        Assert.Equal(HttpStatusCode.Forbidden, await StoreAsync(server, ("X-Forwarded-For", "192.0.2.1")));
        Assert.Equal(HttpStatusCode.Forbidden, await StoreAsync(server, ("Origin", "https://stranger.example")));

        using StringContent body = new(Content);
        using HttpResponseMessage stored = (await server.Gateway.PutAsync("/v1/blobs?epochs=2", body)).EnsureSuccessStatusCode();
        JsonElement answer = JsonElement.Parse(await stored.Content.ReadAsStringAsync());
        JsonElement blob = answer.GetProperty("newlyCreated").GetProperty("blobObject");
        Assert.Equal(Content, await server.Gateway.GetStringAsync($"/v1/blobs/{blob.GetProperty("blobId")}"));
    }

    private static async Task<HttpStatusCode> StoreAsync(HostedServer server, params (string Name, string Value)[] headers)
    {
        using HttpRequestMessage request = new(HttpMethod.Put, "/v1/blobs?epochs=2") { Content = new StringContent("unwanted") };
        foreach ((string name, string value) in headers)
            request.Headers.Add(name, value);
        using HttpResponseMessage response = await server.Gateway.SendAsync(request);
        return response.StatusCode;
    }
}
