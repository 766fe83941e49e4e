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
using Walrus.Grains.Epochs;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Accounts;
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
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Following;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Joining;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;
using Walrus.Runtime.Replication.State;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Events;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Grains;

/// <summary>The dependencies of one process's actors.</summary>
internal sealed record ActorParts
{
    /// <summary>The network's founding configuration.</summary>
    public required LedgerFounding Founding { get; init; }

    /// <summary>The ledger's journal.</summary>
    public required ILedgerJournal Journal { get; init; }

    /// <summary>The store for ledger snapshots, which avoid replaying the whole history at startup, or null to disable snapshots.</summary>
    public ILedgerSnapshots? Snapshots { get; init; }

    /// <summary>The folder for the ledger's state, or null to keep the state in memory. The caller must close it.</summary>
    internal IStateFolder? State { get; init; }

    /// <summary>The reason why the state is kept in memory even though the process has a data folder.</summary>
    internal string? StateObstacle { get; init; }

    /// <summary>Persists the progress of the journal scrub.</summary>
    internal ILedgerBookmark JournalScrubBookmark { get; init; } = new MemoryLedgerBookmark();

    /// <summary>The event log. By default, only the newest events are kept, in memory. The caller must close it.</summary>
    public ILedgerEventLog Events { get; init; } = new MemoryEventLog();

    /// <summary>Persists the highest header that a node in this process has signed.</summary>
    internal ILedgerBookmark SignedBookmark { get; init; } = new MemoryLedgerBookmark();

    /// <summary>Persists the time of this process's last confirmation in each epoch.</summary>
    internal ILedgerBookmark ConfirmedBookmark { get; init; } = new MemoryLedgerBookmark();

    /// <summary>The stores for the snapshots that new operators join from, or null to offer no snapshots.</summary>
    internal EpochSnapshotStores? EpochSnapshots { get; init; }

    /// <summary>How long <see cref="LedgerWakeUps"/> batches blocks that only store blobs.</summary>
    internal TimeSpan WakeUpPause { get; init; }

    /// <summary>The dependencies that are needed when the committee orders the ledger.</summary>
    internal ConsensusDependencies Consensus { get; init; } = new();

    /// <summary>The keys that this process can read; null if it has only its own nodes' keys.</summary>
    internal Walrus.Ledger.Founding.KeyRing? Keys { get; init; }

    /// <summary>The limits on fees and refills.</summary>
    internal SpendingDependencies Spending { get; init; } = new();

    /// <summary>
    /// The settings for following another operator's ledger, whose blocks are copied into <see cref="Journal"/>. Null if this process does
    /// not follow one.
    /// </summary>
    internal FollowSettings? Following { get; init; }

    /// <summary>The store for the committee's signatures. The caller must close it.</summary>
    public required ICheckpointStore Checkpoints { get; init; }

    /// <summary>The network's clock.</summary>
    public required NetworkClock Clock { get; init; }

    /// <summary>The account of this process.</summary>
    public required Ed25519Account Account { get; init; }

    /// <summary>The storage nodes in this process.</summary>
    public required IReadOnlyList<LocalNode> Nodes { get; init; }

    /// <summary>The memory limit for concurrent reads, in bytes. It covers sliver windows and blobs that must be decoded.</summary>
    public long ReadMemory { get; init; } = MemoryPlan.Current.ReadBytes;

    /// <summary>The folder where blobs are spooled while a node rebuilds its slivers.</summary>
    public required string SpoolFolder { get; init; }
}

/// <summary>Extension methods that register the services that the actors depend on.</summary>
internal static class ActorExtensions
{
    /// <summary>Adds a silo's placement, clock, replica and drivers. After them, the process can use the ledger.</summary>
    public static IServiceCollection AddLedgerActors(this IServiceCollection services, ActorParts parts)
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

    private static void AddParts(this IServiceCollection services, ActorParts parts)
    {
        services.AddSingleton(parts);
        services.AddSingleton(parts.Founding);
        services.AddSingleton(parts.Journal);
        services.AddSingleton(parts.Events);
        services.AddSingleton(parts.Clock);
        services.AddKeyedSingleton<TimeProvider>(NetworkClock.ServiceKey, parts.Clock);
        services.AddSingleton(new ProcessAccount(parts.Account));
        services.AddSingleton(new LocalNodes(parts.Nodes));
        if (parts.Snapshots is { } snapshots)
            services.AddSingleton(snapshots);
    }

