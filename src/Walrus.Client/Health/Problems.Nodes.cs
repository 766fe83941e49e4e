namespace Walrus.Client.Health;

// The problems of a storage node, as its own process sees them.
internal static partial class Problems
{
    public static readonly ProblemKind NodeStopped = new("node_stopped", Risk.WeakensProtection)
    {
        Title = new("{node} is stopped", "{node} was stopped"),
        Cause = "The node is drained, or stopped by a development control.",
        Remedy = "Resume or start the node.",
        Reporter = "node",
        IsOutage = true,
        IsJudgedByOverview = true,
    };

    public static readonly ProblemKind NodeNotStarted = new("node_not_started", Risk.WeakensProtection)
    {
        Title = new("The folder of a node cannot be opened", "The folder of a node could not be opened"),
        Cause = "Without `--disks`, the folder of one of the process's nodes could not be opened.",
        Remedy = "Mount the folder's disk, and restart.",
        Reporter = "node",
        IsLogged = false,
    };

    public static readonly ProblemKind NodeDisk = new("node_disk", Risk.WeakensProtection)
    {
        Title = new("{node} is refusing uploads", "{node} was refusing uploads"),
        Cause = "The disk is full, or the last write failed because it is read-only or broken. "
            + "[In Azure](../run/azure.md#the-index): a write failed, the index is being rebuilt, or another process has the store.",
        Remedy = "Free some space on the node's disk. If the disk is broken, replace the disk or the node. It gets no share of new data "
            + "until then.",
        Manual = "run/cluster.md#replace-a-dead-node",
        Reporter = "node",
        Hinders = NodeDuties.Uploads,
        Label = "takes no uploads",
        FollowsFrom = Outage.OfItsNode,
    };

    public static readonly ProblemKind NodeReadErrors = new("node_read_errors", Risk.WeakensProtection)
    {
        Title = new("{node} has many read errors", "{node} had many read errors"),
        Cause = "Since the start, half of a store or 64 MiB of it gave read errors. "
            + "The node heals those slivers, and keeps using the disk.",
        Remedy = "Replace the disk that the log names. Until then, the node heals from the others.",
        Reporter = "node",
    };

    public static readonly ProblemKind NodeRebuilding = new("node_rebuilding", Risk.WeakensProtection)
    {
        Title = new("{node} must rebuild its share of the data", "{node} lost data, and rebuilt it"),
        Cause = "The node has lost data, and has not rebuilt it yet. With `--disks`, this includes a node that waits to get shards back.",
        Remedy = "Replace the disk if it has failed, and keep the others in service while the node rebuilds from them. "
            + "`walrus status` shows the progress.",
        Reporter = "node",
        FollowsFrom = Outage.OfItsNode,
        IsJudgedByOverview = true,
    };

    public static readonly ProblemKind NodeRepairs = new("node_repairs", Risk.WeakensProtection)
    {
        Title = new("{node} is lacking parts of blobs", "{node} was lacking parts of blobs"),
        Cause = "The node lacks parts of blobs.",
        Remedy = "Check that the node reaches the others, from which it repairs them. `walrus status` shows the progress.",
        Reporter = "node",
        Grace = TimeSpan.FromHours(1),
        Basis = Basis.Ledger,
        FollowsFrom = Outage.OfItsNode,
        IsJudgedByOverview = true,
    };

    public static readonly ProblemKind NodeIndex = new("node_index", Risk.None)
    {
        Title = new("{node} has a problem with its index", "{node} had a problem with its index"),
        Cause = "The index of a sliver store cannot be written and is kept in memory, or it does not match its segments and has not been "
            + "rebuilt. The store still works.",
        Remedy = "Free some space or repair the index's disk, and restart. The node still works.",
        Reporter = "node",
        Grace = TimeSpan.FromMinutes(1),
    };

    public static readonly ProblemKind NodeForeignData = new("node_foreign_data", Risk.WeakensProtection)
    {
        Title = new("{node} holds the data of another ledger", "{node} held the data of another ledger"),
        Cause = "The slivers belong to another ledger.",
        Remedy = "Start the node with the right ledger or the right folder.",
        Reporter = "node",
        IsLogged = false,
        BlocksReadiness = true,
        Hinders = NodeDuties.Uploads | NodeDuties.Reads,
        Label = "has another ledger's data",
    };

    public static readonly ProblemKind NodeStalled = new("node_stalled", Risk.WeakensProtection)
    {
        Title = new("{node} is not following the ledger", "{node} was not following the ledger"),
        Cause = "The node fails to follow the ledger.",
        Remedy = "Fix the cause that the log names. The node keeps trying.",
        Reporter = "node",
        Grace = TimeSpan.FromSeconds(15),
        Basis = Basis.Ledger,
        BlocksReadiness = true,
        IsExplainedByLostDatabase = true,
    };

    public static readonly ProblemKind NodeIdle = new("node_idle", Risk.WeakensProtection)
    {
        Title = new("{node} is absent, or without shards", "{node} was absent, or without shards"),
        Cause = "The node is not registered, has other keys than the registered one, has too little stake for a shard, was expelled, or "
            + "counts as [absent](../run/operators.md#absent-nodes).",
        Remedy = "Start or repair the node. If it does not return by itself, add it again as `walrus status` says.",
        Manual = "run/cluster.md#add-a-node",
        Reporter = "node",
        Grace = TimeSpan.FromMinutes(1),
        Basis = Basis.Ledger,
        FollowsFrom = Outage.OfItsNode,
        IsExplainedByDisk = true,
    };

    public static readonly ProblemKind NodeUnproven = new("node_unproven", Risk.WeakensProtection)
    {
        Title = new("{node} has failed its storage proof", "{node} failed its storage proof"),
        Cause = "The node has not proven all its shards in the last challenge that was held.",
        Remedy = "Run `walrus status`, which says why it failed and what to do. "
            + "This ends at the latest when it passes a challenge, or leaves the committee.",
        Manual = "run/server.md#storage-challenges",
        Reporter = "node",
        Basis = Basis.Ledger,
        FollowsFrom = Outage.OfItsNode,
        IsJudgedByOverview = true,
    };

    public static readonly ProblemKind NodeFunds = new("node_funds", Risk.WeakensProtection)
    {
        Title = new("{node} has no WAL for its transactions", "{node} had no WAL for its transactions"),
        Cause = "The node's account is empty, so it cannot send transactions.",
        Remedy = "Send 1 WAL to the node's account. The log has the command. Until then, the node cannot prove its data, and may lose "
            + "its shards.",
        Reporter = "node",
        Basis = Basis.Ledger,
    };

    public static readonly ProblemKind NodeKey = new("node_key", Risk.WeakensProtection)
    {
        Title = new("{node} cannot read its new key", "{node} could not read its new key"),
        Cause = "The node cannot read a [rotated key](../run/operators.md#rotate-a-nodes-key).",
        Remedy = "Make the key file readable, or restore it, before the new key takes effect. That needs no restart.",
        Reporter = "node",
    };

    public static readonly ProblemKind NodeAddressOutdated = new("node_address_outdated", Risk.WeakensProtection)
    {
        Title = new("{node} has an outdated address on the ledger", "{node} had an outdated address on the ledger"),
        Cause = "The ledger has another URL or network key for the node, and does not accept the change. The node keeps trying.",
        Remedy = "Find out with `walrus status` why the ledger has stopped. The node keeps trying to change its address, and others may "
            + "not reach it until then.",
        Reporter = "node",
    };
}
