using System.Net;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using k8s;
using k8s.Models;
using Walrus.Cluster.Tests.Pages;
using Walrus.Support.Hosts;
using static Walrus.Cluster.Tests.Deployments.DeploymentHosts;
using static Walrus.Support.Hosts.HostKubernetes;

namespace Walrus.Cluster.Tests.Deployments;

/// <summary>Tests the chart in <c>deploy/helm</c> with the real Helm and Kubernetes programs, but without containers.</summary>
[Needs(Tool.Helm, Tool.Hosts)]
public sealed partial class HelmTests
{
    private const string Chart = "deploy/helm/walrus";
    private const string Everything = "--set tls.secretName=gateways,database.external=true,settingsSecretName=more "
        + "--set ingress.s3Host=s3.example.com,ingress.gatewayHost=blobs.example.com,ingress.className=nginx,ingress.tlsSecretName=public "
        + "--set-json 'ingress.trustedProxies=[\"10.244.0.0/16\",\"fd00::/8\"]' "
        + "--set ingress.annotations.a=b,s3.serviceType=LoadBalancer,nodes.count=7,nodes.capacity=900GB,nodes.nodeSelector.disk=large "
        + "--set nodes.tolerations[0].operator=Exists,image.pullSecrets[0]=registry,settings.Walrus__ScrubRate=16MiB";

    [Fact]
    [Suite(Suite.Deployments)]
    [Needs(Tool.Kubernetes)]
    public async Task A_real_API_server_accepts_the_documented_install_and_an_upgrade_that_sets_every_value()
    {
        await using HostNetwork network = await HostNetwork.CreateAsync();
        TestHost host = await network.AddHostAsync("kubernetes");
        await RunAsync(host, $"helm lint --strict {Chart}; helm lint --strict {Chart} {Everything}");
        await RunAsync(
            host, $"helm template {Chart} --set nodes.cuont=5 2>{host.Folder}/refusal && exit 1; grep cuont {host.Folder}/refusal");
        await StartApiServerAsync(host);

        await RunAsync(host, ManualPage.Commands("run/containers.md", "Install the chart"));
        Assert.Equal("walrus-gateway=2 walrus-node=4 walrus-postgres=1 ", await ListSetsAsync(host));
        await RunAsync(host, $$"""
            kubectl label namespace walrus pod-security.kubernetes.io/warn=restricted
            kubectl -n walrus get statefulsets -o yaml | kubectl --warnings-as-errors replace --dry-run=server -f -
            helm upgrade walrus {{Chart}} -n walrus {{Everything}}
            helm get manifest walrus -n walrus | kubectl -n walrus --warnings-as-errors create --dry-run=client -o yaml -f - |
                sed 's/walrus-/copy-/' | kubectl -n walrus --warnings-as-errors create --dry-run=server --validate=strict -f -
            """);
        Assert.Equal("walrus-gateway=2 walrus-node=7 ", await ListSetsAsync(host));
        string ingress = await RunAsync(host, "kubectl -n walrus get ingress -o jsonpath='{..rules[*].host} {..service.name}'");
        Assert.Equal("s3.example.com blobs.example.com walrus-s3 walrus-gateway", ingress);
        const string Proxies = """{..env[?(@.name=="Walrus__TrustedProxies")].value}""";
        Assert.Equal("10.244.0.0/16,fd00::/8", await RunAsync(host, $"kubectl -n walrus get statefulsets -o jsonpath='{Proxies}'"));

        await RunAsync(host, $"cp -r deploy/kubernetes {host.Folder}/kustomize");
        await RunAsync(host, ManualPage.Commands("reference/key-files.md", "Kubernetes")
            .Replace("deploy/kubernetes", $"{host.Folder}/kustomize", StringComparison.Ordinal)
            .Replace("/opt/walrus/walrus", $"dotnet {Path.Combine(AppContext.BaseDirectory, "walrus.dll")}", StringComparison.Ordinal)
            + "kubectl apply -k .");
    }

    [Fact]
    [Suite(Suite.Deployments)]
    [Needs(Tool.Kubernetes)]
    public async Task The_documented_steps_enlarge_the_volumes_without_replacing_a_pod()
    {
        const string ListPods = "kubectl -n walrus get pods -o jsonpath='{.items[*].metadata.uid}'";
        await using HostNetwork network = await HostNetwork.CreateAsync();
        TestHost host = await network.AddHostAsync("kubernetes");
        await StartApiServerAsync(host);
        host.Start(
        [
            $"{Tools}/kube-controller-manager", $"--kubeconfig={host.Folder}/kubeconfig",
            "--controllers=statefulset,serviceaccount,garbagecollector", "--leader-elect=false", "--secure-port=0",
        ]);
        await RunAsync(host, $$$"""
            echo '{"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": "growing"},
                "provisioner": "test", "allowVolumeExpansion": true}' | kubectl create -f -
            helm install walrus {{{Chart}}} -n walrus --create-namespace --set nodes.storage.className=growing
            timeout 120 sh -c 'until [ $(kubectl -n walrus get pods -o name | wc -l) = 7 ]; do sleep 1; done'
            kubectl -n walrus patch $(kubectl -n walrus get pvc -o name) --subresource=status -p '{"status": {"phase": "Bound"}}'
            """);
        string pods = await RunAsync(host, ListPods);

        await RunAsync(host, ManualPage.Commands("run/containers.md", "Enlarge the volumes"));

        await RunAsync(host, "kubectl -n walrus wait statefulset walrus-node --for=jsonpath='{.status.updatedReplicas}'=4 --timeout=2m");
        string sizes = await RunAsync(
            host, "kubectl -n walrus get pvc,statefulsets -l app.kubernetes.io/component=node -o jsonpath='{..requests.storage}'");
        Assert.Equal("2Ti 2Ti 2Ti 2Ti 2Ti", sizes);
        Assert.Equal(pods, await RunAsync(host, ListPods));
    }

