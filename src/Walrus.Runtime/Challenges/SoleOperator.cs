using System.Collections.Concurrent;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Challenges;

/// <summary>Determines whether this process's operator has the keys of all committee members.</summary>
/// <param name="replica">Provides the committee members.</param>
/// <param name="cluster">
/// Identifies the nodes that run in this cluster, which belong to the operator. Null in a process without a silo.
/// </param>
/// <param name="keys">Identifies the operator's nodes even when they are down.</param>
internal sealed class SoleOperator(LedgerReplica replica, ClusterNodes? cluster, KeyRing? keys)
{
    private readonly ConcurrentDictionary<ObjectId, bool> _isOwn = new();

    public bool OwnsCommittee() =>
        replica.Read(static machine => machine.CurrentCommittee).Members.All(member => IsOwn(member.Node));

    public bool IsOwn(ObjectId id)
    {
        bool wasChecked = _isOwn.TryGetValue(id, out bool isOwn);
        if (isOwn)
            return true;

        // This is on the request path, so check for a key file only once.
        StorageNode node = replica.Read(machine => machine.FindNode(id))!;
        isOwn = cluster?.Hosts(node.Name) == true || (!wasChecked && keys?.HasAccount(node.Name, node.Account) == true);
        return _isOwn.AddOrUpdate(id, isOwn, (_, known) => known || isOwn);
    }
}
