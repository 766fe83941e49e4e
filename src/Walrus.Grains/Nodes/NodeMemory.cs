using Walrus.Core.Identifiers;
using Walrus.Ledger.Nodes;

namespace Walrus.Grains.Nodes;

/// <summary>The persistent state of a node's grain.</summary>
/// <remarks>Stored state names this type with its namespace and assembly, so it cannot be renamed or moved.</remarks>
[GenerateSerializer, Alias("walrus.node-memory")]
internal sealed class NodeMemory
{
    /// <summary>The store it knows; another one means that the disk was wiped or exchanged (interfaces 8.2).</summary>
    [Id(0)] public Guid StoreId { get; set; }

    /// <summary>Used only by releases before 1.2, which delete a lost shard after a fixed time.</summary>
    [Id(1)] public Dictionary<ShardIndex, Epoch> LostSince { get; set; } = [];

    /// <summary>Name of its status (control plane 5.5).</summary>
    [Id(2)] public string Status { get; set; } = nameof(NodeStatusKind.Standby);

    /// <summary>The last epoch that it entered; zero before the first.</summary>
    [Id(3)] public Epoch Entered { get; set; }

    /// <summary>The epoch in which it continued with a restored ledger; zero when it never did.</summary>
    [Id(4)] public Epoch Restored { get; set; }

    /// <summary>How far it has checked its shards: a serialized repair cursor. Null if it has to check every blob.</summary>
    [Id(5)] public byte[]? Repair { get; set; }

    /// <summary>Its other cursors, serialized, and the ledger and the stores for which they all count.</summary>
    [Id(10)] public byte[]? Cursors { get; set; }

    /// <summary>The network time in milliseconds until which it keeps the data that a restored ledger does not know.</summary>
    [Id(11)] public ulong GraceEndMs { get; set; }
}
