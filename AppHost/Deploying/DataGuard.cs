using System.Globalization;
using System.Text.RegularExpressions;
using k8s.Models;
using Walrus.Client.Text;
using static Walrus.AppHost.Deploying.ClusterClient;

namespace Walrus.AppHost.Deploying;

/// <summary>Compares the rendered chart with the cluster, and rejects changes that would disconnect the servers from their data.</summary>
/// <param name="wanted">The workloads that the chart would install.</param>
/// <param name="deployed">The workloads that are in the cluster.</param>
/// <param name="claims">The names of the volume claims, which survive both scaling down and <c>helm uninstall</c>.</param>
internal sealed partial class DataGuard(V1StatefulSet[] wanted, V1StatefulSet[] deployed, string[] claims)
{
    private const string Remedy = "Deploy with the settings and the values file that you used before.";

    public bool HasData => deployed.Length > 0 || claims.Length > 0;

    /// <exception cref="DistributedApplicationException">The change is unsafe.</exception>
    public async Task CheckAsync(Func<Task<NodesInUse>> findNodesInUse)
    {
        CheckDatabase();
        foreach (V1StatefulSet before in deployed)
        {
            if (Find(wanted, before.Name()) is { } after)
                CheckUnchanged(before, after);
        }

        CheckDisksStayMounted(Find(wanted, Nodes)!);
        int count = CountNodes(wanted), running = CountNodes(deployed);
        if (running > count || (running < count && claims.Any(claim => OrdinalOf(claim) >= count)))
            CheckRemovedNodes(count, await findNodesInUse());
    }

    /// <summary>
    /// Rejects a rollout while a node is down, because Kubernetes would stop another one regardless. If no node has started, there is
    /// nothing to interrupt.
    /// </summary>
    public void CheckNodesAreReady(V1Pod[] pods)
    {
        if (!pods.Any(static pod => OrdinalOf(pod.Name()) is not null && HasStarted(pod)))
            return;

        int kept = Math.Min(CountNodes(deployed), CountNodes(wanted));
        IEnumerable<string> ready = pods.Where(IsReady).Select(static pod => pod.Name());
        string[] down = [.. Enumerable.Range(0, kept).Select(static ordinal => $"{Nodes}-{ordinal}").Except(ready)];
        if (down is not [])
        {
            throw Refuse($"These storage nodes are not ready: {string.Join(", ", down)}. Restarting another one could stop all stores and "
                + "make compact blobs unreadable. Wait for them, or deploy anyway with --Walrus:Force=true.");
        }

        static bool HasStarted(V1Pod pod) => IsReady(pod) || pod.Status?.ContainerStatuses?.All(static it => it.Started == true) == true;
    }

    private void CheckDatabase()
    {
        bool hasOwn = deployed.Length > 0 ? Find(deployed, Database) is not null : claims.Contains($"data-{Database}-0");
        bool wantsOwn = Find(wanted, Database) is not null;
        if (HasData && hasOwn != wantsOwn)
            throw Refuse($"The ledger is in {(hasOwn ? "the chart's" : "an external")} PostgreSQL, and this would use another. {Remedy}");
    }

    private void CheckUnchanged(V1StatefulSet before, V1StatefulSet after)
    {
        Dictionary<string, string> old = DescribeStorage(before), next = DescribeStorage(after);
        foreach (string name in old.Keys.Union(next.Keys))
        {
            (string from, string to) = (old.GetValueOrDefault(name, "none"), next.GetValueOrDefault(name, "none"));
            // A node's own storage account may be added or removed together with the node.
            bool isOfOtherNode = OrdinalOf(name) >= Math.Min(CountNodes(deployed), CountNodes(wanted));
            if (from == to || isOfOtherNode)
                continue;
            string change = name.StartsWith("ConnectionStrings", StringComparison.OrdinalIgnoreCase) ? "" : $" from {from} to {to}";
            throw Refuse($"The data of {before.Name()} depends on {name}, which this would change{change}. {Remedy}");
        }
    }

    private void CheckDisksStayMounted(V1StatefulSet nodes)
    {
        IEnumerable<string> mounted = nodes.Spec.VolumeClaimTemplates.Select(static volume => $"{volume.Name()}-{Nodes}-0");
        if (claims.Where(static claim => OrdinalOf(claim) == 0).Except(mounted).FirstOrDefault() is { } dropped)
            throw Refuse($"The volume {dropped} holds slivers, and would no longer be mounted. {Remedy}");
    }

    private static void CheckRemovedNodes(int count, NodesInUse inUse)
    {
        if (inUse.Names.Where(node => OrdinalOf(node) >= count).Order().ToArray() is [_, ..] removed)
        {
            throw Refuse($"This would remove storage nodes that hold shards: {string.Join(", ", removed)}. "
                + "First run 'walrus node retire' for each, and wait until 'walrus status' no longer lists it.");
        }

        if (!inUse.IsComplete)
        {
            throw Refuse($"This would leave out {Nodes}-{count}, and no gateway can tell that all shards have moved. "
                + "Raise the number of nodes, or wait until 'walrus status' shows every node as up.");
        }
    }

    /// <summary>Lists the volumes and variables that determine where a workload's data is and how to read it.</summary>
    private static Dictionary<string, string> DescribeStorage(V1StatefulSet set)
    {
        V1Container container = set.Spec.Template.Spec.Containers[0];
        Dictionary<string, string> storage = [];
        foreach (V1EnvVar variable in container.Env.Where(static variable => StorageVariable().IsMatch(variable.Name)))
            storage[variable.Name] = Describe(variable);
        foreach (V1PersistentVolumeClaim volume in set.Spec.VolumeClaimTemplates)
            storage[$"the volume '{volume.Name()}'"] = $"{volume.Spec.Resources.Requests["storage"]} {volume.Spec.StorageClassName}".Trim();
        return storage;
    }

    private static string Describe(V1EnvVar variable) => variable switch
    {
        { ValueFrom.SecretKeyRef: { } key } => $"Secret {key.Name}",
        { Name: "Walrus__Epoch" } when Quantity.TryParseDuration(variable.Value, out TimeSpan epoch) => $"{epoch.TotalSeconds}s",
        _ => variable.Value ?? "",
    };

    private static int CountNodes(V1StatefulSet[] sets) => Find(sets, Nodes)?.Spec.Replicas ?? 0;

    private static V1StatefulSet? Find(V1StatefulSet[] sets, string name) => sets.FirstOrDefault(set => set.Name() == name);

    /// <summary>Returns the storage node number at the end of a name, or null if there is none.</summary>
    private static int? OrdinalOf(string name) =>
        NodeSuffix().Match(name) is { Success: true } match ? int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture) : null;

    private static DistributedApplicationException Refuse(string reason) => new(reason);

    [GeneratedRegex("walrus[-_]node[-_]([0-9]{1,9})$")]
    private static partial Regex NodeSuffix();

    [GeneratedRegex("^(ConnectionStrings__.+|Walrus__(ClusterSecret|Data|Disks|Epoch|Journal|Shards|Slivers))$", RegexOptions.IgnoreCase)]
    private static partial Regex StorageVariable();
}
