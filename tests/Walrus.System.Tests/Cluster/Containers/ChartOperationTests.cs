using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Walrus.Client.Json;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.Cluster.Containers;

/// <summary>Operates a release of the chart as <c>docs/run/kubernetes.md</c> says, while clients use it.</summary>
[Suite(Suite.Containers)]
[Needs(Tool.Containers)]
[Collection(nameof(LabCollection))]
public sealed class ChartOperationTests(Lab lab, LabKubernetes cluster) : IClassFixture<LabKubernetes>, IAsyncDisposable
{
    private const string Page = "run/kubernetes.md";

    // The chart asks for 3.5 processors, and the lab may have only two. A new node gets its shards only when an epoch ends.
    private const string Values = """
        nodes: {resources: {requests: {cpu: 200m}}}
        gateways: {resources: {requests: {cpu: 200m}}}
        database: {resources: {requests: {cpu: 200m}}}
        network: {epoch: 90s}
        """;

    public async ValueTask DisposeAsync() => await cluster.RemoveReleaseAsync();

    [Fact]
    public async Task No_request_fails_and_no_object_is_lost_through_an_upgrade_lost_pods_and_a_new_node()
    {
        await InstallRelease16Async();
        using AmazonS3Client s3 = await cluster.ConnectAsync();
        await using ObjectLoad load = new(s3);

        await load.AssertSurvivesAsync("release 1.6 runs", static () => Task.CompletedTask);
        await load.AssertSurvivesAsync("the chart is upgraded from 1.6", UpgradeAsync);
        await load.AssertSurvivesAsync("the orderer's pod is deleted", DeleteOrdererAsync);
        await load.AssertSurvivesAsync("a node loses its volume", ReplaceVolumeAsync);
        await load.AssertSurvivesAsync("a fifth node is added", AddNodeAsync);
        await load.AssertSurvivesAsync("a gateway stops during an upload of a minute", StopGatewayDuringUploadAsync);

        await load.AssertNothingIsLostAsync();
        await cluster.AssertNoContainerHasRestartedAsync();
        await cluster.WaitForStatusAsync("the cluster is healthy", static status => status.Status == NetworkStatusBody.Healthy);
        await lab.RunAsync(LabKubernetes.Commands(Page, "Test it"));
    }

    [Fact]
    public async Task One_command_recovers_a_database_that_has_lost_its_volume_although_it_is_killed_once()
    {
        await InstallAsync();
        using AmazonS3Client s3 = await cluster.ConnectAsync();
        await using ObjectLoad load = new(s3);
        await load.AssertSurvivesAsync("the chart is installed", static () => Task.CompletedTask);
        await load.DisposeAsync();
        await cluster.KubectlAsync("exec walrus-gateway-0 -- walrus s3 snapshot");
        await s3.PutObjectAsync(new() { BucketName = ObjectLoad.Bucket, Key = "lost", ContentBody = "This is in no snapshot." });

        await cluster.KubectlAsync("delete pvc/data-walrus-postgres-0 pod/walrus-postgres-0");
        await WaitForPodAsync("walrus-postgres-0");
        await cluster.KubectlAsync("delete pod walrus-node-1");
        await WaitForLogAsync("walrus-node-1", "This host waits for the right database.");
        await WaitForLogAsync("walrus-gateway-1", "database_went_back");

        // The pod dies with the command in it, once the hosts have begun to stop.
        await lab.RunAsync("""
            (kubectl -n walrus exec walrus-gateway-1 -- walrus cluster recover > $LAB/killed.log 2>&1 &)
            timeout 300 sh -c "until grep -q 'are stopping' $LAB/killed.log; do sleep 0.1; done" || { cat $LAB/killed.log; exit 1; }
            kubectl -n walrus delete pod walrus-gateway-1 --grace-period=1
            """);
        await cluster.KubectlAsync("wait pod/walrus-gateway-1 --for=create --timeout=2m");
        await cluster.KubectlAsync("wait pod/walrus-gateway-1 --for=jsonpath={.status.phase}=Running --timeout=5m");
        string report = await lab.RunAsync(LabKubernetes.Commands(Page, "Recover the database"));

        TestContext.Current.TestOutputHelper!.WriteLine(report);
        Assert.Matches(@"S3 has lost \d+ commits made between", report);
        await cluster.WaitForPodsAsync();
        await load.AssertNothingIsLostAsync();
        AmazonS3Exception lost = await Assert.ThrowsAnyAsync<AmazonS3Exception>(() => s3.GetObjectAsync(ObjectLoad.Bucket, "lost"));
        Assert.Equal(HttpStatusCode.NotFound, lost.StatusCode);
        await cluster.AssertNoContainerHasRestartedAsync();
        await cluster.WaitForStatusAsync("the cluster is healthy", static status => status.Status == NetworkStatusBody.Healthy);
        await lab.RunAsync(LabKubernetes.Commands(Page, "Test it"));
    }

    private async Task InstallAsync()
    {
        string image = await lab.LoadImageAsync();
        await File.WriteAllTextAsync(Path.Combine(lab.Folder, "values.yaml"), Values.Replace("90s", "1d", StringComparison.Ordinal));
        await lab.RunAsync($"""
            docker tag {image} {Lab.Registry}/{image}; docker push --quiet {Lab.Registry}/{image}
            {LabKubernetes.Commands(Page, "Install the chart").TrimEnd()} -f $LAB/values.yaml
            """);
        await cluster.WaitForPodsAsync();
    }

    private Task<TimeSpan> WaitForLogAsync(string pod, string text) => Until(
        $"{pod} has logged '{text}'",
        async () => (await lab.TryRunAsync($"kubectl -n walrus logs {pod}")).Output.Contains(text, StringComparison.Ordinal),
        limit: TimeSpan.FromMinutes(5));

