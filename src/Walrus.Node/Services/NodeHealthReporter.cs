using Walrus.Client.Health;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Node.Healing;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Disks;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Services;

/// <summary>Builds a node's health report (HTTP API 7.7).</summary>
internal sealed class NodeHealthReporter(LocalNode node, LedgerReplica replica, IGrainFactory grains, TimeProvider time)
{
    private readonly long _started = time.GetTimestamp();

    public async ValueTask<NodeHealth> ReportAsync(bool detailed)
    {
        NodeReport report = await grains.GetGrain<INodeGrain>(node.Name).ReportAsync();
        ulong height = replica.Read(static machine => machine.Head.Height);
        int ready = report.Shards.Count(static shard => shard.Status == ShardStatus.Ready);
        ShardStatusSummary summary = new(
            report.Shards.Length,
            report.Shards.Count(static shard => shard.Status == ShardStatus.Unknown),
            ready,
            report.Shards.Count(static shard => shard.Status == ShardStatus.InTransfer),
            report.Shards.Count(static shard => shard.Status == ShardStatus.InRecovery),
            report.ReadOnly.Length);
        ShardStatusDetail? detail = detailed ? new ShardStatusDetail(
            [.. report.Shards.Select(Describe)],
            [.. report.ReadOnly.Select(static shard => new ShardHealth(shard, ShardHealthStatus.ReadOnly))]) : null;
        ulong pending = (ulong)report.Backlog + (ulong)CountUnchecked(report);
        EventProgress progress = new(report.EventCursor, pending, report.EventCursor == 0 ? null : report.EventCursor - 1);
        return new NodeHealth(
            time.GetElapsedTime(_started), report.Epoch, node.KeyIn(replica).PublicKey.Bytes,
            report.Status, progress, summary, detail, height)
        {
            Problems = [.. FindProblems()],
            VotedHeight = replica.Contact?.FindVoter(node)?.VotedHeight,
        };
    }

    /// <summary>
    /// Counts, up to a limit, the certified blobs that the follower has not checked yet, and that the node may lack. A follower that waits
    /// for a stalled disk reports no failure for a long time, so its blobs are looked up here, unless the node has repairs anyway.
    /// </summary>
    private int CountUnchecked(NodeReport report)
    {
        if (node.FollowingFailure is not null)
            return replica.ListCertified(report.EventCursor, ulong.MaxValue).Take(RepairPass.Window).Count();
        if (report.Backlog > 0 || node.HasForeignSlivers)
            return 0;

        ShardIndex[] shards = [.. report.Shards.Select(static shard => shard.Shard)];
        return NodeHealer.ListMissing(node, replica, report.EventCursor, shards).Count();
    }

    private IEnumerable<string> FindProblems()
    {
        if (replica.IsBehind)
            yield return Problems.CatchingUp.Name;

        // With a single orderer, all nodes share its journal, and the status reports that journal separately.
        if (replica.IsRefilled && replica.JournalTrouble is not null)
            yield return Problems.LedgerStalled.Name;
        if (replica.Contact is { } contact && contact.FindVoter(node) is not { CanVote: true })
            yield return Problems.NotVoting.Name;
        if (node.DiskFailure is not null)
            yield return Problems.NodeDisk.Name;
        if (node.IsDiskHung)
            yield return Problems.DiskHung.Name;
        if (node.Store is ILocalStore { Failure: not null } or MultiDiskStore { Disks.InService: [] })
            yield return Problems.DiskFailed.Name;
        if (node.HasForeignSlivers)
            yield return Problems.NodeForeignData.Name;
    }

    private static ShardHealth Describe(ShardReport shard) => new(shard.Shard, shard.Status switch
    {
        ShardStatus.Ready => ShardHealthStatus.Ready,
        ShardStatus.InTransfer => ShardHealthStatus.InTransfer,
        ShardStatus.InRecovery => ShardHealthStatus.InRecovery,
        _ => ShardHealthStatus.Unknown,
    });
}
