using Walrus.Core.Identifiers;
using Walrus.Grains.Nodes;
using Walrus.Ledger;
using Walrus.Ledger.Nodes;

namespace Walrus.Node.Lifecycle;

/// <summary>
/// Manages a node's status transitions (control plane 5.5). The status is part of the grain's state, which is available after activation.
/// </summary>
internal sealed class NodeStanding(Func<NodeMemory> memory)
{
    /// <summary>The current status.</summary>
    public NodeStatus Status => Enum.Parse<NodeStatusKind>(memory().Status) switch
    {
        NodeStatusKind.Active => NodeStatus.Active,
        NodeStatusKind.RecoverMetadata => NodeStatus.RecoverMetadata,
        NodeStatusKind.RecoveryCatchUp => NodeStatus.RecoveryCatchUp,
        NodeStatusKind.RecoveryInProgress => NodeStatus.RecoveryInProgress(memory().Entered),
        _ => NodeStatus.Standby,
    };

    /// <summary>The current status, formatted as in HTTP API 7.7.</summary>
    public string Text => Status.Target is { } target ? $"{Status.Kind} ({target})" : $"{Status.Kind}";

    /// <summary>Enters an epoch, or enters it again after the store was lost.</summary>
    public void Enter(NodeEpoch epoch, bool lostStore)
    {
        bool isMember = !epoch.Plan.Owned.IsEmpty;
        Epoch last = memory().Entered;
        bool lags = last.Value > 0 && last.Plus(1) < epoch.Epoch;
        if (lags || (lostStore && isMember))
            Become(NodeStatus.RecoveryCatchUp);
        memory().Entered = epoch.Epoch;
        Become(Status.Kind switch
        {
            NodeStatusKind.RecoveryCatchUp => epoch.CaughtUp,
            _ when !isMember => NodeStatus.Standby,
            NodeStatusKind.Standby => NodeStatus.RecoverMetadata,
            _ => Status,
        });
    }

    /// <summary>Records that the node has the metadata of all older blobs. Returns whether the status changed.</summary>
    public bool HaveMetadata() => Finish(NodeStatusKind.RecoverMetadata);

    /// <summary>Records that the node has all the data that it must hold. Returns whether the status changed.</summary>
    public bool Recover() => Finish(NodeStatusKind.RecoveryInProgress);

    private bool Finish(NodeStatusKind task)
    {
        if (Status.Kind != task)
            return false;
        Become(NodeStatus.Active);
        return true;
    }

    private void Become(NodeStatus next) => memory().Status = Status.Become(next).Kind.ToString();
}

/// <summary>A node's duties in an epoch.</summary>
/// <param name="Plan">The changes to the node's shards.</param>
/// <param name="CaughtUp">The node's status after it catches up from downtime.</param>
internal sealed record NodeEpoch(Epoch Epoch, ShardPlan Plan, NodeStatus CaughtUp)
{
    /// <summary>The value before the node has entered any epoch.</summary>
    public static NodeEpoch None { get; } = new(new Epoch(0), ShardPlan.Of([], [], []), NodeStatus.Standby);

    /// <summary>Returns the node's duties in the ledger's current epoch. An unregistered node has none.</summary>
    public static NodeEpoch Of(LedgerMachine machine, string node, IEnumerable<ShardIndex> stored)
    {
        ObjectId id = machine.Nodes().FirstOrDefault(known => known.Name == node)?.Id ?? default;
        return new NodeEpoch(
            machine.Epoch,
            ShardPlan.Of(id, machine.PreviousCommittee, machine.CurrentCommittee, stored),
            NodeStatus.CaughtUp(id, machine.PreviousCommittee, machine.CurrentCommittee));
    }
}