    private async Task InstallRelease16Async()
    {
        string released = await lab.LoadReleaseAsync(ReleasedServer.Release16), current = await lab.LoadImageAsync();
        // That chart does not know the option, and has a single database by default.
        string install = LabKubernetes.Commands(Page, "Install the chart").TrimEnd()
            .Replace("--set database.acceptSingle=true", "", StringComparison.Ordinal);
        await File.WriteAllTextAsync(Path.Combine(lab.Folder, "values.yaml"), Values);
        await lab.RunAsync($"""
            for image in {released} {current}; do docker tag $image {Lab.Registry}/$image; docker push --quiet {Lab.Registry}/$image; done
            cd {ReleasedServer.SourceOf(ReleasedServer.Release16)}
            {install} -f $LAB/values.yaml --set image.tag={released.Split(':')[1]}
            """);
        await cluster.WaitForPodsAsync();
    }

    private async Task UpgradeAsync()
    {
        string[] database = await cluster.ListPodsAsync(".metadata.uid", "app.kubernetes.io/component=postgres");

        // The old image was installed by a tag of its own.
        string commands = LabKubernetes.Commands(Page, "Upgrade");
        await lab.RunAsync(commands.Replace("-values", "-values --set image.tag=", StringComparison.Ordinal));

        string image = await lab.LoadImageAsync();
        string[] servers = await cluster.ListPodsAsync(".spec.containers[0].image", "app.kubernetes.io/component in (node, gateway)");
        Assert.Equal(6, servers.Count(server => server.EndsWith(image, StringComparison.Ordinal)));
        Assert.Contains("S3Encoding", await cluster.KubectlAsync("get pod walrus-gateway-0 -o yaml"), StringComparison.Ordinal);
        Assert.Equal(database, await cluster.ListPodsAsync(".metadata.uid", "app.kubernetes.io/component=postgres"));
    }

    private async Task DeleteOrdererAsync()
    {
        NetworkStatusBody status =
            await cluster.WaitForStatusAsync("there is an orderer", static status => status.Ledger.Orderer is not null);
        string[][] pods = [.. (await cluster.ListPodsAsync(".status.podIP")).Select(static pod => pod.Split(' '))];
        string orderer = status.Ledger.Orderer!;
        string[] pod = Assert.Single(pods, pod => orderer.Split(' ', ':', '(', ')').Intersect(pod).Any());
        await cluster.KubectlAsync($"delete pod {pod[0]}");
        await WaitForPodAsync(pod[0]);
    }

    private async Task ReplaceVolumeAsync()
    {
        const string FindVolume = "get pvc data-walrus-node-1 -o jsonpath={.spec.volumeName}";
        string lost = await cluster.KubectlAsync(FindVolume);
        await lab.RunAsync(LabKubernetes.Commands(Page, "Replace a lost volume"));
        await WaitForPodAsync("walrus-node-1");
        Assert.NotEqual(lost, await cluster.KubectlAsync(FindVolume));
    }

    private async Task AddNodeAsync()
    {
        await lab.RunAsync(LabKubernetes.Commands(Page, "Add a node"));
        await cluster.WaitForStatusAsync("the new node holds shards", static status =>
            status.Nodes.Any(static node => node is { Name: "walrus-node-4", State: NodeStatusBody.Up, Shards: > 0, Repairs: 0 }));
        await cluster.WaitForPodsAsync();
    }

    private async Task StopGatewayDuringUploadAsync()
    {
        string address = await cluster.KubectlAsync("get pod walrus-gateway-1 -o jsonpath={.status.podIP}");
        using AmazonS3Client gateway = await cluster.ConnectAsync(address);
        string link = await gateway.GetPreSignedURLAsync(new()
        {
            BucketName = ObjectLoad.Bucket,
            Key = "slow",
            Verb = HttpVerb.PUT,
            Protocol = Protocol.HTTP,
            Expires = DateTime.UtcNow.AddHours(1),
        });
        byte[] content = Bytes.Random(seed: 0, length: 12_000_000);
        using HttpClient http = new(lab.CreateHandler());
        http.DefaultRequestHeaders.ExpectContinue = true;
        using SlowContent body = new(content, () => cluster.KubectlAsync("delete pod walrus-gateway-1 --wait=false"));

        using HttpResponseMessage response = await http.PutAsync(new Uri(link), body);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        await cluster.KubectlAsync("wait statefulset/walrus-gateway --for=jsonpath={.status.readyReplicas}=2 --timeout=5m");
        using AmazonS3Client s3 = await cluster.ConnectAsync();
        using GetObjectResponse read = await s3.GetObjectAsync(ObjectLoad.Bucket, "slow");
        using MemoryStream stored = new();
        await read.ResponseStream.CopyToAsync(stored);
        Assert.Equal(content, stored.ToArray());
    }

    private async Task WaitForPodAsync(string name)
    {
        await cluster.KubectlAsync($"wait pod/{name} --for=create --timeout=2m");
        await cluster.KubectlAsync($"wait pod/{name} --for=condition=Ready --timeout=10m");
    }

    /// <summary>Sends one part each second for a minute, and runs an action after the first.</summary>
    private sealed class SlowContent(byte[] content, Func<Task> begun) : HttpContent
    {
        private const int Seconds = 60;

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            using PeriodicTimer pace = new(TimeSpan.FromSeconds(1));
            foreach ((int index, byte[] part) in content.Chunk(content.Length / Seconds).Index())
            {
                await pace.WaitForNextTickAsync();
                await stream.WriteAsync(part);
                if (index == 0)
                    await begun();
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = content.Length;
            return true;
        }
    }
}
