using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;
using Orleans.Serialization;
using Walrus.Client.Buffers;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Grains;
using Walrus.Grains.Epochs;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Hosting.Parts;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Checkpoints.Sources;
using Walrus.Runtime.Consensus;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Operations.Holders;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Following;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Joining;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting;

/// <summary>Registers the services that every process needs, and that its grains depend on.</summary>
internal static class ActorServices
{
    /// <summary>Adds a silo's placement, clock, replica and drivers. After them, the process can use the ledger.</summary>
    public static IServiceCollection AddLedgerActors(this IServiceCollection services, ProcessParts parts)
    {
        // Hosted services start in the order in which these steps add them.
        services.AddGrainCalls();
        services.AddParts(parts);
        services.AddSteadyTime(parts.Clock.Underlying);
        services.AddHealth(parts);
        services.AddOrderer(parts);
        services.AddReplica(parts);
        services.AddCheckpoints(parts);
        services.AddNodeClients(parts);
        services.AddChallenges(parts);
        services.AddEpochSnapshots(parts.EpochSnapshots);
        services.AddConsensus(parts.Consensus);
        services.AddDrivers();
        return services;
    }

    /// <summary>Configures the grains' names and placement, and the serialization of exceptions between silos.</summary>
    private static void AddGrainCalls(this IServiceCollection services)
    {
        GrainNames.AddTo(services);
        services.AddPlacementDirector<NodePinned, NodePinnedDirector>();
        services.AddSingleton<ClusterNodes>();
        services.AddSingleton<ClusterRelease>();
        // Exceptions keep their type and message between silos, as do the database errors inside them. If a reply cannot be
        // serialized, the caller never gets it.
        services.Configure<ExceptionSerializationOptions>(static exceptions =>
        {
            exceptions.SupportedNamespacePrefixes.Add(nameof(Walrus));
            exceptions.SupportedNamespacePrefixes.Add("Npgsql");
        });
        services.AddSingleton<ITypeConverter, ReleasedExceptionNames>();
    }

    private static void AddParts(this IServiceCollection services, ProcessParts parts)
    {
        services.AddSingleton(parts);
        services.AddSingleton(parts.Founding);
        services.AddSingleton(parts.Journal);
        services.AddSingleton(parts.Events);
        services.AddSingleton(new ReceiptLog(parts.Receipts));
        services.AddSingleton(parts.Clock);
        services.AddKeyedSingleton<TimeProvider>(NetworkClock.ServiceKey, parts.Clock);
        services.AddSingleton(new ProcessAccount(parts.Account));
        services.AddSingleton(parts.Database);
        services.AddSingleton(new LocalNodes([.. parts.Nodes.Select(static hosted => hosted.Node)]));
        if (parts.Snapshots is { } snapshots)
            services.AddSingleton(snapshots);
    }

    /// <summary>Registers the orderer that this process submits its transactions to.</summary>
    private static void AddOrderer(this IServiceCollection services, ProcessParts parts)
    {
        services.AddSingleton(new LedgerSequencerOptions());
        parts.Spending.AddTo(services);
        if (parts.Following is { } following)
            services.AddFollowing(following);
        else
            services.AddSingleton<ILedgerOrderer, ClusterOrderer>();
    }

    private static LedgerReplica CreateReplica(IServiceProvider services, ProcessParts parts)
    {
        LedgerReplica replica = ActivatorUtilities.CreateInstance<LedgerReplica>(services);
        // Replaying is needed only in a process that both produces blocks and signs them.
        replica.ReplaysOwnBlocks = parts is { Following: null, Nodes.Count: > 0 };
        if (parts is { State: { } folder, Snapshots: not null })
            replica.UseStore(folder);
        return replica;
    }

    /// <summary>Registers this process's ledger replica and the views on it.</summary>
    private static void AddReplica(this IServiceCollection services, ProcessParts parts)
    {
        services.AddSingleton(provider => CreateReplica(provider, parts));
        services.AddSingleton(provider =>
            new LedgerWakeUps(provider.GetRequiredService<LedgerReplica>(), parts.WakeUpPause, TimeProvider.System));
        services.AddSingleton<LedgerHistory>().AddSingleton<ReceiptBook>();
        services.AddSingleton<CommitteeDirectory>();
        services.AddSingleton<ReadingCommittees>();
        services.AddSingleton<LedgerArchive>();
        services.AddSingleton<ILockEvidence, LockEvidence>().AddSingleton<LockHistory>();
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, ReplicaBeforeActors>();
        services.AddHostedService(static provider => provider.GetRequiredService<LedgerReplica>());
        if (parts.Following is not null)
            services.AddHostedService(static provider => provider.GetRequiredService<LedgerCopier>());
    }

    /// <summary>Registers the jobs that advance epochs and storage challenges by monitoring the ledger and the clock.</summary>
    private static void AddDrivers(this IServiceCollection services)
    {
        services.AddHostedService<LedgerGauges>();
        services.AddSingleton<ClockDriver>();
        services.AddSingleton<ExpiryGuard>();
        services.AddJob<ClockWatch>().AddJob<LedgerStarter>().AddJob<EpochDriver>().AddJob<PreimageSupplier>();
    }

    private static void AddFollowing(this IServiceCollection services, FollowSettings settings)
    {
        services.AddSingleton(settings);
        services.AddSingleton<LedgerSources>();
        services.AddSingleton<BlockDates>();
        services.AddSingleton<LedgerCopier>();
        services.AddSingleton<ClusterOrderer>();
        services.AddSingleton<ILedgerOrderer, FollowedOrderer>();
    }

