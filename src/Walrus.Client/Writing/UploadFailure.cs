using Walrus.Client.StorageNodes;

namespace Walrus.Client.Writing;

/// <summary>Decides which failures are retried, and when.</summary>
internal static class UploadFailure
{
    /// <summary>Whether an immediate retry may succeed, for example because the node was overloaded or the connection broke.</summary>
    public static bool IsTransient(Exception failure) => failure switch
    {
        StorageNodeRefusedException refused => refused is { IsTransient: true, IsUnwritable: false },
        NodeUnreachableException unreachable => unreachable.Kind == UnreachableKind.Broken,
        NodeInOtherEpochException other => other.IsBehind,
        _ => false,
    };

    /// <summary>Whether the node has not seen the blob's registration yet.</summary>
    public static bool IsUnregistered(Exception failure) =>
        failure is StorageNodeRefusedException { Reason: StorageNodeReason.NotRegistered };

    /// <summary>Whether the node may be able to confirm later. If not, the error is permanent, or the node violates the protocol.</summary>
    public static bool MayRecover(Exception failure) => failure switch
    {
        NodeUnreachableException => true,
        NodeInOtherEpochException other => other.IsBehind,
        StorageNodeRefusedException { IsUnwritable: true } => false,
        // A node that has not reached this epoch yet does not know its new shards.
        StorageNodeRefusedException refused => refused.IsTransient || refused.Reason
            is StorageNodeReason.NotRegistered or StorageNodeReason.MetadataNotFound
                or StorageNodeReason.MissingSlivers or StorageNodeReason.ShardNotAssigned,
        _ => false,
    };
}
