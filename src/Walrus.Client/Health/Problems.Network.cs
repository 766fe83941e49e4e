namespace Walrus.Client.Health;

// The problems of the network's nodes and blobs as a whole.
internal static partial class Problems
{
    public static readonly ProblemKind BlobsUnreadable = new("blobs_unreadable", Risk.LosesData)
    {
        Title = new("Some blobs cannot be read", "Some blobs could not be read"),
        Cause = "A node has to heal a blob that cannot be read. "
            + "Or so many shards have lost slivers that blobs may be unreadable, and their repair is still checking.",
        Remedy = "Bring back any missing disks and nodes. Otherwise those blobs are lost: delete them, or let them expire. "
            + "The log names some, and `walrus s3 verify` lists their objects.",
        Reporter = "node",

        // At the start, the nodes briefly cannot reach each other.
        Grace = TimeSpan.FromSeconds(10),
    };

    public static readonly ProblemKind CompactAtRisk = new("compact_at_risk", Risk.LosesData)
    {
        Title = new("The redundancy of compact or balanced blobs is used up", "The redundancy of compact or balanced blobs was used up"),
        Cause = "So many disks or nodes are down or healing that [compact or balanced blobs](../run/encodings.md) are unreadable, or would "
            + "be without one more.",
        Remedy = "Pause any rollout. Start the nodes that the log names, and let them heal.",

        // Two probes in a row must agree, so that a restart or a single damaged blob does not count.
        Grace = TwoProbes,
        FollowsFrom = Outage.OfAnyNode,
        IsJudgedByOverview = true,
    };

    public static readonly ProblemKind NodesDown = new("nodes_down", Risk.WeakensProtection)
    {
        Title = new("{node} is down", "{node} was down"),
        Cause = "A node does not respond at its URL, or a different node responds there.",
        Remedy = "Start the node, or move or replace it.",
        Manual = "run/cluster.md#manage-nodes",
        Reporter = "gateway, S3, dashboard",
        Grace = TwoProbes,
        Basis = Basis.Committee,
        IsOutage = true,
        FollowsFrom = Outage.OfItsNode,
        IsJudgedByOverview = true,
    };

    public static readonly ProblemKind NodesImpaired = new("nodes_impaired", Risk.WeakensProtection)
    {
        Title = new("{node} is unable to vote or store", "{node} was unable to vote or store"),
        Cause = "A node responds, but [cannot vote or store](../run/operators.md#watch-the-network), so it counts as failed.",
        Remedy = "Tell the node's operator. `walrus status` shows what is wrong with it.",
        Reporter = "gateway, S3, dashboard; all if the committee orders",
        Grace = TwoProbes,
        Basis = Basis.Committee,
        FollowsFrom = Outage.OfItsNode,
        IsJudgedByOverview = true,
    };

    public static readonly ProblemKind NodeCorrupt = new("node_corrupt", Risk.WeakensProtection)
    {
        Title = new("{node} is returning corrupt data", "{node} was returning corrupt data"),
        Cause = "A node has answered a read with data that fails verification, and does so again when it is checked.",
        Remedy = "Check the node's memory and any proxy in front of it, or tell its operator.",
        Reporter = "gateway, S3, dashboard",
        Grace = TwoProbes,
        Basis = Basis.Committee,
        Hinders = NodeDuties.Reads,
        Label = "returns corrupt data",
        IsJudgedByOverview = true,
    };

    public static readonly ProblemKind NoQuorum = new("no_quorum", Risk.WeakensProtection)
    {
        Title = new("Writes are failing, because too few nodes can store", "Writes failed, because too few nodes could store"),
        Cause = "Too few nodes respond, vote and accept uploads. A node that is cut off reports this too. "
            + "It is reported at once if a request has failed.",
        Remedy = "Start or repair the nodes that `walrus status` names, or repair the network to them.",
        Grace = TwoProbes,
        Basis = Basis.Committee,
        IsJudgedByOverview = true,
    };

    public static readonly ProblemKind ReadsFailing = new("reads_failing", Risk.LosesData)
    {
        Title = new("Reads are failing, because too few nodes return data", "Reads failed, because too few nodes returned data"),
        Cause = "So many nodes are down, have lost their disks or return corrupt data that no blob can be read. "
            + "It is reported at once if a request has failed.",
        Remedy = "Start or repair the nodes that `walrus status` names. Data is lost if they never return.",
        Reporter = "gateway, S3, dashboard",
        Grace = TwoProbes,
        Basis = Basis.Committee,
        IsJudgedByOverview = true,
    };

