using System.Diagnostics;
using k8s.Models;

namespace Walrus.AppHost.Deploying;

/// <summary>Waits until every pod is up to date and ready. Helm's own wait does not report why a pod is not ready.</summary>
internal static class Rollout
{
    public static async Task WaitAsync(ClusterClient cluster, TimeSpan timeout, CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        using PeriodicTimer poll = new(TimeSpan.FromSeconds(3));
        while (await poll.WaitForNextTickAsync(cancellationToken))
        {
            string[] waiting = await ListWaitingAsync(cluster);
            if (waiting.Length == 0)
                return;
            if (Stopwatch.GetElapsedTime(start) < timeout)
                continue;
            throw new DistributedApplicationException($"Not ready after {timeout.TotalSeconds:0} s: {string.Join("; ", waiting)}. "
                + $"Nothing was removed, and Kubernetes keeps trying. For details, run: {cluster.Command} describe pods");
        }
    }

    private static async Task<string[]> ListWaitingAsync(ClusterClient cluster)
    {
        try
        {
            V1StatefulSet[] sets = await cluster.ListAsync<V1StatefulSet>("statefulsets");
            V1Pod[] pods = sets.All(IsComplete) ? [] : await cluster.ListAsync<V1Pod>("pods");
            return
            [
                .. sets.Where(static set => !IsComplete(set)).Select(Describe),
                .. pods.Where(static pod => !ClusterClient.IsReady(pod)).Select(Describe),
            ];
        }
        catch (DistributedApplicationException exception)
        {
            // The rollout continues while the API server is unreachable.
            return [exception.Message];
        }
    }

    private static bool IsComplete(V1StatefulSet set) =>
        set.Status.ObservedGeneration >= set.Metadata.Generation
        && set.Status.Replicas == set.Spec.Replicas
        && set.Status.UpdatedReplicas == set.Spec.Replicas
        && set.Status.ReadyReplicas == set.Spec.Replicas;

    private static string Describe(V1StatefulSet set) =>
        $"{set.Name()} has {set.Status.ReadyReplicas ?? 0} of {set.Spec.Replicas} pods ready, {set.Status.UpdatedReplicas ?? 0} updated";

    private static string Describe(V1Pod pod)
    {
        string? ofContainer = pod.Status.ContainerStatuses?.FirstOrDefault(static container => !container.Ready)?.State?.Waiting?.Reason;
        string? ofPod = pod.Status.Conditions?.FirstOrDefault(static condition => condition.Status == "False")?.Message;
        return $"{pod.Name()}: {ofContainer ?? ofPod ?? pod.Status.Phase}";
    }
}
