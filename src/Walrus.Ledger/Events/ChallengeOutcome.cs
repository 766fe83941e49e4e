using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>The reason why a shard is not proven.</summary>
public enum UnprovenReason : byte
{
    /// <summary>The shard's node did not commit to answers for the shard.</summary>
    NotCommitted = 0,

    /// <summary>More than f shards dispute the answers.</summary>
    Refuted = 1,
}

/// <summary>A shard that is not proven.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Reason">The reason why the shard is not proven.</param>
public readonly record struct UnprovenShard(ShardIndex Shard, UnprovenReason Reason) : IBcs<UnprovenShard>
{
    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.U16(Shard.Value);
        writer.U8((byte)Reason);
    }

    /// <inheritdoc/>
    public static UnprovenShard Read(ref BcsReader reader) => new(new ShardIndex(reader.U16()), ReadReason(reader.U8()));

    private static UnprovenReason ReadReason(byte number) =>
        number <= (byte)UnprovenReason.Refuted
            ? (UnprovenReason)number
            : throw new BcsException($"{number} is not a reason why a shard is unproven.");
}

/// <summary>A member's result in a storage challenge, and its penalty.</summary>
/// <param name="Node">The node.</param>
/// <param name="Proven">The number of the node's shards that are proven.</param>
/// <param name="Unproven">The node's unproven shards, in ascending order.</param>
/// <param name="Forfeited">
/// The FROST that the unproven shards would have earned. It is burned and included in <see cref="EpochRewardsPaid.Burned"/>.
/// </param>
/// <param name="Penalty">The additional FROST that was taken from the node's commission and its stakers' rewards, and burned.</param>
[BcsRecord]
public sealed partial record ChallengeOutcome(
    ObjectId Node, ushort Proven, ImmutableArray<UnprovenShard> Unproven, ulong Forfeited, ulong Penalty)
    : IBcs<ChallengeOutcome>;
