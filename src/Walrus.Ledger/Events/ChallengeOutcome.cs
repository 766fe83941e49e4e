using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Events;

/// <summary>Why a shard is not proven.</summary>
public enum UnprovenReason : byte
{
    /// <summary>Its node did not commit to answers for it.</summary>
    NotCommitted = 0,

    /// <summary>More than f shards dispute the answers.</summary>
    Refuted = 1,
}

/// <summary>A shard that is not proven.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Reason">Why.</param>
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
/// <param name="Proven">How many of its shards are proven.</param>
/// <param name="Unproven">The others, ascending.</param>
/// <param name="Forfeited">FROST that they would have earned; burned, and counted in <see cref="EpochRewardsPaid.Burned"/>.</param>
/// <param name="Penalty">FROST that it paid beyond, out of its commission and its stakers' rewards; burned.</param>
[BcsRecord]
public sealed partial record ChallengeOutcome(
    ObjectId Node, ushort Proven, ImmutableArray<UnprovenShard> Unproven, ulong Forfeited, ulong Penalty)
    : IBcs<ChallengeOutcome>;
