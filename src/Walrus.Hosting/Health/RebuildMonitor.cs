using System.Collections.Immutable;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Parts;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Health;

/// <summary>
/// Tracks the progress of nodes that are rebuilding their slivers after a data loss. This class remembers which nodes lost data, because
/// the later stages of a rebuild look like routine healing.
/// </summary>
internal sealed class RebuildMonitor(
    ProcessParts parts, LocalNodes nodes, NodeHealers healers, LedgerReplica replica, CommitteeDirectory committees)
{
    private readonly Lock _lock = new();

    // The nodes that are recovering from data loss. At startup, the names come from the saved DiskRecord, because a node cannot report a
    // loss until it has examined its store.
    private readonly HashSet<string> _afterLoss =
        [.. from node in nodes.All where parts.Disks?.IsHealing(node.Name) == true select node.Name];

    public void ReportTo(HealthRegistry registry)
    {
        foreach (LocalNode node in nodes.All)
            registry.Watch(new Problem(Problems.NodeRebuilding) { Node = node.Name }, () => Explain(node));
    }

    /// <summary>
    /// Returns the progress of the slowest rebuild on a disk. Returns null if the disk is out of service or no node is rebuilding on it.
    /// </summary>
    public RebuildBody? Find(Disk disk) => disk.IsListed && disk.State is not (DiskBody.Failed or DiskBody.Missing)
        ? nodes.All.Where(node => disk.Known.Nodes.Contains(node.Name)).Select(Find).OfType<RebuildBody>()
            .MinBy(static rebuild => rebuild.Percent)
        : null;

    private string? Explain(LocalNode node) => Find(node) switch
    {
        null => null,
        _ when node.DiskFailure is not null =>
            $"Node {node.Name.AsName()} has lost data, and cannot rebuild it until it has a disk with room.",
        { } rebuild => $"Node {node.Name.AsName()} is being rebuilt: {rebuild.Describe()}. Keep the other disks and nodes in service.",
    };

    private RebuildBody? Find(LocalNode node)
    {
        if (node.HasForeignSlivers)
            return null;
        lock (_lock)
        {
            // Read RepairedStore first, and the cursor second. The node writes them in the opposite order, so this code never sees a new
            // store id with an old cursor.
            Guid? examined = node.Shards.RepairedStore;
            RepairCursor cursor = healers.For(node).Repair.Cursor;
            bool isCurrent = examined == node.Store.StoreId, waits = WaitsForShards(node);
            bool isLost = examined is null ? IsBlank(node) : !isCurrent || cursor is { OwedUntil: > 0, Lacking.IsEmpty: false };
            bool isComplete = isCurrent && !waits && HoldsShare(node, cursor);
            if (isLost || waits || HasLostDisk(node))
                _afterLoss.Add(node.Name);
            else if (isComplete)
                _afterLoss.Remove(node.Name);
            if (isComplete || !_afterLoss.Contains(node.Name))
                return null;
            long percent = isCurrent && cursor.Left > 0 ? 100 * cursor.Done / (cursor.Done + cursor.Left) : 0;
            return new RebuildBody((int)percent, healers.For(node).Backlog, waits);
        }
    }

    private bool HoldsShare(LocalNode node, RepairCursor cursor) => cursor.Left == 0
        && cursor.Shards.SetEquals(ListShards(node))
        && cursor.Shards.All(shard => node.Shards.Find(shard) is not { MissingCount: > 0 });

    private bool HasLostDisk(LocalNode node) =>
        parts.Disks?.All.Any(disk => disk.State is DiskBody.Failed or DiskBody.Missing && disk.Known.Nodes.Contains(node.Name)) == true;

    private bool IsBlank(LocalNode node) =>
        !ListShards(node).IsEmpty && node.Store.GetStatistics().Blobs == 0 && replica.Read(static machine => machine.CertifiedCount > 0);

    /// <summary>
    /// Returns whether a node is no longer assigned any shards. Always false for retired nodes, and for servers without <c>--disks</c>.
    /// </summary>
    private bool WaitsForShards(LocalNode node) => parts.Disks is not null && replica.Position > 0 && ListShards(node).IsEmpty
        && replica.Read(machine => machine.Nodes().FirstOrDefault(known => known.Name == node.Name))
            is { IsRetired: false, LastSyncDone.Value: > 0 };

    private ImmutableArray<ShardIndex> ListShards(LocalNode node) => replica.Position == 0 ? [] : committees.ShardsOf(node.Name);
}
