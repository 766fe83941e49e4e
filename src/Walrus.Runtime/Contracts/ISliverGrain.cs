using Orleans.Concurrency;
using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Contracts;

/// <summary>
/// Represents one shard at one storage node, and runs on that node's silo. The grain key is <c>node-name/shard</c>
/// (<see cref="SliverGrainKey"/>). The grain owns the shard's transfer, recovery, challenge answers and deletion. Requests read the shard's
/// state from the node's memory without calling the grain. Only the node's own process calls it.
/// </summary>
[Alias("walrus.sliver"), GrainInterfaceType("walrus.sliver")]
internal interface ISliverGrain : IGrainWithStringKey
{
    /// <summary>
    /// Has the shard look for a blob's sliver pair in the store. If the blob is certified and the pair is missing, the shard schedules its
    /// recovery, and counts the blob as backlog until then.
    /// </summary>
    [Alias("lacks")]
    Task RecheckAsync(BlobId blob);

    /// <summary>Writes the shard's response to a round into the table, unless it is there already or the epoch is over.</summary>
    [Alias("answer"), AlwaysInterleave, ResponseTimeout("00:10:00")]
    Task AnswerAsync(Epoch epoch, byte round);

    /// <summary>
    /// Deletes a shard that is no longer assigned to the node, unless it is still needed. Returns whether it was deleted. The caller must
    /// flush the store.
    /// </summary>
    /// <param name="restored">The epoch in which the ledger was last restored from a backup, or zero.</param>
    [Alias("release"), ResponseTimeout("01:00:00")]
    Task<bool> ReleaseAsync(Epoch restored);
}

/// <summary>The state of a shard.</summary>
public enum ShardStatus
{
    /// <summary>The node does not know the shard.</summary>
    Unknown,

    /// <summary>The shard has all its data.</summary>
    Ready,

    /// <summary>The shard is being copied from its previous owner.</summary>
    InTransfer,

    /// <summary>Slivers are being rebuilt from other nodes.</summary>
    InRecovery,
}

/// <summary>The state of one shard at one node.</summary>
/// <param name="Shard">The shard's index.</param>
/// <param name="Status">The shard's status.</param>
/// <param name="Missing">The number of certified blobs whose sliver pair is missing.</param>
[GenerateSerializer, Immutable, Alias("walrus.shard-report")]
public sealed record ShardReport([property: Id(0)] ShardIndex Shard, [property: Id(1)] ShardStatus Status, [property: Id(2)] int Missing);

/// <summary>Formats and parses the key of an <see cref="ISliverGrain"/>, which is the node's name, a slash and the shard index.</summary>
internal static class SliverGrainKey
{
    /// <summary>Returns the grain key for a shard at a node.</summary>
    public static string Of(string node, ShardIndex shard) => $"{node}/{shard}";

    /// <summary>Parses a grain key into the node's name and the shard index.</summary>
    /// <exception cref="FormatException">The key is not of this form.</exception>
    public static (string Node, ShardIndex Shard) Parse(string key)
    {
        int slash = key.LastIndexOf('/');
        if (slash < 1 || !ushort.TryParse(key.AsSpan(slash + 1), out ushort shard))
            throw new FormatException($"'{key}' is not node/shard.");
        return (key[..slash], new ShardIndex(shard));
    }
}
