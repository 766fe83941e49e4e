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
        // With independent operators, trust the ledger and treat every shard as received. Their nodes report to the ledger only after all
        // their shards have arrived. If we asked the owners, a dishonest one could answer "not ready" to make us keep our old shards.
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
