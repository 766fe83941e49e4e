using Walrus.Support.Hosts;
using static Walrus.AppHost.Tests.Deploying.TestCluster;

namespace Walrus.AppHost.Tests.Deploying;

/// <summary>Tests deployments with the real Aspire CLI, Helm, registry and API server. Processes stand in for containers.</summary>
[Suite(Suite.Deployments)]
[Needs(Tool.Aspire, Tool.Helm, Tool.Hosts, Tool.Kubernetes, Tool.Registry)]
public sealed class AspireDeployTests
{
    private const string Gateway = "http://walrus-gateway-0.walrus-gateway.walrus.svc";
    private const string ReadSecrets = "kubectl -n walrus get secret walrus walrus-access -o yaml";

    [Fact]
    [Needs(Tool.Postgres, Tool.S3Clients)]
    public async Task A_second_deployment_replaces_every_process_and_keeps_secrets_and_data()
    {
        await using HostNetwork network = await HostNetwork.CreateAsync();
        TestCluster cluster = await StartAsync(network);
        using Kubelet kubelet = new(network, cluster);
        await cluster.Host.RunAsync("echo '{gateways: {count: 1}, nodes: {disks: {count: 2}}, s3: {buckets: [photos]}}' >values.yaml");
        string settings = $"--Walrus:Registry={Registry}/team --Walrus:Shards=10 --Walrus:Values={cluster.Host.Folder}/values.yaml";

        string output = await DeployAsync();
        Assert.Contains("context 'test', namespace 'walrus'", output, StringComparison.Ordinal);
        Assert.Contains("exec walrus-gateway-0 -- grep _KEY /data/s3.env", output, StringComparison.Ordinal);
        Assert.DoesNotContain(await kubelet.ReadSecretAsync("walrus", "cluster-secret"), output, StringComparison.Ordinal);
        string secrets = await cluster.RunAsync(ReadSecrets);
        string key = await kubelet.Pods["walrus-gateway-0"].Process.Host.RunAsync("grep _KEY data/s3.env | xargs echo -n");
        string s3 = $"env {key} HOME=$PWD /usr/bin/aws --region us-east-1 --endpoint-url {Gateway}:31417 s3";
        await cluster.Host.RunAsync($"head -c 1000000 /dev/urandom >photo; {s3} cp photo s3://photos/");
        await kubelet.Pods["walrus-node-1"].Process.Host.RunAsync("ls disk-0/slivers/disk.id disk-1/slivers/disk.id");
        string[] firstPods = [.. kubelet.Pods.Values.Select(static pod => pod.Uid)];

        // The new image replaces the servers' pods.
        await cluster.RunAsync("kubectl -n walrus delete pod walrus-postgres-0 --wait=false");
        await cluster.RunAsync("""
            kubectl -n walrus patch service walrus-s3 --subresource=status -p '{"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}}}'
            """);
        Assert.Contains("http://192.0.2.1:31417", await DeployAsync(), StringComparison.Ordinal);
        Assert.Equal(4, kubelet.Pods.Values.Count(pod => !firstPods.Contains(pod.Uid)));
        Assert.Equal(secrets, await cluster.RunAsync(ReadSecrets));
        await cluster.Host.RunAsync($"{s3} cp s3://photos/photo - | cmp - photo");

        await AssertRefusedAsync(cluster, $"{settings} --Walrus:Nodes=1", "remove storage nodes that hold shards: walrus-node-1.");
        await AssertOnlyTheOperatorGetsInAsync(cluster, kubelet);

        async Task<string> DeployAsync()
        {
            (bool hasSucceeded, string printed) =
                await kubelet.RunDuringAsync(cluster.AspireAsync("deploy", $"{settings} --Walrus:Nodes=2 --Walrus:Timeout=10m"));
            Assert.True(hasSucceeded, printed);
            return printed;
        }
    }

