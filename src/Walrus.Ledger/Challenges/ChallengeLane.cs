using System.Globalization;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Challenges;

/// <summary>
/// An input to the hash that determines a window's start. All shards use lane 0, so they are challenged on the same blobs.
/// </summary>
public readonly record struct ChallengeLane(ushort Value)
{
    /// <summary>Returns the lane of a shard when there are <paramref name="lanes"/> lanes: <c>s mod G</c>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The number of lanes is less than 1.</exception>
    [Obsolete("All shards are in lane 0.")]
    public static ChallengeLane Of(ShardIndex shard, int lanes)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(lanes);
        return new ChallengeLane((ushort)(shard.Value % lanes));
    }

    /// <summary>Returns the lane as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
