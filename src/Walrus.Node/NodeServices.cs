using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client.Reading;
using Walrus.Node.Challenges;
using Walrus.Node.Expiry;
using Walrus.Node.Healing;
using Walrus.Node.Healing.Compact;
using Walrus.Node.Lifecycle;
using Walrus.Node.Shards;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node;

/// <summary>Registers the services of storage nodes.</summary>
internal static class NodeServices
{
    /// <summary>Adds healing, shard transfers and challenge answers.</summary>
    /// <param name="spoolFolder">The folder where blobs are spooled while a node rebuilds its slivers.</param>
    public static void AddNodes(this IServiceCollection services, string spoolFolder)
    {
        services.AddSingleton<SymbolRecovery>();
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<WholeBlobRebuild>(provider, spoolFolder));
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<CompactRecovery>(provider, spoolFolder));
        services.AddSingleton<InconsistencyReporter>();
        services.AddSingleton(CreateBudget).AddSingleton<ColumnRebuild>();
        services.AddSingleton(CreateRebuilder);
        services.AddSingleton<NodeHealers>();
        services.AddSingleton<FormerOwners>().AddSingleton<NewOwners>().AddSingleton<ShardRelease>();
        services.AddSingleton<BundleTransfer>();
        services.AddSingleton<NeighborTransfer>();

        services.AddSingleton(CreateChallengeMembers);
        services.AddSingleton<Walrus.Runtime.Operations.Outlook.IOutlookSource, Challenges.ChallengeOutlook>();
        services.AddSingleton<NodeMaintenanceRegistry>().AddJob<ExpiryJob>().AddJob<AuditJob>().AddJob<HandoverJob>();
        services.AddHostedService<NodeJobs<NodeDriver>>();
    }

    private static RepairBudget CreateBudget(IServiceProvider services)
    {
        ReadPause challenge = services.GetRequiredService<ReadPause>();
        RestoreHold restore = services.GetRequiredService<RestoreHold>();
        return new RepairBudget(isPaused: () => challenge.IsOn || restore.IsOn, services.GetRequiredService<NetworkClock>().Underlying);
    }

    private static ChallengeMembers CreateChallengeMembers(IServiceProvider services)
    {
        ChallengeMembers members = ActivatorUtilities.CreateInstance<ChallengeMembers>(services);
        members.Recovery = services.GetRequiredService<CompactRecovery>();
        return members;
    }

    private static BlobRebuilder CreateRebuilder(IServiceProvider services)
    {
        return new BlobRebuilder(
            Get<BlobReader>(), Get<SymbolRecovery>(), Get<WholeBlobRebuild>(), Get<InconsistencyReporter>(), Get<CommitteeDirectory>(),
            Get<ReadingCommittees>(), Get<LedgerReplica>(), Get<ILogger<BlobRebuilder>>())
        {
            Budget = Get<RepairBudget>(),
            Needed = Get<NeededBlobs>(),
            Columns = Get<ColumnRebuild>(),
            Transfer = Get<BundleTransfer>(),
            Neighbors = Get<NeighborTransfer>(),
        };

        T Get<T>() where T : notnull => services.GetRequiredService<T>();
    }
}