    /// <summary>Registers the orderer that this process submits its transactions to.</summary>
    private static void AddOrderer(this IServiceCollection services, ActorParts parts)
    {
        services.AddSingleton(new LedgerSequencerOptions());
        parts.Spending.AddTo(services);
        if (parts.Following is { } following)
            services.AddFollowing(following);
        else
            services.AddSingleton<ILedgerOrderer, ClusterOrderer>();
    }

    private static LedgerReplica CreateReplica(IServiceProvider services, ActorParts parts)
    {
        LedgerReplica replica = ActivatorUtilities.CreateInstance<LedgerReplica>(services);
        // Replaying is needed only in a process that both produces blocks and signs them.
        replica.ReplaysOwnBlocks = parts is { Following: null, Nodes.Count: > 0 };
        if (parts is { State: { } folder, Snapshots: not null })
            replica.UseStore(folder);
        return replica;
    }

    /// <summary>Registers this process's ledger replica and the views on it.</summary>
    private static void AddReplica(this IServiceCollection services, ActorParts parts)
    {
        services.AddSingleton(provider => CreateReplica(provider, parts));
        services.AddSingleton(provider =>
            new LedgerWakeUps(provider.GetRequiredService<LedgerReplica>(), parts.WakeUpPause, TimeProvider.System));
        services.AddSingleton<LedgerHistory>();
        services.AddSingleton<CommitteeDirectory>();
        services.AddSingleton<ReadingCommittees>();
        services.AddSingleton<LedgerArchive>();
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

    private static void AddHealth(this IServiceCollection services, ActorParts parts)
    {
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<HealthRegistry>(provider, parts.Clock.Underlying));
        services.AddJob<HealthRegistry>();
        services.AddPlacementDirector<SiloPinned, SiloPinnedDirector>();
        // A host that knows the process's roles replaces this default.
        services.AddSingleton(new ProcessIdentity(Environment.MachineName, Roles: [], Accounts: new Dictionary<string, Address>()));
        services.AddSingleton<ProcessReporter>().AddSingleton<SpaceMeter>().AddSingleton<Witnesses>();
        services.TryAddSingleton(new HistoryFolder());
        services.AddSingleton<ProofBook>().AddSingleton<IncidentLog>().AddSingleton<EpochIndex>().AddSingleton<EpochArchive>();
        services.AddSingleton<StakeBook>().AddSingleton<YieldBook>().AddSingleton<ProposalBook>();
        services.AddSingleton<CommitteeProbe>();
        services.AddSingleton<RestoreHold>().AddSingleton<NeededBlobs>().AddSingleton<NetworkSurvey>().AddSingleton<LayoutMonitor>();
    }

    /// <summary>Registers the storage node clients, which every role needs.</summary>
    private static void AddNodeClients(this IServiceCollection services, ActorParts parts)
    {
        services.AddSingleton(new BoundedWork());
        services.AddSingleton(provider => new StorageNodeClients(
            provider.GetRequiredService<IStorageNodeConnector>(), new RedStuffParameters(parts.Founding.Genesis.Shards),
            parts.Clock.Underlying)
        {
            Locate = provider.GetRequiredService<CommitteeDirectory>().Locate,
        });
        services.AddSingleton(provider => new BlobReader(
            provider.GetRequiredService<StorageNodeClients>(),
            new MemoryBudget(parts.ReadMemory, parts.Clock.Underlying)
            {
                // A limit that the host has chosen is strict.
                MaxOversizedBytes =
                    parts.ReadMemory == MemoryPlan.Current.ReadBytes ? MemoryPlan.Current.OversizedReadBytes(MemoryPlan.AvailableBytes) : 0,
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
    private static void AddChallenges(this IServiceCollection services, ActorParts parts)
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

    private static void AddCheckpoints(this IServiceCollection services, ActorParts parts)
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
