namespace Walrus.Client.Health;

/// <summary>Everything that is known about a problem before it happens. <see cref="Problems"/> declares them all.</summary>
/// <param name="name">A name in snake case. Clients, metrics and alerts see it, so it never changes.</param>
internal sealed class ProblemKind(string name, Risk risk)
{
    public string Name => name;

    public Risk Risk => risk;

    public required ProblemTitle Title { get; init; }

    /// <summary>When it is reported, in Markdown. Only docs/reference/health.md shows this, and links are relative to that page.</summary>
    public required string Cause { get; init; }

    /// <summary>What to do, in complete sentences. Commands are in backticks. People are shown the <see cref="Advice"/>.</summary>
    public required string Remedy { get; init; }

    /// <summary>The remedy, after a sentence that says whether data is in danger. Show this with the title.</summary>
    public string Advice => $"{Risk.Describe()} {Remedy}";

    /// <summary>The section of the manual that explains the remedy, relative to the folder <c>docs</c>.</summary>
    public string? Manual { get; init; }

    /// <summary>Which processes report it, in the manual's words.</summary>
    public string Reporter { get; init; } = "all";

    /// <summary>Whether it is over by the time it is recorded, as a restart is. Only the timeline lists events.</summary>
    public bool IsEvent { get; init; }

    /// <summary>
    /// The roles that cannot serve requests while it lasts. Their listeners respond with Unhealthy (503), so load balancers stop sending
    /// requests. All other listeners respond with Degraded (200).
    /// </summary>
    public ListenerRoles Stops { get; init; }

    /// <summary>How long it must last before it is reported.</summary>
    public TimeSpan Grace { get; init; }

    /// <summary>The delay that the manual states, if the check waits by itself or takes its grace from a setting.</summary>
    public string? After { get; init; }

    /// <summary>Whether its beginning and its end are logged. Set this to false if the affected component does its own logging.</summary>
    public bool IsLogged { get; init; } = true;

    /// <summary>Whether anyone may see its reason. Other reasons may name hosts and folders.</summary>
    public bool HasPublicReason { get; init; }

    public Basis Basis { get; init; }

    /// <summary>Whether a rollout must wait for it to end before it stops the next node.</summary>
    public bool BlocksReadiness { get; init; }

    /// <summary>What a node cannot do while it has this problem, although it responds. Nodes tell each other about these.</summary>
    public NodeDuties Hinders { get; init; }

    /// <summary>What a table of nodes says about a node that it hinders, if the words of its name would be unclear.</summary>
    public string? Label { get; init; }

    /// <summary>Whether it means that a node is out of service. The timeline lists the consequences under it.</summary>
    public bool IsOutage { get; init; }

    /// <summary>The outage of a node or a disk under which the timeline lists this problem as a consequence.</summary>
    public Outage FollowsFrom { get; init; }

    /// <summary>The lesser problems that end when this one begins. Declare those first, in the same file.</summary>
    public ProblemKind[] Replaces { get; init; } = [];

    /// <summary>Whether it is the state of a disk. The status and the timeline then describe each affected disk instead.</summary>
    public bool IsDiskState { get; init; }

    /// <summary>Whether the overview shows it in the alert of a troubled disk, if there is one.</summary>
    public bool IsExplainedByDisk { get; init; }

    /// <summary>Whether it follows when a cluster's database goes back. It is then not reported.</summary>
    public bool IsExplainedByLostDatabase { get; init; }

    /// <summary>Whether the overview ignores the report, because it can tell from newer probes, the outlook or the ledger.</summary>
    public bool IsJudgedByOverview { get; init; }

    /// <summary>Whether it may mean that the server runs on the wrong disks, so that missing data may still exist elsewhere.</summary>
    public bool SuggestsWrongDisks { get; init; }

    public override string ToString() => name;
}

/// <summary>The roles of a process that have a listener.</summary>
[Flags]
internal enum ListenerRoles
{
    None = 0,
    Node = 1,
    Gateway = 2,
    S3 = 4,
    Dashboard = 8,
}

/// <summary>What a problem's check relies on. The problem is not reported while that is outdated.</summary>
internal enum Basis
{
    /// <summary>What the process sees for itself, which is never outdated.</summary>
    Process,

    /// <summary>The ledger's state, which may be outdated until the other operators have confirmed it.</summary>
    Ledger,

    /// <summary>The list of the committee's members, which is outdated while the process replays blocks.</summary>
    Committee,
}

/// <summary>What the network needs from a storage node.</summary>
[Flags]
internal enum NodeDuties
{
    None = 0,
    Votes = 1,
    Uploads = 2,
    Reads = 4,
}

/// <summary>Whose outage can cause a problem.</summary>
internal enum Outage
{
    None,
    OfItsNode,
    OfAnyNode,
}
