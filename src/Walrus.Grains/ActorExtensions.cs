using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Serialization;
using Walrus.Client.Buffers;
using Walrus.Client.Ledger;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Grains.Challenges;
using Walrus.Grains.Checkpoints;
using Walrus.Grains.Consensus;
using Walrus.Grains.Epochs;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Grains.Placement;
using Walrus.Grains.Time;
using Walrus.Ledger.Accounts;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Events;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Grains;

/// <summary>The dependencies of one process's actors.</summary>
public sealed record ActorParts
{
    /// <summary>The network.</summary>
    public required LedgerFounding Founding { get; init; }

    /// <summary>Journal of the ledger.</summary>
    public required ILedgerJournal Journal { get; init; }

    /// <summary>Where states of the ledger are kept, so that a start need not execute all history; null to keep none.</summary>
    public ILedgerSnapshots? Snapshots { get; init; }

    /// <summary>Where the ledger's state is kept; null to keep it in memory. The caller closes it.</summary>
    internal IStateFolder? State { get; init; }

    /// <summary>Why the state is in memory although the process has a data folder.</summary>
    internal string? StateObstacle { get; init; }

    /// <summary>Keeps the progress of the journal's scrub.</summary>
    internal ILedgerBookmark JournalScrubNote { get; init; } = new MemoryLedgerBookmark();

    /// <summary>Where events of any age are kept; by default, only the newest are kept, in memory. The caller closes it.</summary>
    public ILedgerEventLog Events { get; init; } = new MemoryEventLog();

    /// <summary>A gateway of the cluster that orders the ledger; null when this one does.</summary>
    public LedgerClient? RemoteLedger { get; init; }

    /// <summary>Keeps the highest header that a node of this process has signed.</summary>
    internal ILedgerBookmark SignedNote { get; init; } = new MemoryLedgerBookmark();

    /// <summary>Keeps the time of this process's last confirmation in each epoch.</summary>
    internal ILedgerBookmark ConfirmedNote { get; init; } = new MemoryLedgerBookmark();

    /// <summary>Where the snapshots for new operators are kept; null to offer none.</summary>
    internal EpochSnapshotStores? EpochSnapshots { get; init; }

    /// <summary>How long <see cref="LedgerWakeUps"/> collects blocks that only store blobs.</summary>
    internal TimeSpan WakeUpPause { get; init; }

    /// <summary>The surroundings for ordering by the committee.</summary>
    internal ConsensusParts Consensus { get; init; } = new();

    /// <summary>The keys that this process can read; null if it has only its own nodes' keys.</summary>
    internal Client.Founding.KeyRing? Keys { get; init; }

    /// <summary>The limits on fees and refills.</summary>
    internal SpendingParts Spending { get; init; } = new();

    /// <summary>Set if another operator orders the ledger, whose blocks are then copied into <see cref="Journal"/>.</summary>
    internal FollowSettings? Following { get; init; }

    /// <summary>Where this process keeps the committee's signatures. The caller closes it.</summary>
    public required ICheckpointStore Checkpoints { get; init; }

    /// <summary>The network's time.</summary>
    public required NetworkClock Clock { get; init; }

    /// <summary>Account of this process.</summary>
    public required Ed25519Account Account { get; init; }

    /// <summary>Storage nodes of this process.</summary>
    public required IReadOnlyList<LocalNode> Nodes { get; init; }

    /// <summary>
    /// Whether nodes sign a block that this process's orderer made only after its bytes were executed once more.
    /// Otherwise the checkpoint of such a block relies on the one execution that made it.
    /// </summary>
    public bool ReplayBeforeSigning { get; init; } = true;

    /// <summary>Bytes that reads may hold at once: windows of slivers, and blobs that have to be decoded.</summary>
    public long ReadMemory { get; init; } = 2L << 30;

    /// <summary>Where blobs are spooled while a node rebuilds its part of them.</summary>
    public required string SpoolFolder { get; init; }
}

