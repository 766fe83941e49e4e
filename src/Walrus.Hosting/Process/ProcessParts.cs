using System.Net;
using Walrus.Client.Ledger;
using Walrus.Dashboard;
using Walrus.Gateway;
using Walrus.Gateway.Administration;
using Walrus.Gateway.Payments;
using Walrus.Grains;
using Walrus.Grains.Consensus;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Nodes;
using Walrus.Hosting.S3;
using Walrus.Hosting.Transport;
using Walrus.Keeper;
using Walrus.Ledger.Accounts;
using Walrus.Node;
using Walrus.Node.Pending;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Events;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Hosting.Process;

/// <summary>
/// The parts of one process, opened and checked before its host is built. The server makes them from options, a
/// test network by hand; everything after it is the same for both.
/// </summary>
public sealed record ProcessParts
{
    /// <summary>
    /// What the actors need. The properties of the same names read and write this record, and the required ones replace its nulls.
    /// <see cref="ToActorParts"/> adds the nodes and the spool folder.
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

    /// <summary>A gateway of the cluster that orders the ledger; null when this one does.</summary>
    public LedgerClient? RemoteLedger { get => Actors.RemoteLedger; init => Actors = Actors with { RemoteLedger = value }; }

    /// <summary>Set if another operator orders the ledger, whose blocks are then copied into <see cref="Journal"/>.</summary>
    internal FollowSettings? Following { get => Actors.Following; init => Actors = Actors with { Following = value }; }

    /// <summary>Where states of the ledger are kept, so that a start need not execute all history; null to keep none.</summary>
    public ILedgerSnapshots? Snapshots { get => Actors.Snapshots; init => Actors = Actors with { Snapshots = value }; }

    /// <summary>Where the ledger's events are kept, so that those of any age can be read. The caller closes it.</summary>
    public ILedgerEventLog Events { get => Actors.Events; init => Actors = Actors with { Events = value }; }

    /// <summary>Where the committee's signatures are kept. The caller closes it.</summary>
    public required ICheckpointStore Checkpoints { get => Actors.Checkpoints; init => Actors = Actors with { Checkpoints = value }; }

    /// <summary>The network's time.</summary>
    public required NetworkClock Clock { get => Actors.Clock; init => Actors = Actors with { Clock = value }; }

    /// <summary>How nodes listen and are reached.</summary>
    public required INodeTransport Transport { get; init; }

    /// <summary>Storage nodes that this process hosts. The caller closes their stores.</summary>
    public required IReadOnlyList<HostedNode> Nodes { get; init; }

    /// <summary>The disks of these nodes; null without <c>--disks</c>.</summary>
    internal ProcessDisks? Disks { get; init; }

    /// <summary>One sentence for each part that could not be opened. The process serves without these parts.</summary>
    public IReadOnlyList<string> Faults { get; init; } = [];

    /// <summary>Settings of these nodes.</summary>
    public NodeSettings NodeSettings { get; init; } = new();

    /// <inheritdoc cref="NodeSettings.Scrub"/>
    public ScrubPlan? Scrub { get => NodeSettings.Scrub; init => NodeSettings = NodeSettings with { Scrub = value }; }

    /// <inheritdoc cref="NodeSettings.Pending"/>
    public PendingUploadOptions Pending { get => NodeSettings.Pending; init => NodeSettings = NodeSettings with { Pending = value }; }

    /// <summary>Whether these nodes may be stopped and damaged by the development controls of any gateway of the cluster.</summary>
    public bool TakesDevelopmentControls { get; init; }

    /// <summary>Whether these nodes state their release on the ledger.</summary>
    internal bool StatesRelease { get; init; } = true;

    /// <summary>The account that pays for what this process does: storing, and the permissionless steps of epochs.</summary>
    public required Ed25519Account Account { get => Actors.Account; init => Actors = Actors with { Account = value }; }

    /// <summary>The gateway of this process; null when it has none.</summary>
    public GatewayParts? Gateway { get; init; }

    /// <summary>The dashboard of this process; null when it has none.</summary>
    public DashboardParts? Dashboard { get; init; }

    /// <summary>The S3 interface of this process; null when it has none.</summary>
    internal S3Parts? S3 { get; init; }

    /// <summary>The keeper of this process; null when it has none.</summary>
    internal KeeperParts? Keeper { get; init; }

    /// <summary>The surroundings for ordering by the committee.</summary>
    internal ConsensusParts Consensus { get => Actors.Consensus; init => Actors = Actors with { Consensus = value }; }

    /// <summary>Why S3 is off although the operator expects it to run; null otherwise.</summary>
    internal string? S3Fault { get; init; }

    internal ActorParts ToActorParts() => Actors with
    {
        Nodes = [.. Nodes.Select(static hosted => hosted.Node)],
        SpoolFolder = Gateway?.SpoolFolder ?? Path.GetTempPath(),
    };
}

/// <summary>Where the dashboard of a process listens.</summary>
/// <param name="Endpoint">Address and port.</param>
/// <param name="IsPortGiven">Whether it must be this port; if not, a free port replaces one that is in use.</param>
/// <param name="GatewayPort">Port of the gateway in this process; null when it has none.</param>
public sealed record DashboardParts(IPEndPoint Endpoint, bool IsPortGiven, int? GatewayPort)
{
    /// <summary>Where browsers reach it; null: where it listens.</summary>
    public Uri? PublicUrl { get; init; }

    /// <summary>Settings of its pages.</summary>
    public DashboardOptions Options { get; init; } = new(GatewayPort);
}

/// <summary>A gateway's settings, with the folders, stores and keys that were opened for it.</summary>
public sealed record GatewayParts : GatewaySettings
{
    /// <summary>Starts from the default settings.</summary>
    public GatewayParts() { }

    /// <summary>Starts from the given settings.</summary>
    public GatewayParts(GatewaySettings settings) : base(settings) { }

    /// <summary>Where uploads are spooled.</summary>
    public required string SpoolFolder { get; init; }

    /// <summary>Where transcripts of storage challenges are kept; null: below the spool folder.</summary>
    public string? ChallengeFolder { get; init; }

    /// <summary>Where vouchers of readers are kept until they are settled.</summary>
    public required IVoucherStore Vouchers { get; init; }

    /// <summary>When they are settled.</summary>
    public SettlementOptions Settlement { get; init; } = new();

    /// <summary>The funded account behind the faucet; null: no development controls.</summary>
    public Ed25519Account? Development { get; init; }

    /// <summary>Opens the admin API; null: there is none.</summary>
    public AdminToken? AdminToken { get; init; }
}
