using Walrus.Core.Identifiers;
using Walrus.Ledger.Nodes;

namespace Walrus.Grains.Nodes;

/// <summary>The persistent state of a node's grain.</summary>
/// <remarks>Stored state names this type with its namespace and assembly, so it cannot be renamed or moved.</remarks>
[GenerateSerializer, Alias("walrus.node-memory")]
internal sealed class NodeMemory
{
    /// <summary>The id of the node's last known store. A different id means that the disk was wiped or replaced (interfaces 8.2).</summary>
    [Id(0)] public Guid StoreId { get; set; }

    /// <summary>The name of the node's status (control plane 5.5).</summary>
    [Id(2)] public string Status { get; set; } = nameof(NodeStatusKind.Standby);

    /// <summary>The last epoch that the node entered, or zero if it has not entered any.</summary>
    [Id(3)] public Epoch Entered { get; set; }

    /// <summary>The epoch in which the node resumed with a restored ledger, or zero if it never did.</summary>
    [Id(4)] public Epoch Restored { get; set; }

    /// <summary>
    /// The serialized repair cursor, which records how far the shards were checked. Null means that every blob must be checked.
    /// </summary>
    [Id(5)] public byte[]? Repair { get; set; }

    /// <summary>The other serialized cursors, and the ledger and stores for which all cursors are valid.</summary>
    [Id(10)] public byte[]? Cursors { get; set; }

    /// <summary>The network time, in milliseconds, until which the node keeps data that is unknown to a restored ledger.</summary>
    [Id(11)] public ulong GraceEndMs { get; set; }
}
