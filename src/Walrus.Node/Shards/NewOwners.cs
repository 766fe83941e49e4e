using Microsoft.Extensions.Logging;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;

namespace Walrus.Grains.Nodes.Shards;

/// <summary>
/// Asks the new owners of a node's former shards whether those shards have arrived. The ledger does not show this, because an owner with a
/// full disk attests even if it has not received its new shards (control plane 5.4).
/// </summary>
internal sealed partial class NewOwners(
    LedgerReplica replica, CommitteeDirectory committees, StorageNodeClients clients, NetworkClock clock, ILogger<NewOwners> logger)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>Returns the shards that their owners report as ready.</summary>
    public async Task<ShardIndex[]> ListArrivedAsync(IEnumerable<ShardIndex> shards)
    {
        // Skip this check if the network has independent operators, because their nodes attest only after receiving all their shards. Also,
        // a dishonest operator could give false answers to stop other nodes from deleting their old shards.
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
