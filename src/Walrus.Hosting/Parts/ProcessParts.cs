using System.Net;
using Walrus.Dashboard;
using Walrus.Gateway;
using Walrus.Gateway.Keeper;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Stores;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Node;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Consensus;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Following;
using Walrus.Runtime.Replication.Joining;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Events;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Recovery;
using Walrus.Storage.Snapshots;

namespace Walrus.Hosting.Parts;

/// <summary>
/// Everything that a process is assembled from. The parts are opened and validated before the host is built, and their creator closes them.
/// The server creates them from its options, and a test network creates them in memory.
/// </summary>
internal sealed record ProcessParts
{
    /// <summary>The network that this process belongs to.</summary>
    public required LedgerFounding Founding { get; init; }

    public required ILedgerJournal Journal { get; init; }

    /// <summary>The store for the committee's signatures.</summary>
    public required ICheckpointStore Checkpoints { get; init; }

    public required NetworkClock Clock { get; init; }

    /// <summary>The account that pays for this process's transactions: storing blobs, and the permissionless epoch steps.</summary>
    public required Ed25519Account Account { get; init; }

    /// <summary>The transport through which nodes listen and are reached.</summary>
    public required INodeTransport Transport { get; init; }

    /// <summary>The storage nodes that this process hosts.</summary>
    public required IReadOnlyList<HostedNode> Nodes { get; init; }

    public NodeSettings NodeSettings { get; init; } = new();

    /// <summary>The disks of this process's nodes, or null if <c>--disks</c> is not set.</summary>
    public ProcessDisks? Disks { get; init; }

    /// <summary>An error message for each node that could not be opened. The process runs without these nodes.</summary>
    public IReadOnlyList<string> Faults { get; init; } = [];

    /// <summary>The limits and the blocklist with which all roles of this process read and store blobs.</summary>
    public GatewaySettings GatewaySettings { get; init; } = new();

    /// <summary>The gateway of this process; null when it has none.</summary>
    public GatewayParts? Gateway { get; init; }

    /// <summary>The dashboard of this process; null when it has none.</summary>
    public DashboardParts? Dashboard { get; init; }

    /// <summary>The S3 interface of this process; null when it has none.</summary>
    public S3Parts? S3 { get; init; }

    /// <summary>The reason why S3 is not running although it is configured, or null if there is no problem.</summary>
    public string? S3Fault { get; init; }

    /// <summary>The keeper of this process; null when it has none.</summary>
    public KeeperDependencies? Keeper { get; init; }

    /// <summary>The store for ledger snapshots, which avoid replaying the whole history at startup, or null to disable snapshots.</summary>
    public ILedgerSnapshots? Snapshots { get; init; }

    /// <summary>The stores for the snapshots that new operators join from, or null to offer no snapshots.</summary>
    public EpochSnapshotStores? EpochSnapshots { get; init; }

    /// <summary>The folder for the ledger's state, or null to keep the state in memory.</summary>
    public StateFolder? State { get; init; }

    /// <summary>The reason why the state is kept in memory even though the process has a data folder.</summary>
    public string? StateObstacle { get; init; }

    /// <summary>The event log. By default, only the newest events are kept, in memory.</summary>
    public ILedgerEventLog Events { get; init; } = new MemoryEventLog();

    /// <summary>The log for the outcomes of transactions and proposals.</summary>
    public ILedgerEventLog Receipts { get; init; } = new MemoryEventLog();

    /// <summary>Persists the progress of the journal scrub.</summary>
    public ILedgerBookmark JournalScrubBookmark { get; init; } = new MemoryLedgerBookmark();

    /// <summary>Persists the highest header that a node in this process has signed.</summary>
    public ILedgerBookmark SignedBookmark { get; init; } = new MemoryLedgerBookmark();

    /// <summary>Persists the time of this process's last confirmation in each epoch.</summary>
    public ILedgerBookmark ConfirmedBookmark { get; init; } = new MemoryLedgerBookmark();

    /// <summary>
    /// The settings for following another operator's ledger, whose blocks are copied into <see cref="Journal"/>. Null if this process does
    /// not follow one.
    /// </summary>
    public FollowSettings? Following { get; init; }

    /// <summary>The dependencies that are needed when the committee orders the ledger.</summary>
    public ConsensusDependencies Consensus { get; init; } = new();

    /// <summary>The limits on fees and refills.</summary>
    public SpendingDependencies Spending { get; init; } = new();

    /// <summary>The keys that this process can read; null if it has only its own nodes' keys.</summary>
    public KeyRing? Keys { get; init; }

    /// <summary>The keys of the other nodes in the cluster, or null without a cluster secret.</summary>
    public ClusterKeys? ClusterKeys { get; init; }

    /// <summary>Whether the cluster's database has gone back. Outside a cluster it never has.</summary>
    public DatabaseStatus Database { get; init; } = new();

    /// <summary>The cluster's genesis and imported keys, encrypted with the cluster's secret. Null if there is no secret.</summary>
    public byte[]? SealedFounding { get; init; }

    /// <summary>The number of the last run of which the start has found a recovery copy, or 0.</summary>
    public long LastCopiedRun { get; init; }

    /// <summary>How long <see cref="LedgerWakeUps"/> batches blocks that only store blobs.</summary>
    public TimeSpan WakeUpPause { get; init; }

    /// <summary>
    /// Whether any gateway in the cluster may use its development controls to stop this process's nodes or inject faults into them.
    /// </summary>
    public bool TakesDevelopmentControls { get; init; }

    /// <summary>Whether this process's nodes record their release on the ledger.</summary>
    public bool StatesRelease { get; init; } = true;

    /// <summary>The folder where blobs are spooled while a node rebuilds its slivers.</summary>
    public string SpoolFolder => Gateway?.SpoolFolder ?? Path.GetTempPath();
}

/// <summary>The endpoint and settings of a process's dashboard.</summary>
/// <param name="Endpoint">The address and port to listen on.</param>
/// <param name="IsPortGiven">Whether the port was set explicitly. If not, a free port is used when this one is taken.</param>
/// <param name="GatewayPort">Port of the gateway in this process; null when it has none.</param>
internal sealed record DashboardParts(IPEndPoint Endpoint, bool IsPortGiven, int? GatewayPort)
{
    /// <summary>The dashboard's public URL, or null to use the address on which it listens.</summary>
    public Uri? PublicUrl { get; init; }

    /// <summary>The dashboard's settings.</summary>
    public DashboardOptions Options { get; init; } = new(GatewayPort);
}