    [Fact]
    [Needs(Tool.Postgres, Tool.S3Clients)]
    public async Task The_pods_create_a_cluster_from_empty_volumes_and_serve_a_bucket_over_TLS()
    {
        await using DeploymentHosts hosts = await CreateAsync("walrus-postgres");
        await hosts.IssueCertificateAsync("walrus-gateway-0", "walrus-gateway-1");
        string rendered = await RunAsync(
            hosts.Database.Host,
                $"helm template walrus {Chart} -n walrus --set network.shards=10,tls.secretName=gateways,s3.buckets[0]=photos");
        Dictionary<string, string> secret = new()
        {
            ["cluster-secret"] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)),
            ["database-password"] = HostDatabase.Password,
        };
        List<(HostService Service, V1Container Container)> pods = [];
        foreach (V1StatefulSet set in KubernetesYaml.LoadAllFromString(rendered, strict: true).OfType<V1StatefulSet>())
        {
            V1Container container = set.Spec.Template.Spec.Containers.Single();
            for (int ordinal = 0; container.Name == "walrus" && ordinal < set.Spec.Replicas; ordinal++)
                pods.Add((await StartPodAsync(hosts, set, ordinal, secret), container));
        }

        Assert.Equal(6, pods.Count);
        await WaitUntilReadyAsync(pods.Select(static pod => pod.Service));
        foreach ((HostService service, V1Container container) in pods)
            await ProbeAsync(hosts.Database.Host, service.Host.Address, container);
        await hosts.Network.Hosts.Single(static host => host.Name == "walrus-gateway-0").RunAsync(
            """
            export $(grep _KEY data/s3.env)
            head -c 300000 /dev/urandom > photo
            aws --endpoint-url https://walrus-gateway-0:31417 s3 cp photo s3://photos/
            aws --endpoint-url https://walrus-gateway-1:31417 s3 cp s3://photos/photo - | cmp - photo
            """,
            hosts.AwsEnvironment);
        Assert.All(pods, static pod => Assert.Empty(pod.Service.Exits));
    }

    /// <summary>
    /// Starts a pod as the kubelet would, by resolving its variables and mounting its volumes. A node's host is given the pod's DNS name.
    /// </summary>
    private static async Task<HostService> StartPodAsync(
        DeploymentHosts hosts, V1StatefulSet set, int ordinal, Dictionary<string, string> secret)
    {
        string pod = $"{set.Metadata.Name}-{ordinal}";
        TestHost host =
            await hosts.Network.AddHostAsync(set.Metadata.Name == "walrus-node" ? $"{pod}.{set.Spec.ServiceName}.walrus.svc" : pod);
        await host.RunAsync($"mkdir data tls; cp {hosts.Certificate} tls/tls.crt; cp {hosts.PrivateKey} tls/tls.key");
        V1Container container = set.Spec.Template.Spec.Containers.Single();
        Dictionary<string, string> environment = [];
        foreach (V1EnvVar variable in container.Env)
        {
            string value = variable.ValueFrom switch
            {
                { SecretKeyRef: { Name: "walrus" } reference } => secret[reference.Key],
                { FieldRef.FieldPath: "metadata.name" } => pod,
                { ResourceFieldRef.Resource: "requests.memory" } => $"{container.Resources.Requests["memory"].ToInt64()}",
                { FieldRef.FieldPath: "status.podIP" } => $"{host.Address}",
                _ => Reference().Replace(variable.Value, match => environment[match.Groups[1].Value]),
            };
            bool isMounted = container.VolumeMounts.Any(mount => $"{value}/".StartsWith($"{mount.MountPath}/", StringComparison.Ordinal));
            environment[variable.Name] = isMounted ? host.Folder + value : value;
        }

        return StartServer(host, container.Args, environment);
    }

    /// <summary>Runs a container's probes. Like the kubelet, this does not verify certificates.</summary>
    private static async Task ProbeAsync(TestHost kubelet, IPAddress pod, V1Container container)
    {
        foreach (V1HTTPGetAction probe in
            new[] { container.StartupProbe.HttpGet, container.LivenessProbe.HttpGet, container.ReadinessProbe.HttpGet })
        {
            int port = container.Ports.Single(port => port.Name == probe.Port.Value).ContainerPort;
            await kubelet.RunAsync($"curl -fsSk --retry 30 --retry-delay 1 {probe.Scheme}://{pod}:{port}{probe.Path}");
        }
    }

    private static Task<string> ListSetsAsync(TestHost host) =>
        RunAsync(host, "kubectl -n walrus get statefulsets -o jsonpath='{range .items[*]}{.metadata.name}={.spec.replicas} {end}'");

    [GeneratedRegex(@"\$\((\w+)\)")]
    private static partial Regex Reference();
}
