using System.Collections.Concurrent;
using Walrus.Client.Founding;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Placement;
using Walrus.Ledger.Committees;

namespace Walrus.Grains.Challenges;

/// <summary>Finds out whether this process's operator has the keys of all members of the committee.</summary>
/// <param name="replica">Says who the members are.</param>
/// <param name="cluster">A node that runs in this cluster is the operator's. Null in a process without a silo.</param>
/// <param name="keys">Also recognizes nodes that are down.</param>
internal sealed class SoleOperator(LedgerReplica replica, ClusterNodes? cluster, KeyRing? keys)
{
    private readonly ConcurrentDictionary<ObjectId, bool> _isOwn = new();

    public bool OwnsCommittee() =>
        replica.Read(static machine => machine.CurrentCommittee).Members.All(member => IsOwn(member.Node));

    private bool IsOwn(ObjectId id)
    {
        bool wasChecked = _isOwn.TryGetValue(id, out bool isOwn);
        if (isOwn)
            return true;

        // Requests lead here, so a key file is looked for only once.
        StorageNode node = replica.Read(machine => machine.FindNode(id))!;
        isOwn = cluster?.Hosts(node.Name) == true || (!wasChecked && keys?.HasAccount(node.Name, node.Account) == true);
        return _isOwn.AddOrUpdate(id, isOwn, (_, known) => known || isOwn);
    }
}
