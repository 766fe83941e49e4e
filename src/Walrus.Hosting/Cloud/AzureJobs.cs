using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Options;
using Walrus.Node.Expiry;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage;
using Walrus.Storage.Azure.Slivers.Bundles;

namespace Walrus.Hosting.Cloud;

internal static class AzureJobs
{
    public static void AddAzureJobs(this IServiceCollection services, ServerOptions options)
    {
        if (options.Slivers == StorageKind.Azure && options.Roles.HasFlag(ServerRoles.Node))
            services.AddJob<BundleMaintenance>();
        if (options.AzureSettings.EntraDatabases is not [])
            services.AddSingleton(new EntraSignIn(options.AzureSettings.Access.Value)).AddJob<EntraSignIn>();
    }
}

/// <summary>Deletes and rewrites the bundles of this process's nodes, and notices when another process takes a store over.</summary>
internal sealed class BundleMaintenance(
    LocalNodes nodes, NodeMaintenanceRegistry maintainers, NodeHealers healers, LedgerReplica replica, CommitteeDirectory committees) : IJob
{
    // Each store is maintained by its own task, so that an outage of one account does not delay the other nodes.
    private readonly Dictionary<AzureBundleStore, Task> _rounds = [];
    private readonly ConcurrentDictionary<AzureBundleStore, string?> _failures = new();

    public JobOptions Options { get; } = new("node_bundles") { NeedsLedger = false, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(15);

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        Task[] ended = [.. _rounds.Values.Where(static round => round.IsCompleted)];
        string? failure = _failures.Values.FirstOrDefault(static reason => reason is not null);
        foreach (LocalNode node in nodes.All)
        {
            if (node.Store is AzureBundleStore store && (!_rounds.TryGetValue(store, out Task? round) || ended.Contains(round)))
            {
                OwedEntries owed = new(maintainers.For(node), healers.For(node).Handover, replica, committees);
                _rounds[store] = RunRoundAsync(store, owed, cancellationToken);
            }
        }

        await Task.WhenAll(ended);
        return StepResult.FailedIf(failure);
    }

    private async Task RunRoundAsync(AzureBundleStore store, OwedEntries owed, CancellationToken cancellationToken)
    {
        try
        {
            for (bool hasMore = true; hasMore;)
            {
                hasMore = await store.MaintainAsync(owed, cancellationToken);
                _failures[store] = store.Warning;
            }
        }
        catch (StorageException exception)
        {
            _failures[store] = exception.Message;
        }
    }
}
