using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text;
using System.Text.RegularExpressions;
using k8s;
using k8s.Models;
using Walrus.Support.Hosts;

namespace Walrus.AppHost.Tests.Deploying;

/// <summary>
/// A fake kubelet that runs each pod's command from its image on a separate host, probes the pod, and updates its status.
/// </summary>
internal sealed partial class Kubelet(HostNetwork network, TestCluster cluster) : IDisposable
{
    private readonly HttpClient _api = cluster.Host.CreateClient(new Uri($"{TestCluster.ApiProxy}/api/v1/namespaces/walrus/"));

    public Dictionary<string, (string Uid, HostService Process)> Pods { get; } = [];

    public void Dispose() => _api.Dispose();

    public async Task<T> RunDuringAsync<T>(Task<T> deployment)
    {
        await Until("the deployment has ended", SyncAsync, limit: TimeSpan.FromMinutes(15));
        return await deployment;

        async Task<bool> SyncAsync()
        {
            foreach (V1Pod pod in (await GetAsync<V1PodList>("pods")).Items.OrderByDescending(IsDatabase))
            {
                (string? uid, HostService? process) = Pods.GetValueOrDefault(pod.Name());
                if (uid == pod.Uid())
                    await ProbeAsync(pod, process);
                else if (IsDatabase(pod))
                    Pods[pod.Name()] = (pod.Uid(), await StartDatabaseAsync(pod, process));
                else if (Pods.Count > 0)
                    Pods[pod.Name()] = (pod.Uid(), await StartServerAsync(pod, process));
            }

            return deployment.IsCompleted;
        }
    }

    public async Task<string> ReadSecretAsync(string name, string key) =>
        Encoding.UTF8.GetString((await GetAsync<V1Secret>($"secrets/{name}")).Data[key]);

    private static bool IsDatabase(V1Pod pod) => pod.Spec.Containers[0].Name == "postgres";

    private async Task<HostService> StartDatabaseAsync(V1Pod pod, HostService? previous)
    {
        if (previous is not null)
        {
            // SIGINT is the image's stop signal. With only SIGTERM, PostgreSQL would wait for its clients to disconnect.
            await previous.SignalAsync("INT");
            await previous.StopAsync();
            previous.Start();
            return previous;
        }

        HostDatabase database = await HostDatabase.StartAsync(await network.AddHostAsync(pod.Spec.Subdomain));
        Dictionary<string, string> variables = await ResolveAsync(pod, database.Host);
        await database.QueryAsync<int>($"ALTER ROLE walrus PASSWORD '{variables["POSTGRES_PASSWORD"]}'");
        return database.Service;
    }

    private async Task<HostService> StartServerAsync(V1Pod pod, HostService? previous)
    {
        V1Container container = pod.Spec.Containers[0];
        TestHost host = previous?.Host ?? await network.AddHostAsync($"{pod.Name()}.{pod.Spec.Subdomain}.walrus.svc");
        if (previous is not null)
            await previous.StopAsync();
        // Only the data on a claimed volume survives the pod.
        await host.RunAsync("rm -rf scratch; mkdir scratch");
        foreach (V1VolumeMount mount in previous is null ? container.VolumeMounts : [])
        {
            Assert.NotNull(pod.Spec.Volumes.Single(volume => volume.Name == mount.Name).PersistentVolumeClaim);
            await host.RunAsync($"mkdir .{mount.MountPath}; mount -t tmpfs -o size=8g {mount.Name} .{mount.MountPath}");
        }

        Dictionary<string, string> variables = await ResolveAsync(pod, host);
        variables["HOME"] = variables["TMPDIR"] = $"{host.Folder}/scratch";
        return host.Start(["env", "-C", "scratch", .. await cluster.PullAsync(container.Image), .. container.Args], variables);
    }

    private async Task<Dictionary<string, string>> ResolveAsync(V1Pod pod, TestHost host)
    {
        V1Container container = pod.Spec.Containers[0];
        Dictionary<string, string> variables = [];
        foreach (V1EnvVar variable in container.Env)
        {
            string value = variable.ValueFrom switch
            {
                { SecretKeyRef: { } secret } => await ReadSecretAsync(secret.Name, secret.Key),
                { FieldRef.FieldPath: "metadata.name" } => pod.Name(),
                { ResourceFieldRef.Resource: "requests.memory" } => $"{container.Resources.Requests["memory"].ToInt64()}",
                { FieldRef.FieldPath: "status.podIP" } => $"{host.Address}",
                _ => Reference().Replace(variable.Value, match => variables[match.Groups[1].Value]),
            };
            variables[variable.Name] = string.Join(',', value.Split(',').Select(Locate));
        }

        return variables;

        string Locate(string value) => container.VolumeMounts.Any(mount => mount.MountPath == value) ? host.Folder + value : value;
    }

    private async Task ProbeAsync(V1Pod pod, HostService process)
    {
        Assert.False(process.Exits.Contains(2), string.Join('\n', process.Log));
        if (pod.Status.Phase == "Running" || !process.HasPrinted("ready"))
            return;
        V1Container container = pod.Spec.Containers[0];
        string address = $"{process.Host.Address}";
        string command = container.ReadinessProbe.HttpGet is { } probe
            ? $"curl -fsk -m 5 {probe.Scheme}://{address}:{PortOf(probe.Port.Value)}{probe.Path}"
            : $"{string.Join(' ', container.ReadinessProbe.Exec.Command)} --port {PortOf("postgres")}";
        if ((await process.Host.TryRunAsync(command)).ExitCode != 0)
            return;
        var ready = new { type = "Ready", status = "True", lastTransitionTime = DateTime.UtcNow };
        var status = new { phase = "Running", podIP = address, conditions = new[] { ready } };
        using JsonContent patch = JsonContent.Create(new { status }, new MediaTypeHeaderValue("application/merge-patch+json"));
        using HttpResponseMessage response = await _api.PatchAsync($"pods/{pod.Name()}/status", patch);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());

        int PortOf(string name) => container.Ports.Single(port => port.Name == name).ContainerPort;
    }

    private async Task<T> GetAsync<T>(string path) => KubernetesJson.Deserialize<T>(await _api.GetStringAsync(path));

    [GeneratedRegex(@"\$\((\w+)\)")]
    private static partial Regex Reference();
}
