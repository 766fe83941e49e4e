namespace Walrus.Ledger.Nodes;

/// <summary>The component of a node that is responsible for attesting that the node holds its shards in an epoch.</summary>
public enum AttestationOwner
{
    /// <summary>No component attests, because the node is not a member or has not yet determined which data it holds.</summary>
    None,

    /// <summary>The epoch change handler attests, because no shards have to be synced.</summary>
    EpochChangeFinisher,

    /// <summary>The task that syncs newly gained shards attests after the last shard is complete.</summary>
    ShardSync,

    /// <summary>The recovery task attests after it has repaired the node's blobs.</summary>
    RecoveryTask,
}

/// <summary>Decides which component of a node attests.</summary>
public static class AttestationRules
{
    /// <summary>Returns the component that is responsible for an epoch's attestation.</summary>
    /// <param name="plan">The changes to the node's shards in this epoch.</param>
    /// <param name="syncing">Whether shards gained in an earlier epoch are still being synced.</param>
    public static AttestationOwner OwnerOf(NodeStatusKind status, ShardPlan plan, bool syncing)
    {
        ArgumentNullException.ThrowIfNull(plan);
        if (plan.Owned.IsEmpty)
            return AttestationOwner.None;
        return status switch
        {
            NodeStatusKind.RecoveryInProgress => AttestationOwner.RecoveryTask,
            // A new member cannot verify slivers until it has their metadata, so its shards are synced afterwards.
            NodeStatusKind.RecoverMetadata => AttestationOwner.ShardSync,
            NodeStatusKind.Active => syncing || !plan.Gained.IsEmpty ? AttestationOwner.ShardSync : AttestationOwner.EpochChangeFinisher,
            _ => AttestationOwner.None,
        };
    }
}
