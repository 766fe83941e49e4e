using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Health;
using Walrus.Runtime.Operations.Health;
using Walrus.Scenario.Tests.Server.Backups;

namespace Walrus.Scenario.Tests.Server.Watching;

/// <summary>Tests the paths that load balancers and rollouts probe.</summary>
public sealed class ProbeTests : IAsyncLifetime
{
    private readonly BackupNetwork _network = new();
    private readonly HttpClient _http = new();

    public async ValueTask InitializeAsync() => await _network.StartAsync();

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return _network.DisposeAsync();
    }

    [Fact]
    public async Task A_node_is_not_ready_while_it_lacks_data_or_a_disk()
    {
        Uri node = new($"http://127.0.0.1:{_network.Ports.NodeBase}");
        await new WalrusTestClient(_network.Gateway).StoreAsync(new byte[1000], epochs: 5);

        await ControlAsync("1/stop", "2/stop", "3/stop");
        await ControlAsync("0/faults");
        await UntilProbeSaysAsync("shards are incomplete");
        Assert.Equal(HttpStatusCode.OK, await ProbeAsync(node, "/health"));
        await ControlAsync("1/start", "2/start", "3/start");
        await UntilProbeSaysAsync("Not ready: the node has been well for less than 20 seconds");
        await Until("the node is ready", async () => await ProbeAsync(node, "/health/ready") == HttpStatusCode.OK);

        Report(Problems.DiskMissing);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await ProbeAsync(node, "/health/ready"));

        Task UntilProbeSaysAsync(string text) => Until($"the probe says '{text}'", async () =>
        {
            using HttpResponseMessage response = await _http.GetAsync(new Uri(node, "/health/ready"));
            return !response.IsSuccessStatusCode && (await response.Content.ReadAsStringAsync()).Contains(text, StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task Probes_for_MinIO_work_unless_a_bucket_has_that_name()
    {
        foreach (string probe in (string[])["live", "ready", "cluster", "cluster/read"])
            Assert.Equal(HttpStatusCode.OK, await ProbeAsync(_network.S3Url, $"/minio/health/{probe}"));

        // The server would clear any problem of the catalog, because it does not have it.
        Report(new ProblemKind("test", Risk.None) { Title = new("", ""), Cause = "", Remedy = "", Stops = ListenerRoles.S3 });
        Assert.Equal(HttpStatusCode.OK, await ProbeAsync(_network.S3Url, "/minio/health/live"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await ProbeAsync(_network.S3Url, "/minio/health/ready"));

        await _network.Management.CreateBucketAsync("minio", isPublic: true, CancellationToken.None);
        await _network.PutAsync("/minio/health/ready", "an object"u8.ToArray());
        Assert.Equal("an object", await _http.GetStringAsync(new Uri(_network.S3Url, "/minio/health/ready")));
    }

    private void Report(Problem problem) => _network.Services.GetRequiredService<HealthRegistry>().Report(problem, "A test reports this.");

    private async Task ControlAsync(params string[] actions)
    {
        foreach (string action in actions)
        {
            using HttpResponseMessage response = await _network.Gateway.PostAsJsonAsync($"/dev/v1/nodes/{action}", new { kind = "wipe" });
            Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        }
    }

    private async Task<HttpStatusCode> ProbeAsync(Uri server, string path)
    {
        using HttpResponseMessage response = await _http.GetAsync(new Uri(server, path));
        return response.StatusCode;
    }
}
