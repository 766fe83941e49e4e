using Microsoft.Extensions.Logging;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Shards;

/// <summary>
/// Asks the new owners of a node's former shards whether the data has arrived. The ledger cannot tell, because a node with a full disk may
/// report that it is ready before it has the data (specification: control plane 5.4).
/// </summary>
internal sealed partial class NewOwners(
    LedgerReplica replica, CommitteeDirectory committees, StorageNodeClients clients, NetworkClock clock, ILogger<NewOwners> logger)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>Returns the shards that their owners report as ready.</summary>
    public async Task<ShardIndex[]> ListArrivedAsync(IEnumerable<ShardIndex> shards)
    {
        // Skip this check in a network of independent operators, because a dishonest one could answer "not ready" forever. The ledger is
        // enough there, because such nodes report ready only after all their shards have arrived.
        if (replica.OrdersByCommittee)
            return [.. shards];
        CommitteeSnapshot committee = committees.Current;
        using CancellationTokenSource timeout = new(Patience, clock.Underlying);
        IEnumerable<ShardIndex>[] arrived =
            await Task.WhenAll(shards.GroupBy(committee.HolderOf).Select(owned => AskAsync(owned.Key, owned, timeout.Token)));
        return [.. arrived.SelectMany(static some => some).Order()];
    }

    private async Task<IEnumerable<ShardIndex>> AskAsync(CommitteeMember owner, IEnumerable<ShardIndex> shards, CancellationToken timeout)
    {
        try
        {
            NodeHealth health = await clients.For(owner).GetHealthAsync(detailed: true, timeout);
            return shards.Intersect(
                from shard in health.ShardDetail?.Owned ?? [] where shard.Status == ShardHealthStatus.Ready select shard.Shard);
        }
        catch (Exception ex) when (ex is StorageNodeException or OperationCanceledException)
        {
            LogSilent(logger, owner.Name, ex.Message);
            return [];
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Node {Owner} does not respond, so the former owners of its shards keep their copies: {Why}")]
    private static partial void LogSilent(ILogger logger, string owner, string why);
}
