using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Nodes;

/// <summary>
/// Prevents a node from erasing slivers that it would need if the ledger were restored from a recovery copy. The methods are thread-safe
/// and access no disk.
/// </summary>
internal interface IErasureGate
{
    /// <summary>Returns whether the node may erase the blobs that had expired or been deleted as of this block.</summary>
    bool AllowsBlock(ulong height);

    /// <summary>Returns whether the node may erase the shards that it lost when this epoch began.</summary>
    bool AllowsEpoch(Epoch epoch);
}
