using System.Net;
using System.Text.Json;
using k8s.Models;
using Npgsql;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Pages;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>Checks that the processes described in <c>deploy/kubernetes</c> form a working network.</summary>
public sealed class KubernetesTests(PostgresServer postgres) : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly IReadOnlyList<object> _objects = KubernetesFiles.Read();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Disruption_budgets_and_services_select_existing_pods()
    {
        HashSet<string> pods = [.. _objects.OfType<V1StatefulSet>().Select(static set => set.Spec.Template.Metadata.Labels["app"])];
        Assert.Equal(["gateway", "node", "postgres"], pods.Order());
        Assert.All(_objects.OfType<V1StatefulSet>(), static set =>
            Assert.Equal(set.Spec.Selector.MatchLabels["app"], set.Spec.Template.Metadata.Labels["app"]));
        Assert.All(_objects.OfType<V1Service>(), service => Assert.Contains(service.Spec.Selector["app"], pods));
        Assert.Equal(
            ["gateway", "node"],
            _objects.OfType<V1PodDisruptionBudget>().Select(static budget => budget.Spec.Selector.MatchLabels["app"]).Order());
    }

    [Fact]
    [Suite(Suite.Deployments)]
    [Needs(Tool.Postgres, Tool.Shell)]
    public async Task The_pods_store_and_read_a_blob_and_stop_within_the_grace_period()
    {
        V1StatefulSet nodes = Find("node"), gateways = Find("gateway");
        (int nodeCount, int gatewayCount) = (nodes.Spec.Replicas!.Value, gateways.Spec.Replicas!.Value);
        int first = FreePorts.Take(2 * (nodeCount + gatewayCount));
        await WriteSecretsAsync(first, nodeCount);
        List<Pod> pods = [];
        for (int index = 0; index < nodeCount + gatewayCount; index++)
        {
            (V1StatefulSet set, int ordinal) = index < nodeCount ? (nodes, index) : (gateways, index - nodeCount);
            int http = set.Spec.Template.Spec.Containers[0].Ports.Single(static port => port.Name == "http").ContainerPort;
            Dictionary<int, int> ports =
                new() { [http] = first + index, [11111] = first + nodeCount + gatewayCount + index, [31417] = FreePorts.Take() };
            pods.Add(new Pod(set, ordinal, _objects.OfType<V1ConfigMap>(), _folder.Path, ports));
        }

        Assert.All(pods, static pod => Assert.Empty(KnownOptions.Missing(pod.Arguments, pod.Environment.Keys)));
        ServerProcessHandle[] processes = await Task.WhenAll(
            pods.Select(static pod => ServerProcessHandle.StartAsync(pod.Arguments, pod.Environment, pod.PortOf("http"))));
        try
        {
            await AssertServesAsync(pods, processes[nodeCount..]);
            await AssertServesS3Async(pods[^2], pods[^1]);
            TimeSpan grace = TimeSpan.FromSeconds(nodes.Spec.Template.Spec.TerminationGracePeriodSeconds!.Value);
            Assert.All(await Task.WhenAll(processes.Select(process => process.TerminateAsync().WaitAsync(grace))), static exitCode =>
                Assert.Equal(0, exitCode));
        }
        finally
        {
            foreach (ServerProcessHandle process in processes)
                await process.DisposeAsync();
        }
    }

    private async Task AssertServesAsync(List<Pod> pods, ServerProcessHandle[] gateways)
    {
        using HttpClient kubelet = new();
        foreach (Pod pod in pods)
        {
            Assert.Equal(HttpStatusCode.OK, await ProbeAsync(pod.Container.StartupProbe));
            Assert.Equal(HttpStatusCode.OK, await ProbeAsync(pod.Container.LivenessProbe));
            await Until("the pod is ready", async () => await ProbeAsync(pod.Container.ReadinessProbe) == HttpStatusCode.OK);

            async Task<HttpStatusCode> ProbeAsync(V1Probe probe)
            {
                using HttpResponseMessage answer = await kubelet.GetAsync(pod.UrlOf(probe));
                return answer.StatusCode;
            }
        }

        byte[] content = [.. Enumerable.Range(0, 50_000).Select(static index => (byte)(index * 7))];
        string secret = Path.Combine(_folder.Path, "token-secret");
        await File.WriteAllTextAsync(secret, pods[^1].Environment["Walrus__JwtDecodeSecret"]);
        ToolRun token = await ToolRun.OfAsync("dotnet", Path.Combine(AppContext.BaseDirectory, "walrus.dll"), "token", "--secret", secret);
        gateways[0].Gateway.DefaultRequestHeaders.Authorization = new("Bearer", token.Output.Trim());
        StoredBlob blob = await new WalrusTestClient(gateways[0].Gateway).StoreAsync(content, epochs: 2);
        Assert.Equal(content, await new WalrusTestClient(gateways[^1].Gateway).ReadAsync(blob.BlobId));
        gateways[0].Gateway.DefaultRequestHeaders.Authorization =
            new("Bearer", (await File.ReadAllTextAsync(Path.Combine(_folder.Path, "secrets", "admin-token"))).Trim());
        using JsonDocument answered =
            JsonDocument.Parse(await gateways[0].Gateway.GetStringAsync(new Uri("/admin/v1/nodes", UriKind.Relative)));
        JsonElement[] nodes = [.. answered.RootElement.GetProperty("nodes").EnumerateArray()];
        Assert.Equal(pods.Count - gateways.Length, nodes.Length);
        Assert.All(nodes, static node => Assert.Equal("running", node.GetProperty("state").GetString()));
    }

    /// <summary>Funds the account as the manual describes, writes through one gateway, and reads through the other.</summary>
    private async Task AssertServesS3Async(Pod first, Pod second)
    {
        S3Probe writer = new(first.Environment["Walrus__Data"]), reader = new(second.Environment["Walrus__Data"]);
        Assert.Equal($"http://127.0.0.1:{second.PortOf("s3")}", reader.Variables["AWS_ENDPOINT_URL"]);
        await writer.SendAsync(HttpMethod.Put, "/photos");
        await writer.SendAsync(HttpMethod.Put, "/photos/large", new byte[70_000], HttpStatusCode.Forbidden);
        await RunManualAsync("S3", new() { ["http://127.0.0.1:31415"] = $"http://127.0.0.1:{first.PortOf("http")}" });
        await writer.SendAsync(HttpMethod.Put, "/photos/large", new byte[70_000]);
        Assert.Equal(new string('\0', 70_000), await reader.SendAsync(HttpMethod.Get, "/photos/large"));
    }

    private V1StatefulSet Find(string name) => _objects.OfType<V1StatefulSet>().Single(set => set.Metadata.Name == name);

    /// <summary>Creates the secrets by running the commands in the manual.</summary>
    private async Task WriteSecretsAsync(int firstNode, int nodes)
    {
        NpgsqlConnectionStringBuilder database = new(await postgres.CreateDatabaseAsync("kubernetes"));
        Dictionary<string, string> places = Enumerable.Range(0, nodes)
            .ToDictionary(static node => $"http://node-{node}.node:9185", node => $"http://127.0.0.1:{firstNode + node}");
        places["Host=postgres;Username=walrus"] = $"Host={database.Host};Port={database.Port};Username={database.Username}";
        places["Database=walrus"] = $"Database={database.Database}";
        await RunManualAsync("Kubernetes", places);
    }

    private async Task RunManualAsync(string heading, Dictionary<string, string> places)
    {
        places["deploy/kubernetes"] = _folder.Path;
        places["/opt/walrus/walrus"] = $"dotnet {Path.Combine(AppContext.BaseDirectory, "walrus.dll")}";
        PageShell shell = new(places, new Dictionary<string, string>());
        shell.Paste(ManualPage.Commands("reference/key-files.md", heading));
        await shell.RunAsync();
    }
}
