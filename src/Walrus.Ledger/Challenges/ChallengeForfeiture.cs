using System.Collections.Immutable;
using System.Numerics;
using Walrus.Ledger.Epochs;

namespace Walrus.Ledger.Challenges;

/// <summary>A member's reward share for the ending epoch, and the number of its shards that are proven (at most its weight).</summary>
internal readonly record struct ProvenShare(RewardShare Share, int Proven);

/// <summary>
/// The division of an epoch's rewards when some shards fail the storage challenge (proof of storage 5). The rewards for those shards are
/// burned in addition to the regular burn, so that no member gains from another's failure. In FROST, <c>bucket = Burned + Σ Paid +
/// Forfeited + Carried</c>.
/// </summary>
/// <param name="Burned">The regular burn, which applies to every bucket.</param>
/// <param name="Paid">The amount paid to each member for its proven shards.</param>
/// <param name="Lost">The amount burned for each member's unproven shards.</param>
/// <param name="Carried">The rounding remainder for the next bucket, computed as if all shards were proven.</param>
internal sealed record ChallengeForfeiture(ulong Burned, ImmutableArray<ulong> Paid, ImmutableArray<ulong> Lost, ulong Carried)
{
    /// <summary>The total amount burned for unproven shards.</summary>
    public ulong Forfeited => Lost.Aggregate(0UL, static (sum, lost) => sum + lost);

    /// <summary>Deducts the burn and divides the rest among <paramref name="members"/>, in their order.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A member's proven shard count is negative or exceeds its weight.</exception>
    public static ChallengeForfeiture Of(ulong bucket, ulong usedCapacity, IReadOnlyList<ProvenShare> members)
    {
        BucketSplit full = BucketSplit.Of(bucket, usedCapacity, [.. members.Select(static member => member.Share)]);
        BigInteger total = BucketSplit.TotalValue(usedCapacity, members.Select(static member => member.Share));
        ulong rest = bucket - full.Burned;
        ImmutableArray<ulong> paid = [.. members.Select(member => PaidTo(member, usedCapacity, rest, total))];
        return new ChallengeForfeiture(full.Burned, paid, [.. full.Rewards.Zip(paid, static (whole, part) => whole - part)], full.Carried);
    }

    private static ulong PaidTo(ProvenShare member, ulong usedCapacity, ulong rest, BigInteger total)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(member.Proven);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(member.Proven, member.Share.Weight);
        return (ulong)((member.Share with { Weight = member.Proven }).Value(usedCapacity) * rest / total);
    }
}
