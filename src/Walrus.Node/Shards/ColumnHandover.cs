using System.Collections.Concurrent;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Nodes;

namespace Walrus.Node.Shards;

/// <summary>
/// Tracks which column blobs of a node's former shards their new owners have confirmed. An attestation is not enough, because a node
/// attests without the column blobs that it cannot recover. This class is thread-safe.
/// </summary>
internal sealed class ColumnHandover
{
    private readonly ConcurrentDictionary<ShardIndex, FormerShard> _shards = new();
    private bool _hasNewlyConfirmed;

    public FormerShard[] Unconfirmed => [.. _shards.Values.Where(static shard => !shard.IsConfirmed)];

    /// <summary>
    /// Whether the node hands over its outgoing shards one epoch early, to free their space sooner. It does so if its disk was full or
    /// unwritable when the epoch began.
    /// </summary>
    public bool IsUrgent { get; private set; }

    /// <summary>Why the node cannot finish handing over the shards that it no longer owns, or null if nothing is in the way.</summary>
    public string? Obstacle { get; set; }

    /// <summary>
    /// Updates the list of the node's former shards for a new epoch. A transferred shard stays in the list, because deleting its data can
    /// take a long time.
    /// </summary>
    /// <param name="urgent">The reassigned shards that the node must hand over in this epoch instead of the next.</param>
    public void Track(ShardPlan plan, ulong nextEventPosition, params IEnumerable<ShardIndex> urgent)
    {
        foreach (ShardIndex shard in _shards.Keys.Except(plan.Old))
        {
            if (!IsConfirmed(shard) || plan.Owned.Contains(shard) || plan.Lost.Contains(shard))
                _shards.TryRemove(shard, out _);
        }

        foreach (ShardIndex shard in plan.Old.Union(urgent))
            _shards.TryAdd(shard, new FormerShard(shard, nextEventPosition));
        IsUrgent = plan.Lost.Any(_shards.ContainsKey);
    }

    public bool IsConfirmed(ShardIndex shard) => _shards.GetValueOrDefault(shard) is { IsConfirmed: true };

    public void Confirm(FormerShard[] shards)
    {
        Array.ForEach(shards, static shard => shard.IsConfirmed = true);
        Volatile.Write(ref _hasNewlyConfirmed, true);
    }

    /// <summary>Returns whether any shard was confirmed since the last call.</summary>
    public bool TakeNewlyConfirmed() => Interlocked.Exchange(ref _hasNewlyConfirmed, false);
}

/// <summary>The progress of the handover of one shard.</summary>
internal sealed class FormerShard(ShardIndex index, ulong end)
{
    public ShardIndex Index => index;

    /// <summary>Blobs that were certified from this event position on were uploaded to a later owner.</summary>
    public ulong End => end;

    /// <summary>The event position before which all column blobs are confirmed.</summary>
    public ulong Position { get; set; }

    public bool IsConfirmed { get; set; }
}
