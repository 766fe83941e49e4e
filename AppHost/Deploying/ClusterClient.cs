using System.Text.Json.Nodes;
using k8s;
using k8s.Models;

namespace Walrus.AppHost.Deploying;

/// <summary>The storage nodes that hold shards, are about to receive shards, or are still handing shards over.</summary>
internal sealed record NodesInUse(string[] Names, bool IsComplete);

/// <summary>
/// A client for one namespace in one context. It runs kubectl, so every kind of login works as it does in the operator's shell.
/// </summary>
internal sealed class ClusterClient(string context, string @namespace, CancellationToken cancellationToken)
{
    /// <summary>The Helm release, and the names that the chart derives from it.</summary>
    public const string Release = "walrus", Nodes = "walrus-node", Gateways = "walrus-gateway", Database = "walrus-postgres";

    private readonly ExternalTool _kubectl =
        new("kubectl", [$"--context={context}", $"--namespace={@namespace}", "--request-timeout=30s"], cancellationToken);

    /// <summary>The prefix for kubectl commands that are shown to the operator.</summary>
    public string Command => $"kubectl --context {context} -n {@namespace}";

    public static bool IsReady(V1Pod pod) =>
        pod.Status?.Conditions?.Any(static condition => condition is { Type: "Ready", Status: "True" }) == true;

    public async Task<string> GetVersionAsync()
    {
        string version = await _kubectl.RunAsync($"Cannot reach the cluster of context '{context}'.", ["get", "--raw=/version"]);
        return (string)JsonNode.Parse(version)!["gitVersion"]!;
    }

    /// <summary>Lists the release's objects of one kind.</summary>
    public async Task<T[]> ListAsync<T>(string kind)
    {
        string list = await _kubectl.RunAsync(
            $"Cannot list the {kind}.", ["get", kind, $"--selector=app.kubernetes.io/instance={Release}", "--output=json"]);
        return KubernetesJson.Deserialize<T[]>(JsonNode.Parse(list)!["items"]!.ToJsonString());
    }

    /// <summary>Gets an object. Returns null only if the cluster reports that the object does not exist.</summary>
    public async Task<T?> FindAsync<T>(string kind, string name) where T : class
    {
        string found = await _kubectl.RunAsync(
            $"Cannot read the {kind} '{name}'.", ["get", kind, name, "--ignore-not-found", "--output=json"]);
        return string.IsNullOrWhiteSpace(found) ? null : KubernetesJson.Deserialize<T>(found);
    }

    /// <summary>Adds a variable for each key of the Secrets that a container imports with <c>envFrom</c>.</summary>
    public async Task ExpandVariablesAsync(V1Container container)
    {
        foreach (string name in container.EnvFrom?.Select(static source => source.SecretRef?.Name).OfType<string>() ?? [])
        {
            V1Secret? secret = await FindAsync<V1Secret>("secret", name);
            foreach (string key in secret?.Data?.Keys ?? [])
                container.Env.Insert(0, new() { Name = key, ValueFrom = new() { SecretKeyRef = new() { Name = name, Key = key } } });
        }
    }

    public async Task EnsureNamespaceAsync()
    {
        if (await FindAsync<V1Namespace>("namespace", @namespace) is null)
            await _kubectl.RunAsync($"Cannot create the namespace '{@namespace}'.", ["create", "namespace", @namespace]);
    }

    /// <summary>Creates a Secret. This fails if the Secret exists, so even concurrent deployments cannot overwrite it.</summary>
    public Task CreateAsync(V1Secret secret) =>
        _kubectl.RunAsync($"Cannot create the Secret '{secret.Name()}'.", ["create", "--filename=-"], KubernetesJson.Serialize(secret));

    /// <summary>Queries a gateway, through the API server, for the nodes that are in use.</summary>
    public async Task<NodesInUse> FindNodesInUseAsync()
    {
        V1Pod[] pods = await ListAsync<V1Pod>("pods");
        if (pods.FirstOrDefault(static pod => pod.Name().StartsWith(Gateways, StringComparison.Ordinal) && IsReady(pod)) is not { } gateway)
            return new NodesInUse([], IsComplete: false);
        V1Container server = gateway.Spec.Containers.Single(static container => container.Name == "walrus");
        string scheme = server.Env.Any(static variable => variable.Name == "Walrus__TlsCert") ? "https" : "http";
        string path = $"/api/v1/namespaces/{@namespace}/pods/{scheme}:{gateway.Name()}:31415/proxy/v1/network/status";
        string response = await _kubectl.RunAsync($"Cannot ask {gateway.Name()} which nodes hold shards.", ["get", $"--raw={path}"]);
        JsonNode status = JsonNode.Parse(response)!, ledger = status["ledger"]!;
        bool isOutdated = (bool)ledger["isStalled"]! || ledger["catchingUpTo"] is not null;
        JsonArray nodes = status["nodes"]!.AsArray();
        // A node that is still fetching shards may need their previous owner, which is not listed while it is down.
        bool isSettled = nodes.All(static node => (string?)node!["state"] == "up");
        return new NodesInUse([.. nodes.Select(static node => (string)node!["name"]!)], IsComplete: isSettled && !isOutdated);
    }
}
