using Walrus.Core.Identifiers;
using Walrus.Grains.Nodes;
using Walrus.Ledger;
using Walrus.Ledger.Nodes;

namespace Walrus.Node.Lifecycle;

/// <summary>
/// Moves a node through its statuses (control plane 5.5); the status is in the node's memory, which exists once the grain is active.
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

    /// <summary>The same in the words of HTTP API 7.7.</summary>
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

    /// <summary>The metadata of all older blobs are here. Returns whether the status has changed.</summary>
    public bool HaveMetadata() => Finish(NodeStatusKind.RecoverMetadata);

    /// <summary>Everything that the node owes is here. Returns whether the status has changed.</summary>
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
/// <param name="Epoch">The epoch.</param>
/// <param name="Plan">What becomes of its shards.</param>
/// <param name="CaughtUp">Its status after catching up, if it was away.</param>
internal sealed record NodeEpoch(Epoch Epoch, ShardPlan Plan, NodeStatus CaughtUp)
{
    /// <summary>Before the first.</summary>
    public static NodeEpoch None { get; } = new(new Epoch(0), ShardPlan.Of([], [], []), NodeStatus.Standby);

    /// <summary>The current epoch of the ledger. A node that is not registered has no part in it.</summary>
    public static NodeEpoch Of(LedgerMachine machine, string node, IEnumerable<ShardIndex> stored)
    {
        ObjectId id = machine.Nodes().FirstOrDefault(known => known.Name == node)?.Id ?? default;
        return new NodeEpoch(
            machine.Epoch,
            ShardPlan.Of(id, machine.PreviousCommittee, machine.CurrentCommittee, stored),
            NodeStatus.CaughtUp(id, machine.PreviousCommittee, machine.CurrentCommittee));
    }
}
