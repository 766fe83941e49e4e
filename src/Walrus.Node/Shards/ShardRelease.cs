using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Shards;

/// <summary>Deletes a node's former shards after their new owners have received them (control plane 5.3).</summary>
internal sealed partial class ShardRelease(NewOwners owners, IGrainFactory grains, ILogger<ShardRelease> logger)
{
    /// <param name="restored">The epoch in which the ledger was last restored from a backup, or zero.</param>
    /// <returns>True if the new owners have received all the shards.</returns>
    public async Task<bool> ReleaseAsync(LocalNode node, ShardIndex[] shards, Epoch restored)
    {
        bool hasDeleted = false;
        ShardIndex[] arrived = await owners.ListArrivedAsync(shards);
        foreach (ShardIndex shard in arrived)
        {
            try
            {
                hasDeleted |= await grains.GetGrain<ISliverGrain>(SliverGrainKey.Of(node.Name, shard)).ReleaseAsync(restored);
            }
            catch (StoreUnwritableException exception)
            {
                // Only log the failure, so that a failed deletion does not prevent the node from attesting.
                LogRefused(logger, node.Name, shard, exception.Message);
            }
        }

        if (hasDeleted)
            await node.Store.FlushAsync();
        return arrived.Length == shards.Length;
    }

    [LoggerMessage(1, LogLevel.Warning, "Node {Node} cannot delete its former shard {Shard}, and tries again in the next epoch: {Why}")]
    private static partial void LogRefused(ILogger logger, string node, ShardIndex shard, string why);
}