    [Fact]
    public async Task A_missing_tool_unreachable_cluster_or_failed_push_leaves_the_cluster_unchanged()
    {
        await using HostNetwork network = await HostNetwork.CreateAsync();
        TestCluster cluster = await StartAsync(network);
        await cluster.RunAsync("""
            mkdir ~/without-helm; ln -s $(command -v dotnet kubectl sh) ~/without-helm
            kubectl config set-cluster down --server=https://127.0.0.1:22503
            kubectl config set-context down --cluster=down --user=admin
            """);
        const string Settings = $"--Walrus:Registry={LockedRegistry}";

        await AssertRefusedAsync(cluster, $"{Settings} --Walrus:Context=down", "Cannot reach the cluster of context 'down'.");
        await AssertRefusedAsync(cluster, Settings, "Cannot start helm. Install it", $"{cluster.Host.Folder}/without-helm");
        string output = await AssertRefusedAsync(cluster, Settings, $"Cannot push the image to {LockedRegistry}.");
        Assert.Contains("credentials", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_timed_out_AKS_deployment_is_kept_and_needs_its_original_secret_to_be_redeployed()
    {
        await using HostNetwork network = await HostNetwork.CreateAsync();
        TestCluster cluster = await StartAsync(network);
        const string Settings = $"--Walrus:Image={Registry}/base:1 --Walrus:Values=deploy/helm/aks.yaml --Walrus:Timeout=5s "
            + "--ConnectionStrings:walrusdb='Host=database;Username=walrus'";

        // There is no kubelet, so no server starts or requests an Azure identity.
        (bool hasSucceeded, string output) = await cluster.AspireAsync("deploy", Settings);
        Assert.False(hasSucceeded);
        Assert.Contains("walrus-node has 0 of 4 pods ready", output, StringComparison.Ordinal);
        Assert.Contains("walrus-node-0: Pending", output, StringComparison.Ordinal);
        string identity = await cluster.RunAsync("""
            kubectl -n walrus get pods -l azure.workload.identity/use=true,statefulset.kubernetes.io/pod-name=walrus-node-0 \
                -o jsonpath='{..serviceAccountName} {..topologySpreadConstraints[1].topologyKey} '
            kubectl -n walrus get serviceaccount walrus -o jsonpath='{.metadata.annotations.azure\.workload\.identity/client-id}'
            """);
        Assert.Equal("walrus topology.kubernetes.io/zone CLIENT-ID", identity);

        Assert.True((await cluster.AspireAsync("publish", Settings)).HasSucceeded);
        await cluster.RunAsync("""
            helm template walrus ~/output/walrus-chart -n walrus -f ~/output/apphost-values.yaml -f deploy/helm/aks.yaml |
                diff --ignore-blank-lines - <(helm get manifest walrus -n walrus)
            helm uninstall walrus -n walrus
            kubectl -n walrus delete secret walrus
            """);
        await AssertRefusedAsync(cluster, Settings, "The Secret 'walrus' is missing");
    }

    [Fact]
    public async Task Redeploying_a_private_release_keeps_its_values_and_does_not_expose_it()
    {
        await using HostNetwork network = await HostNetwork.CreateAsync();
        TestCluster cluster = await StartAsync(network);
        await cluster.RunAsync("""
            echo 'settingsSecretName: more' >~/values.yaml
            helm install walrus deploy/helm/walrus -n walrus --create-namespace -f ~/values.yaml
            kubectl -n walrus create secret generic walrus --from-literal=cluster-secret=old --from-literal=database-password=old
            kubectl -n walrus create secret generic more --from-literal=Walrus__ScrubRate=1MiB
            """);
        const string Settings = $"--Walrus:Image={Registry}/base:1 --Walrus:Timeout=1s";

        (_, string output) = await cluster.AspireAsync("deploy", $"{Settings} --Walrus:Values={cluster.Host.Folder}/values.yaml");
        Assert.Contains("Installed the chart", output, StringComparison.Ordinal);
        Assert.Equal("ClusterIP", await cluster.RunAsync("kubectl -n walrus get service walrus-s3 -o jsonpath={.spec.type}"));
        await AssertRefusedAsync(cluster, Settings, "values that this would reset: settingsSecretName.");
    }

    private static async Task<string> AssertRefusedAsync(TestCluster cluster, string settings, string message, string path = "$PATH")
    {
        string before = await cluster.DescribeAsync();
        (bool hasSucceeded, string output) = await cluster.AspireAsync("deploy", settings, path);
        Assert.False(hasSucceeded);
        Assert.Contains(message, output, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", output, StringComparison.Ordinal);
        Assert.Equal(before, await cluster.DescribeAsync());
        return output;
    }

    private static async Task AssertOnlyTheOperatorGetsInAsync(TestCluster cluster, Kubelet kubelet)
    {
        TestHost client = cluster.Host;
        const string Status = "curl -s -o /dev/null -w '%{http_code} '";
        string stranger = await client.RunAsync($"""
            {Status} -T values.yaml {Gateway}:31415/v1/blobs
            {Status} -T values.yaml {Gateway}:31417/photos/strange
            {Status} {Gateway}:31416/
            """);
        Assert.Equal("400 403 401 ", stranger);

        string secret = await kubelet.ReadSecretAsync("walrus-access", "token-secret");
        string login = await cluster.RunAsync(
            "kubectl -n walrus get secret walrus-access -o jsonpath='{.data.dashboard-token}' | base64 -d");
        string owner = await client.RunAsync($$"""
            encode() { basenc --base64url -w 0 | tr -d =; }
            claims=$(printf '{"alg":"HS256"}' | encode).$(printf '{"jti":"1","exp":%s}' $(date -d '1 hour' +%s) | encode)
            token=$claims.$(printf $claims | openssl sha256 -binary -hmac {{secret}} | encode)
            {{Status}} -T values.yaml -H "Authorization: Bearer $token" {{Gateway}}:31415/v1/blobs
            curl -s -o /dev/null -c cookies -d token={{login}} {{Gateway}}:31416/sign-in
            {{Status}} -b cookies {{Gateway}}:31416/
            """);
        Assert.Equal("200 200 ", owner);
    }
}
