namespace Walrus.Ledger.Nodes;

/// <summary>The statuses of a storage node.</summary>
internal enum NodeStatusKind
{
    /// <summary>The node is not in the committee.</summary>
    Standby,

    /// <summary>The node is in the committee.</summary>
    Active,

    /// <summary>The node is new in the committee and is fetching metadata.</summary>
    RecoverMetadata,

    /// <summary>The node is at least two epochs behind and is reading events.</summary>
    RecoveryCatchUp,

    /// <summary>The node is catching up, but some of the events that it missed are no longer available.</summary>
    IncompleteCatchUp,

    /// <summary>The node has caught up and is repairing its blobs one by one.</summary>
    RecoveryInProgress,
}

/// <summary>Defines the allowed transitions between node statuses.</summary>
internal static class NodeStatusKinds
{
    /// <summary>
    /// Whether a node may go from <paramref name="from"/> to <paramref name="to"/>. Keeping the same status is always allowed.
    /// </summary>
    public static bool MayBecome(this NodeStatusKind from, NodeStatusKind to) => from == to || (from, to) switch
    {
        (NodeStatusKind.Standby, NodeStatusKind.RecoverMetadata or NodeStatusKind.IncompleteCatchUp) => true,
        (not NodeStatusKind.IncompleteCatchUp, NodeStatusKind.RecoveryCatchUp) => true,
        (NodeStatusKind.RecoveryCatchUp or NodeStatusKind.IncompleteCatchUp,
            NodeStatusKind.Standby or NodeStatusKind.RecoverMetadata or NodeStatusKind.RecoveryInProgress) => true,
        (NodeStatusKind.RecoverMetadata or NodeStatusKind.RecoveryInProgress, NodeStatusKind.Active) => true,
        (NodeStatusKind.Active or NodeStatusKind.RecoverMetadata or NodeStatusKind.RecoveryInProgress, NodeStatusKind.Standby) => true,
        _ => false,
    };
}
