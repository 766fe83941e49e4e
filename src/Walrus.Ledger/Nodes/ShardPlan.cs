using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;

namespace Walrus.Ledger.Nodes;

/// <summary>An immutable description of the changes to one node's shards at the start of an epoch. All sets are sorted.</summary>
internal sealed class ShardPlan
{
    private ShardPlan(
        ImmutableSortedSet<ShardIndex> previous, ImmutableSortedSet<ShardIndex> current, ImmutableSortedSet<ShardIndex> stored)
    {
        Owned = current;
        Gained = current.Except(previous);
        Kept = current.Intersect(previous);
        Lost = previous.Except(current);
        Old = stored.Except(previous).Except(current);
    }

    /// <summary>The node's shards in the new committee, which are the gained and kept shards.</summary>
    public ImmutableSortedSet<ShardIndex> Owned { get; }

    /// <summary>
    /// The shards to sync from their previous owners. If a shard still has data from two epochs ago, only the missing data is transferred.
    /// </summary>
    public ImmutableSortedSet<ShardIndex> Gained { get; }

    /// <summary>The shards that stay with the node.</summary>
    public ImmutableSortedSet<ShardIndex> Kept { get; }

    /// <summary>The shards to lock. They become read-only, and their new owners sync from them.</summary>
    public ImmutableSortedSet<ShardIndex> Lost { get; }

    /// <summary>The shards to delete. The node has data for them, but owns them in neither committee.</summary>
    public ImmutableSortedSet<ShardIndex> Old { get; }

    /// <summary>Creates a node's plan from its sets of shards.</summary>
    /// <param name="previous">The node's shards in the outgoing committee.</param>
    /// <param name="current">The node's shards in the new committee.</param>
    /// <param name="stored">The shards for which the node has data.</param>
    public static ShardPlan Of(IEnumerable<ShardIndex> previous, IEnumerable<ShardIndex> current, IEnumerable<ShardIndex> stored) =>
        new([.. previous], [.. current], [.. stored]);

    /// <summary>Creates a node's plan for the transition between two committees.</summary>
    /// <param name="previous">The outgoing committee, or null if there is none.</param>
    /// <param name="current">The new committee.</param>
    /// <param name="stored">The shards for which the node has data.</param>
    public static ShardPlan Of(ObjectId node, Committee? previous, Committee current, IEnumerable<ShardIndex> stored)
    {
        ArgumentNullException.ThrowIfNull(current);
        return Of(previous?.Find(node)?.Shards ?? [], current.Find(node)?.Shards ?? [], stored);
    }
}
