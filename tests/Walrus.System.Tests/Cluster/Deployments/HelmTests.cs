using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Pages;
using static Walrus.Support.Hosts.HostKubernetes;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>Tests the chart in <c>deploy/helm</c> with the real Helm and Kubernetes programs, but without containers.</summary>
[Suite(Suite.Deployments)]
[Needs(Tool.Helm, Tool.Hosts, Tool.Kubernetes)]
public sealed class HelmTests
{
    private const string Chart = "deploy/helm/walrus";
    private const string Single = "--set database.acceptSingle=true";
    private const string Everything = "--set tls.secretName=gateways,database.external=true,settingsSecretName=more "
        + "--set ingress.s3Host=s3.example.com,ingress.gatewayHost=blobs.example.com,ingress.className=nginx,ingress.tlsSecretName=public "
        + "--set-json 'ingress.trustedProxies=[\"10.244.0.0/16\",\"fd00::/8\"]' "
        + "--set ingress.annotations.a=b,s3.serviceType=LoadBalancer,nodes.count=7,nodes.capacity=900GB,nodes.nodeSelector.disk=large "
        + "--set nodes.tolerations[0].operator=Exists,image.pullSecrets[0]=registry,settings.Walrus__ScrubRate=16MiB "
        + "--set drainSeconds=300,networkPolicy.enabled=true,networkPolicy.s3Clients[0].ipBlock.cidr=10.0.0.0/8";

