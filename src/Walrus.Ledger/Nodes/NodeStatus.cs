using Walrus.Core;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;

namespace Walrus.Ledger.Nodes;

/// <summary>The status of a storage node. Immutable.</summary>
internal sealed record NodeStatus
{
    private NodeStatus(NodeStatusKind kind, Epoch? target = null)
    {
        Kind = kind;
        Target = target;
    }

    /// <summary>The node is not in the committee.</summary>
    public static NodeStatus Standby { get; } = new(NodeStatusKind.Standby);

    /// <summary>The node is a member that holds its shards, or is syncing newly gained shards from their previous owners.</summary>
    public static NodeStatus Active { get; } = new(NodeStatusKind.Active);

    /// <summary>The node is a new member that is fetching the metadata of every certified blob.</summary>
    public static NodeStatus RecoverMetadata { get; } = new(NodeStatusKind.RecoverMetadata);

    /// <summary>The node is at least two epochs behind. It applies events, but does not start transfers or sign anything.</summary>
    public static NodeStatus RecoveryCatchUp { get; } = new(NodeStatusKind.RecoveryCatchUp);

    /// <summary>Like <see cref="RecoveryCatchUp"/>, but some of the events that the node missed have expired.</summary>
    public static NodeStatus IncompleteCatchUp { get; } = new(NodeStatusKind.IncompleteCatchUp);

    /// <summary>The kind of status.</summary>
    public NodeStatusKind Kind { get; }

    /// <summary>
    /// The epoch up to which the node is recovering. Blobs certified before this epoch are repaired. It is null outside recovery.
    /// </summary>
    public Epoch? Target { get; }

    /// <summary>
    /// Returns the status of an existing member that missed epochs, and is repairing each blob that was certified before
    /// <paramref name="target"/>.
    /// </summary>
    public static NodeStatus RecoveryInProgress(Epoch target) => new(NodeStatusKind.RecoveryInProgress, target);

    /// <summary>Returns the status that a node enters once it has caught up with the ledger.</summary>
    /// <param name="previous">The committee of the previous epoch, or null if there was none.</param>
    /// <param name="current">The committee of the current epoch.</param>
    public static NodeStatus CaughtUp(ObjectId node, Committee? previous, Committee current)
    {
        ArgumentNullException.ThrowIfNull(current);
        if (current.Find(node) is null)
            return Standby;
        return previous?.Find(node) is null ? RecoverMetadata : RecoveryInProgress(current.Epoch);
    }

    /// <summary>Validates the transition to <paramref name="next"/> and returns the new status.</summary>
    /// <exception cref="IllegalNodeStatusException">The transition is not allowed.</exception>
    public NodeStatus Become(NodeStatus next)
    {
        ArgumentNullException.ThrowIfNull(next);
        return Kind.MayBecome(next.Kind) ? next : throw new IllegalNodeStatusException(Kind, next.Kind);
    }
}

/// <summary>Thrown for a transition between node statuses that is not allowed.</summary>
internal sealed class IllegalNodeStatusException(NodeStatusKind from, NodeStatusKind to)
    : ProtocolException($"A node cannot go from {from} to {to}.")
{
    /// <summary>The node's current status.</summary>
    public NodeStatusKind From { get; } = from;

    /// <summary>The requested status.</summary>
    public NodeStatusKind To { get; } = to;
}
