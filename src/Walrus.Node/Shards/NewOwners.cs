using Microsoft.Extensions.Logging;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;

namespace Walrus.Grains.Nodes.Shards;

/// <summary>
/// Checks whether the new owners of a node's former shards have received those shards. It asks the owners directly, because the ledger can
/// be wrong: an owner with a full disk tells the ledger that it is ready even without its new shards (control plane 5.4).
/// </summary>
internal sealed partial class NewOwners(
    LedgerReplica replica, CommitteeDirectory committees, StorageNodeClients clients, NetworkClock clock, ILogger<NewOwners> logger)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>Returns the shards that their owners report as ready.</summary>
    public async Task<ShardIndex[]> ListArrivedAsync(IEnumerable<ShardIndex> shards)
    {
        // Do not ask the new owners if the network has independent operators. In such a network, a node tells the ledger that it is ready
        // only after receiving all its shards. Asking would also let a dishonest owner lie to stop other nodes from deleting their old
        // shards.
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
        catch (Exception failure) when (failure is StorageNodeException or OperationCanceledException)
        {
            LogSilent(logger, owner.Name, failure.Message);
            return [];
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Node {Owner} does not respond, so the former owners of its shards keep their copies: {Why}")]
    private static partial void LogSilent(ILogger logger, string owner, string why);
}