/// <summary>Registers the actors' surroundings.</summary>
public static class ActorExtensions
{
    /// <summary>Adds placement, clock, replica and drivers of one silo.</summary>
    public static IServiceCollection AddWalrusActors(this IServiceCollection services, ActorParts parts)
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
        services.AddStorageNodes(parts);
        services.AddCheckpointWorkers();
        return services;
    }

    /// <summary>Where grains run, and how their failures travel between silos.</summary>
    private static void AddGrainCalls(this IServiceCollection services)
    {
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

    /// <summary>Where this process sends its transactions.</summary>
    private static void AddOrderer(this IServiceCollection services, ActorParts parts)
    {
        services.AddSingleton(new LedgerSequencerOptions());
        parts.Spending.AddTo(services);
        if (parts.Following is { } following)
            services.AddFollowing(following);
        else if (parts.RemoteLedger is { } remote)
            services.AddSingleton<ILedgerOrderer>(new RemoteOrderer(remote));
        else
            services.AddSingleton<ILedgerOrderer, ClusterOrderer>();
    }

    private static LedgerReplica CreateReplica(IServiceProvider services, ActorParts parts)
    {
        LedgerReplica replica = ActivatorUtilities.CreateInstance<LedgerReplica>(services);
        // Only a process that can both make a block and sign it needs the replay.
        replica.ReplaysOwnBlocks = parts is { ReplayBeforeSigning: true, RemoteLedger: null, Following: null, Nodes.Count: > 0 };
        if (parts is { State: { } folder, Snapshots: not null })
            replica.UseStore(folder);
        return replica;
    }

    /// <summary>This process's copy of the ledger, and the views of it.</summary>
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

    /// <summary>The background services that watch the ledger and the clock, and advance epochs and challenges.</summary>
    private static void AddDrivers(this IServiceCollection services)
    {
        services.AddHostedService<LedgerGauges>();
        services.AddSingleton<ClockDriver>();
        services.AddSingleton<ClockWatch>();
        services.AddHostedService(static provider => provider.GetRequiredService<ClockWatch>());
        services.AddHostedService<LedgerStarter>();
        services.AddHostedService<EpochDriver>();
        services.AddHostedService<ChallengeOpener>();
    }

    private static void AddCheckpointWorkers(this IServiceCollection services)
    {
        services.AddHostedService(static provider => provider.GetRequiredService<CheckpointKeeper>());
        services.AddHostedService(static provider => provider.GetRequiredService<AvailabilityProver>());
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
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<HealthBoard>(provider, parts.Clock.Underlying));
        services.AddHostedService(static provider => provider.GetRequiredService<HealthBoard>());
        services.AddPlacementDirector<SiloPinned, SiloPinnedDirector>();
        // A host that knows the roles replaces this.
        services.AddSingleton(new ProcessIdentity(Environment.MachineName, Roles: [], Accounts: new Dictionary<string, Address>()));
        services.AddSingleton<ProcessReporter>();
        services.AddSingleton<CommitteeProbe>();
        services.AddSingleton<NetworkSurvey>();
    }

    /// <summary>Every role reads from storage nodes.</summary>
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
            new MemoryBudget(parts.ReadMemory, parts.Clock.Underlying),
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

    /// <summary>
    /// Callers expect their nodes to run. Walrus.Node references this project, so its services can only be found by name.
    /// </summary>
    private static void AddStorageNodes(this IServiceCollection services, ActorParts parts)
    {
        if (Type.GetType("Walrus.Node.NodeServices, Walrus.Node")?.GetMethod("Register") is { } register)
            register.CreateDelegate<Action<IServiceCollection>>()(services);
        else if (parts.Nodes.Count > 0)
            throw new InvalidOperationException("A program that hosts storage nodes must reference Walrus.Node.");
    }

    /// <summary>Orleans takes its time from here. Clock skew between machines must not evict a joining silo.</summary>
    private static void AddSteadyTime(this IServiceCollection services, TimeProvider machine)
    {
        services.AddSingleton<TimeProvider>(new SteadyClock(machine));
        // This check compares the wall clocks of two machines. A silo that crashes while joining fails its probes, and is evicted for that.
        services.Configure<ClusterMembershipOptions>(static membership => membership.EvictWhenMaxJoinAttemptTimeExceeded = false);
    }

    /// <summary>The parts of a storage challenge that every process has, whether or not it hosts a node.</summary>
    private static void AddChallenges(this IServiceCollection services, ActorParts parts)
    {
        services.AddSingleton(provider =>
        {
            LedgerReplica replica = provider.GetRequiredService<LedgerReplica>();
            ClusterNodes? cluster = provider.GetService<ISiloStatusOracle>() is null ? null : provider.GetRequiredService<ClusterNodes>();
            SoleOperator owner = new(replica, cluster, parts.Keys);
            return new ReadPause(replica, parts.Clock) { Operator = owner };
        });
        services.AddSingleton<ChallengePace>();
        services.AddSingleton<DisputeEvidence>();
        services.AddSingleton<TranscriptGatherer>();
    }

    private static void AddCheckpoints(this IServiceCollection services, ActorParts parts)
    {
        services.AddSingleton(parts.Checkpoints);
        if (parts.Following is not null)
        {
            services.AddSingleton<ICheckpointSource, FollowedCheckpoints>();
        }
        else if (parts.RemoteLedger is { } remote)
        {
            services.AddSingleton<ICheckpointSource>(provider => ActivatorUtilities.CreateInstance<RemoteCheckpoints>(provider, remote));
            services.AddSingleton(provider => new RemoteProofs(remote, provider.GetRequiredService<CheckpointKeeper>()));
        }
        else
        {
            services.AddSingleton<ICheckpointSource, ClusterCheckpoints>();
        }

        services.AddSingleton(provider => new CheckpointGuard(
            parts.Checkpoints, provider.GetRequiredService<LedgerReplica>(), provider.GetRequiredService<LedgerArchive>())
        {
            Signed = parts.SignedNote,
        });
        services.AddSingleton(_ => new LedgerRetention(parts.ConfirmedNote, parts.Founding.Genesis, parts.Clock.Underlying)
        {
            FollowsAnyClock = parts.Following?.FollowsAnyClock ?? parts.Consensus.IsDevelopment,
        });
        services.AddSingleton<CheckpointSigner>();
        services.AddSingleton<CheckpointGatherer>();
        services.AddSingleton<CheckpointKeeper>();
        services.AddSingleton<AvailabilityProver>();
        services.AddSingleton<StorageProver>();
    }
}