    private static void AddEpochSnapshots(this IServiceCollection services, EpochSnapshotStores? stores)
    {
        if (stores is null)
            return;
        services.AddSingleton(stores);
        services.AddSingleton<EpochSnapshots>();
        services.AddSingleton<SnapshotCertifier>();
        services.AddHostedService(static provider => provider.GetRequiredService<SnapshotCertifier>());
    }

    private static void AddHealth(this IServiceCollection services, ProcessParts parts)
    {
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<HealthRegistry>(provider, parts.Clock.Underlying));
        services.AddSingleton<UnknownProblems>().AddJob<HealthRegistry>();
        services.AddPlacementDirector<SiloPinned, SiloPinnedDirector>();
        // A host that knows the process's roles replaces this default.
        services.AddSingleton(new ProcessIdentity(Environment.MachineName, Roles: [], Accounts: new Dictionary<string, Address>()));
        services.AddSingleton<ProcessReporter>().AddSingleton<SpaceMeter>().AddSingleton<Witnesses>();
        services.TryAddSingleton(new HistoryFolder());
        services.AddSingleton<ProofBook>().AddSingleton<IncidentLog>().AddSingleton<EpochIndex>().AddSingleton<EpochArchive>();
        services.AddSingleton<StakeBook>().AddSingleton<YieldBook>().AddSingleton<ProposalBook>();
        services.AddSingleton<RequestEvidence>().AddSingleton<CommitteeProbe>();
        services.AddSingleton<RestoreHold>().AddSingleton<NeededBlobs>().AddSingleton<NetworkSurvey>().AddSingleton<LayoutMonitor>();
    }

    /// <summary>Registers the storage node clients, which every role needs.</summary>
    private static void AddNodeClients(this IServiceCollection services, ProcessParts parts)
    {
        services.AddSingleton(new BoundedWork());
        services.AddSingleton(provider => new StorageNodeClients(
            provider.GetRequiredService<IStorageNodeConnector>(), new RedStuffParameters(parts.Founding.Genesis.Shards),
            parts.Clock.Underlying)
        {
            Locate = provider.GetRequiredService<CommitteeDirectory>().Locate,
            FindClusterKey = parts.ClusterKeys is { } keys ? keys.Find : null,
        });
        services.AddSingleton(provider => new BlobReader(
            provider.GetRequiredService<StorageNodeClients>(),
            new MemoryBudget(MemoryPlan.Current.ReadBytes, parts.Clock.Underlying)
            {
                MaxOversizedBytes = MemoryPlan.Current.OversizedReadBytes(MemoryPlan.AvailableBytes),
            },
            provider.GetRequiredService<BoundedWork>(),
            parts.Clock.Underlying,
            observer: provider.GetRequiredService<PeerObservations>()));
        services.AddMetrics();
        services.AddSingleton<PeerObservations>();
        services.AddSingleton<RecoveryTally>();
        services.AddSingleton(static provider => new SliverRecoverer(
            provider.GetRequiredService<StorageNodeClients>(),
            provider.GetRequiredService<BoundedWork>(),
            provider.GetRequiredService<NetworkClock>().Underlying,
            provider.GetRequiredService<RecoveryTally>())
        {
            Reputation = provider.GetRequiredService<BlobReader>().Reputation,
        });
    }

    /// <summary>Gives Orleans a steady clock, so that clock skew between machines cannot evict a joining silo.</summary>
    private static void AddSteadyTime(this IServiceCollection services, TimeProvider machine)
    {
        services.AddSingleton<TimeProvider>(new SteadyClock(machine));
        // This check compares two machines' wall clocks. A silo that crashes while joining is still evicted when its probes fail.
        services.Configure<ClusterMembershipOptions>(static membership => membership.EvictWhenMaxJoinAttemptTimeExceeded = false);
    }

    /// <summary>Registers the storage challenge services that every process needs, whether or not it hosts a node.</summary>
    private static void AddChallenges(this IServiceCollection services, ProcessParts parts)
    {
        services.AddSingleton(provider =>
        {
            LedgerReplica replica = provider.GetRequiredService<LedgerReplica>();
            ClusterNodes? cluster = provider.GetService<ISiloStatusOracle>() is null ? null : provider.GetRequiredService<ClusterNodes>();
            return new SoleOperator(replica, cluster, parts.Keys);
        });
        services.AddSingleton(provider => new ReadPause(provider.GetRequiredService<LedgerReplica>(), parts.Clock)
        {
            Operator = provider.GetRequiredService<SoleOperator>(),
        });
        services.AddSingleton(static provider =>
        {
            ChallengePace pace = ActivatorUtilities.CreateInstance<ChallengePace>(provider);
            pace.Operator = provider.GetRequiredService<SoleOperator>();
            return pace;
        });
        services.AddSingleton<DisputeEvidence>();
        services.AddSingleton<TranscriptGatherer>();
    }

    private static void AddCheckpoints(this IServiceCollection services, ProcessParts parts)
    {
        services.AddSingleton(parts.Checkpoints);
        if (parts.Following is not null)
            services.AddSingleton<ICheckpointSource, FollowedCheckpoints>();
        else
            services.AddSingleton<ICheckpointSource, ClusterCheckpoints>();

        services.AddSingleton(provider => new CheckpointGuard(
            parts.Checkpoints, provider.GetRequiredService<LedgerReplica>(), provider.GetRequiredService<LedgerArchive>())
        {
            Signed = parts.SignedBookmark,
        });
        services.AddSingleton(_ => new LedgerRetention(parts.ConfirmedBookmark, parts.Founding.Genesis, parts.Clock.Underlying)
        {
            FollowsAnyClock = parts.Following?.FollowsAnyClock ?? parts.Consensus.IsDevelopment,
        });
        services.AddSingleton<CheckpointSigner>();
        services.AddSingleton<CheckpointGatherer>();
        services.AddSingleton<StorageProver>();
    }
}
