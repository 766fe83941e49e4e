using Walrus.Support.Hosts;

namespace Walrus.AppHost.Tests.Deploying;

/// <summary>An isolated host with an API server, the StatefulSet controller, two registries and the Aspire CLI.</summary>
internal sealed class TestCluster(TestHost host)
{
    public const string Registry = "localhost:22500", LockedRegistry = "localhost:22501";
    private const string ManifestType = "application/vnd.docker.distribution.manifest.v2+json";

    public TestHost Host => host;

    public static async Task<TestCluster> StartAsync(HostNetwork network)
    {
        TestHost host = await network.AddHostAsync("kubernetes");
        TestCluster cluster = new(host);
        await cluster.StartRegistryAsync(Registry, "");
        await cluster.StartRegistryAsync(LockedRegistry, "auth: {htpasswd: {realm: test, path: ./htpasswd}}");
        await HostKubernetes.StartApiServerAsync(host);
        string config = $"--kubeconfig={host.Folder}/kubeconfig";
        host.Start(
        [
            $"{HostKubernetes.Tools}/kube-controller-manager", config,
            "--controllers=statefulset,serviceaccount", "--leader-elect=false", "--secure-port=0",
        ]);
        await cluster.PushBaseImageAsync();
        return cluster;
    }

    public Task<string> RunAsync(string commands) => HostKubernetes.RunAsync(host, commands);

    /// <summary>Runs the Aspire CLI in a new, empty home folder, on the binaries that are already built.</summary>
    public async Task<(bool HasSucceeded, string Output)> AspireAsync(string verb, string settings, string path = "$PATH")
    {
        string packages = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");
        string output = await RunAsync($$$"""
            home=$(mktemp -d {{{host.Folder}}}/home-XXXXXX)
            cd $home
            export ASPIRE_CLI_TELEMETRY_OPTOUT=true DOTNET_CLI_TELEMETRY_OPTOUT=true ASPIRE_VERSION_CHECK_DISABLED=true
            export features__updateNotificationsEnabled=false DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=true
            export HOME=$home TMPDIR=$home NUGET_PACKAGES={{{packages}}} NO_COLOR=1 ASPIRE_CONSOLE_WIDTH=500
            PATH={{{path}}} {{{Repository.Root}}}/artifacts/aspire/aspire {{{verb}}} \
                --apphost {{{Repository.Root}}}/AppHost/AppHost.csproj \
                --no-build --non-interactive --nologo --output-path {{{host.Folder}}}/output \
                -- --Walrus:Target=kubernetes --Walrus:BaseImage={{{Registry}}}/base:1 {{{settings}}} >log 2>&1 && echo succeeded
            cat log
            rm -rf $home
            """);
        TestContext.Current.TestOutputHelper!.WriteLine($"aspire {verb} {settings}\n{output}");
        return (output.StartsWith("succeeded", StringComparison.Ordinal), output);
    }

    /// <summary>
    /// Returns a description of the cluster that changes whenever an object is created or deleted, or a workload is edited. Helm creates a
    /// Secret at each upgrade.
    /// </summary>
    public Task<string> DescribeAsync() => RunAsync("""
        kubectl -n walrus get namespaces,secrets,services,statefulsets,persistentvolumeclaims \
            -o jsonpath='{range .items[*]}{.metadata.name} {.metadata.uid} {.metadata.generation} {.data}{"\n"}{end}'
        """);

    private async Task StartRegistryAsync(string address, string access)
    {
        string port = address.Split(':')[1];
        await File.WriteAllTextAsync(Path.Combine(host.Folder, $"{port}.yaml"), $$"""
            version: 0.1
            log: {level: error, accesslog: {disabled: true} }
            storage: {filesystem: {rootdirectory: {{host.Folder}}/registry-{{port}} } }
            http: {addr: "127.0.0.1:{{port}}"}
            {{access}}
            """);
        host.Start(["docker-registry", "serve", $"{port}.yaml"]);
        await host.RunAsync($"curl -sS --retry 60 --retry-delay 1 --retry-connrefused http://127.0.0.1:{port}/v2/");
    }

    /// <summary>Pushes a base image with one empty layer.</summary>
    private Task<string> PushBaseImageAsync() => host.RunAsync($$$"""
        digest() { echo sha256:$(sha256sum $1 | cut -c-64); }
        push() {
            upload=$(curl -fsS -X POST -w '%header{location}' http://{{{Registry}}}/v2/base/blobs/uploads/)
            curl -fsS -T $1 "$upload&digest=$(digest $1)"
            printf '{"mediaType":"application/vnd.docker.%s","size":%s,"digest":"%s"}' $2 $(stat -c %s $1) $(digest $1)
        }
        tar -cf layer -T /dev/null; gzip -k layer
        printf '{"architecture":"amd64","os":"linux","config":{},"history":[{}],"rootfs":{"type":"layers","diff_ids":["%s"]}}' \
            $(digest layer) >config
        printf '{"schemaVersion":2,"mediaType":"{{{ManifestType}}}","config":%s,"layers":[%s]}' \
            "$(push config container.image.v1+json)" "$(push layer.gz image.rootfs.diff.tar.gzip)" >manifest
        curl -fsS -T manifest -H 'Content-Type: {{{ManifestType}}}' http://{{{Registry}}}/v2/base/manifests/1
        """);
}