    public static readonly ProblemKind CutOff = new("cut_off", Risk.WeakensProtection)
    {
        Title = new(
            "Reads and writes are failing, because too few nodes respond", "Reads and writes failed, because too few nodes responded"),
        Cause = "The process reaches too few nodes to read.",
        Remedy = "Start the nodes that the log names, or repair the network to them. Reads and uploads fail until then, and data is lost "
            + "if they never return.",
        Reporter = "gateway, S3, dashboard",
        Stops = ListenerRoles.Gateway | ListenerRoles.S3,
        Grace = TwoProbes,
        Basis = Basis.Committee,
        IsJudgedByOverview = true,
        Replaces = [NoQuorum, ReadsFailing],
    };

    public static readonly ProblemKind ChallengeMissed = new("challenge_missed", Risk.None)
    {
        Title = new("A storage challenge has been missed", "A storage challenge was missed"),
        Cause = "The storage challenge of this epoch or the last was not held: too few nodes took part in time, or the epoch is too short "
            + "for the sampled blobs. Nothing was proven, and no node loses its reward.",
        Remedy = "Check that all nodes run, and check their load and their clocks. Nothing was proven, and nothing is lost. This ends "
            + "with the next challenge.",
        Basis = Basis.Ledger,
        IsJudgedByOverview = true,
    };

    public static readonly ProblemKind EpochOverdue = new("epoch_overdue", Risk.None)
    {
        Title = new("The epoch is overdue", "The epoch was overdue"),
        Cause = "No process has taken the epoch's next step.",
        Remedy = "Check that the accounts of the processes have WAL. If the log says that too many blobs expire, adopt the new rules.",
        Manual = "run/governance.md#adopt-the-new-rules",
        Grace = TimeSpan.FromMinutes(1),
        After = "2 min",
        Basis = Basis.Ledger,
    };

    public static readonly ProblemKind ShardsOverdue = new("shards_overdue", Risk.WeakensProtection)
    {
        Title = new("Shards are taking too long to move", "Shards were taking too long to move"),
        Cause = "Shards have been moving for longer than an epoch.",
        Remedy = "Start the nodes that the log names.",
        Manual = "reference/failures.md#when-shards-take-too-long-to-move",
        Grace = TimeSpan.FromMinutes(1),
        Basis = Basis.Ledger,
    };

    public static readonly ProblemKind CapacityLow = new("capacity_low", Risk.None)
    {
        Title = new("The network's capacity is nearly sold out", "The network's capacity was nearly sold out"),
        Cause = "90% of the network's capacity is sold. A process with the role `s3` does not count the space that S3 can reuse.",
        Remedy = "Add a node, or vote for more capacity, before uploads are refused.",
        Manual = "run/cluster.md#add-a-node",
        Reporter = "gateway",
        Basis = Basis.Ledger,
    };

    public static readonly ProblemKind RulesOutdated = new("rules_outdated", Risk.WeakensProtection)
    {
        Title = new("The network runs on outdated rules", "The network ran on outdated rules"),
        Cause = "The network has not adopted the feature `OpenNetwork`, or a later protective feature that over two thirds of the shards "
            + "could vote for. Only production networks with several operators, or whose committee orders, report this.",
        Remedy = "Vote for the new rules, as `walrus status` says. Until then, the network lacks some of its defenses against dishonest "
            + "operators.",
        Manual = "run/governance.md#adopt-the-rules-for-an-open-network",

        // A starting node responds shortly before its cluster knows about it.
        Grace = TwoProbes,
        Basis = Basis.Ledger,

        // The reason contains the command to run, and reveals only what is on the ledger.
        HasPublicReason = true,
    };

    public static readonly ProblemKind RunningOut = new("running_out", Risk.WeakensProtection)
    {
        Title = new("Space, funds or paid time are running out", "Space, funds or paid time were running out"),
        Cause = "A disk, the capacity or an account [runs out](../run/monitoring.md#what-runs-out-first) within 28 days, or renewals are "
            + "at risk.",
        Remedy = "Run `walrus status`, which says what runs out, when, and what to do. Blobs expire if their renewals cannot be paid.",

        // This allows a refill or a round of renewals to finish.
        Grace = TimeSpan.FromMinutes(1),
        Basis = Basis.Ledger,
        IsJudgedByOverview = true,
    };
}