    [Fact]
    public async Task A_real_API_server_accepts_the_documented_install_and_an_upgrade_that_sets_every_value()
    {
        await using HostNetwork network = await HostNetwork.CreateAsync();
        TestHost host = await network.AddHostAsync("kubernetes");
        await RunAsync(host, $"helm lint --strict {Chart} {Single}; helm lint --strict {Chart} {Everything}");
        await RunAsync(
            host, $"helm template {Chart} --set nodes.cuont=5 2>{host.Folder}/refusal && exit 1; grep cuont {host.Folder}/refusal");
        await StartApiServerAsync(host);

        await RunAsync(host, ManualPage.Commands("run/kubernetes.md", "Install the chart")
            .Replace("--set database.cloudNativePG=true", Single, StringComparison.Ordinal));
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
    public async Task Upgrades_keep_the_balanced_buckets_of_a_new_release_and_the_full_ones_of_an_older_release()
    {
        await using HostNetwork network = await HostNetwork.CreateAsync();
        TestHost host = await network.AddHostAsync("kubernetes");
        await StartApiServerAsync(host);

        // The older chart differs from this one in having no default for the encoding.
        string encodings = await RunAsync(host, $$"""
            cp -r {{Chart}} {{host.Folder}}/older
            sed -i '/^balanced$/d' {{host.Folder}}/older/templates/gateways.yaml
            helm install old {{host.Folder}}/older {{Single}} >/dev/null
            helm install new {{Chart}} {{Single}} >/dev/null
            for release in old new; do
              for values in --reuse-values --set=s3.encoding=compact --reset-values; do
                helm upgrade $release {{Chart}} $values >/dev/null
                kubectl get statefulset $release-gateway -o jsonpath='[{..env[?(@.name=="Walrus__S3Encoding")].value}]'
              done
              kubectl get statefulset $release-gateway -o jsonpath='({..env[?(@.name=="Walrus__S3LoneFiles")].value})'
            done
            """);

        Assert.Equal("[][compact][]()[balanced][compact][balanced](true)", encodings);
    }

    [Fact]
    public async Task Upgrades_keep_the_tokens_the_database_and_what_is_exposed_but_admit_nothing_new_by_omission()
    {
        await using HostNetwork network = await HostNetwork.CreateAsync();
        TestHost host = await network.AddHostAsync("kubernetes");
        await StartApiServerAsync(host);

        string outcomes = await RunAsync(host, $$"""
            tokens() { kubectl get secret walrus-tokens -o jsonpath={.data}; }
            try() { helm upgrade walrus {{Chart}} --reset-values --set $1 >/dev/null 2>&1 && printf 'done ' || printf 'refused '; }
            helm install walrus {{Chart}} {{Single}} --set allowCleartext=true,s3.serviceType=NodePort,ingress.s3Host=a.example >/dev/null
            first=$(tokens)
            try s3.serviceType=NodePort,ingress.s3Host=a.example,dashboard.enabled=true
            try ingress.gatewayHost=b.example
            try database.cloudNativePG=true
            try database.external=true
            try nodes.count=4
            [ "$first" = "$(tokens)" ] && printf 'kept '
            kubectl create secret generic own --from-literal=Walrus__OidcAuthority=https://login.example >/dev/null
            try database.external=true,dashboard.enabled=true,settingsSecretName=own
            kubectl get statefulset walrus-gateway -o jsonpath='{..env[?(@.valueFrom.secretKeyRef.name=="walrus-tokens")].name}'
            """);

        Assert.Equal("done refused refused done refused kept done Walrus__JwtDecodeSecret", outcomes);
    }

    [Fact]
    public async Task The_generated_secrets_outlive_a_reinstallation_and_yield_to_the_choices_of_the_operator()
    {
        await using HostNetwork network = await HostNetwork.CreateAsync();
        TestHost host = await network.AddHostAsync("kubernetes");
        await StartApiServerAsync(host);

        string outcomes = await RunAsync(host, $$"""
            deploy() { helm upgrade --install walrus {{Chart}} -n new --create-namespace {{Single}},dashboard.enabled=true $1 >/dev/null; }
            tokens() { kubectl -n new get secret walrus-tokens -o jsonpath='{.data.token-secret}{"\n"}{.data.dashboard-token}'; }
            deploy ""
            first=$(tokens)
            printf '%s ' $(sort -u <<<"$first" | grep -cE '^.{64}$')
            helm uninstall walrus -n new >/dev/null
            for choice in "" --set=gateways.tokenSecretName=own --set=settingsSecretName=unreadable \
                --set-string=settings.Walrus__{JwtDecodeSecret=own,OpenGateway=true,OidcAuthority=https://login.example}; do
              deploy "$choice"
              kubectl -n new get statefulset walrus-gateway -o jsonpath='({..env[?(@.valueFrom.secretKeyRef.name=="walrus-tokens")]..key})'
            done
            [ "$first" = "$(tokens)" ] && printf ' kept'
            """);

        Assert.Equal("2 (token-secret dashboard-token)(dashboard-token)()(dashboard-token)(dashboard-token)(token-secret) kept", outcomes);
    }

    [Fact]
    public async Task Neither_an_upgrade_nor_a_reinstallation_swaps_the_database_for_an_empty_one()
    {
        await using HostNetwork network = await HostNetwork.CreateAsync();
        TestHost host = await network.AddHostAsync("kubernetes");
        await StartApiServerAsync(host);

        string outcomes = await RunAsync(host, $$"""
            kubectl create -f - >/dev/null <<END
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: clusters.postgresql.cnpg.io}
            spec:
              group: postgresql.cnpg.io
              scope: Namespaced
              names: {kind: Cluster, plural: clusters}
              versions:
                - name: v1
                  served: true
                  storage: true
                  schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true} }
            ---
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: data-single-postgres-0}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi} } }
            END
            kubectl wait crd clusters.postgresql.cnpg.io --for=condition=Established >/dev/null
            try() { (helm upgrade --install $1 {{Chart}} --set database.$2=true 2>&1 || true) | grep -oE 'deployed$|an empty one'; }
            try single cloudNativePG
            try own external; try own cloudNativePG
            try three cloudNativePG; try three acceptSingle
            helm uninstall three >/dev/null
            try three acceptSingle; try three cloudNativePG
            """);

        const string Refused = "an empty one", Done = "deployed";
        Assert.Equal([Refused, Done, Refused, Done, Refused, Refused, Done], outcomes.TrimEnd().Split('\n'));
    }

    [Fact]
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
            helm install walrus {{{Chart}}} -n walrus --create-namespace {{{Single}}} --set nodes.storage.className=growing
            timeout 120 sh -c 'until [ $(kubectl -n walrus get pods -o name | wc -l) = 7 ]; do sleep 1; done'
            kubectl -n walrus patch $(kubectl -n walrus get pvc -o name) --subresource=status -p '{"status": {"phase": "Bound"}}'
            """);
        string pods = await RunAsync(host, ListPods);

        await RunAsync(host, ManualPage.Commands("run/kubernetes.md", "Enlarge the volumes"));

        await RunAsync(host, "kubectl -n walrus wait statefulset walrus-node --for=jsonpath='{.status.updatedReplicas}'=4 --timeout=2m");
        string sizes = await RunAsync(
            host, "kubectl -n walrus get pvc,statefulsets -l app.kubernetes.io/component=node -o jsonpath='{..requests.storage}'");
        Assert.Equal("2Ti 2Ti 2Ti 2Ti 2Ti", sizes);
        Assert.Equal(pods, await RunAsync(host, ListPods));
    }

    private static Task<string> ListSetsAsync(TestHost host) =>
        RunAsync(host, "kubectl -n walrus get statefulsets -o jsonpath='{range .items[*]}{.metadata.name}={.spec.replicas} {end}'");
}
