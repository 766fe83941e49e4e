using System.Net;
using Walrus.Dashboard;
using Walrus.Gateway;
using Walrus.Gateway.Administration;
using Walrus.Gateway.Keeper;
using Walrus.Gateway.Payments;
using Walrus.Grains;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Accounts;
using Walrus.Node;
using Walrus.Node.Healing;
using Walrus.Node.Pending;
using Walrus.Runtime.Consensus;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Following;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Events;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Hosting.Parts;

/// <summary>
/// The components of a process, which are opened and validated before its host is built. The server creates them from options, and a test
/// network creates them directly. The rest of the startup is the same for both.
/// </summary>
internal sealed record ProcessParts
{
    /// <summary>
    /// The grains' dependencies. Properties of the same name on this type forward to this record, and the required properties fill in its
    /// null values. <see cref="ToActorParts"/> adds the nodes and the spool folder.
    /// </summary>
    internal ActorParts Actors { get; init; } = new()
    {
        Founding = null!,
        Journal = null!,
        Checkpoints = null!,
        Clock = null!,
        Account = null!,
        Nodes = [],
        SpoolFolder = "",
    };

    /// <summary>The network this process belongs to.</summary>
    public required LedgerFounding Founding { get => Actors.Founding; init => Actors = Actors with { Founding = value }; }

    /// <summary>Journal of the ledger. The caller closes it.</summary>
    public required ILedgerJournal Journal { get => Actors.Journal; init => Actors = Actors with { Journal = value }; }

    /// <summary>
    /// The settings for following another operator's ledger, whose blocks are copied into <see cref="Journal"/>. Null if this process does
    /// not follow one.
    /// </summary>
    internal FollowSettings? Following { get => Actors.Following; init => Actors = Actors with { Following = value }; }

    /// <summary>The store for ledger snapshots, which avoid replaying the whole history at startup, or null to disable snapshots.</summary>
    public ILedgerSnapshots? Snapshots { get => Actors.Snapshots; init => Actors = Actors with { Snapshots = value }; }

    /// <summary>The log that keeps the ledger's events, so that old events can be read. The caller closes it.</summary>
    public ILedgerEventLog Events { get => Actors.Events; init => Actors = Actors with { Events = value }; }

    /// <summary>The store for the committee's signatures. The caller must close it.</summary>
    public required ICheckpointStore Checkpoints { get => Actors.Checkpoints; init => Actors = Actors with { Checkpoints = value }; }

    /// <summary>The network's time.</summary>
    public required NetworkClock Clock { get => Actors.Clock; init => Actors = Actors with { Clock = value }; }

    /// <summary>The transport through which nodes listen and are reached.</summary>
    public required INodeTransport Transport { get; init; }

    /// <summary>Storage nodes that this process hosts. The caller closes their stores.</summary>
    public required IReadOnlyList<HostedNode> Nodes { get; init; }

    /// <summary>The disks of this process's nodes, or null if <c>--disks</c> is not set.</summary>
    internal ProcessDisks? Disks { get; init; }

    /// <summary>The cluster's genesis and imported keys, encrypted with the cluster's secret. Null if there is no secret.</summary>
    internal byte[]? SealedFounding { get; init; }

    /// <summary>The number of the last run of which the start has found a recovery copy, or 0.</summary>
    internal long LastCopiedRun { get; init; }

    /// <summary>An error message for each component that could not be opened. The process runs without these components.</summary>
    public IReadOnlyList<string> Faults { get; init; } = [];

    /// <summary>The settings of this process's nodes.</summary>
    public NodeSettings NodeSettings { get; init; } = new();

    /// <inheritdoc cref="NodeSettings.Scrub"/>
    public ScrubPlan? Scrub { get => NodeSettings.Scrub; init => NodeSettings = NodeSettings with { Scrub = value }; }

    /// <inheritdoc cref="NodeSettings.Pending"/>
    public PendingUploadOptions Pending { get => NodeSettings.Pending; init => NodeSettings = NodeSettings with { Pending = value }; }

    /// <summary>
    /// Whether any gateway in the cluster may use its development controls to stop this process's nodes or inject faults into them.
    /// </summary>
    public bool TakesDevelopmentControls { get; init; }

    /// <summary>Whether this process's nodes record their release on the ledger.</summary>
    internal bool StatesRelease { get; init; } = true;

    /// <summary>The account that pays for this process's transactions: storing blobs, and the permissionless epoch steps.</summary>
    public required Ed25519Account Account { get => Actors.Account; init => Actors = Actors with { Account = value }; }

    /// <summary>The gateway of this process; null when it has none.</summary>
    public GatewayParts? Gateway { get; init; }

    /// <summary>The dashboard of this process; null when it has none.</summary>
    public DashboardParts? Dashboard { get; init; }

    /// <summary>The S3 interface of this process; null when it has none.</summary>
    internal S3Parts? S3 { get; init; }

    /// <summary>The keeper of this process; null when it has none.</summary>
    internal KeeperDependencies? Keeper { get; init; }

    /// <summary>The dependencies for ordering the ledger by committee consensus.</summary>
    internal ConsensusDependencies Consensus { get => Actors.Consensus; init => Actors = Actors with { Consensus = value }; }

    /// <summary>The reason why S3 is not running although it is configured, or null if there is no problem.</summary>
    internal string? S3Fault { get; init; }

    internal ActorParts ToActorParts() => Actors with
    {
        Nodes = [.. Nodes.Select(static hosted => hosted.Node)],
        SpoolFolder = Gateway?.SpoolFolder ?? Path.GetTempPath(),
    };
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

/// <summary>A gateway's settings, with the folders, stores and keys that were opened for it.</summary>
internal sealed record GatewayParts : GatewaySettings
{
    /// <summary>Creates an instance with the default settings.</summary>
    public GatewayParts() { }

    /// <summary>Creates an instance with the given settings.</summary>
    public GatewayParts(GatewaySettings settings) : base(settings) { }

    /// <summary>Where uploads are spooled.</summary>
    public required string SpoolFolder { get; init; }

    /// <summary>The folder for transcripts of storage challenges, or null to use a subfolder of the spool folder.</summary>
    public string? ChallengeFolder { get; init; }

    /// <summary>The store for readers' unsettled vouchers.</summary>
    public required IVoucherStore Vouchers { get; init; }

    /// <summary>The PostgreSQL database in which a cluster's gateways record spent tokens and vouchers, or null.</summary>
    internal string? SharedDatabase { get; init; }

    /// <summary>The folder for spent tokens if there is no shared database, or null to keep them in memory.</summary>
    internal string? TokenFolder { get; init; }

    /// <summary>Controls when vouchers are settled.</summary>
    public SettlementOptions Settlement { get; init; } = new();

    /// <summary>The account that funds the faucet, or null to disable the development controls.</summary>
    public Ed25519Account? Development { get; init; }

    /// <summary>The token for the admin API, or null to disable that API.</summary>
    public AdminToken? AdminToken { get; init; }
}
