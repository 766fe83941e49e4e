using System.Collections.Immutable;
using System.Numerics;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Epochs;

/// <summary>The inputs to a member's reward for the ending epoch.</summary>
internal readonly record struct RewardShare(ObjectId Node, int Weight, ulong DenyListSize)
{
    /// <summary>Returns the weight of the member's reward: its shard count times the used bytes that are not on its deny list.</summary>
    public BigInteger Value(ulong usedCapacity) => new BigInteger(usedCapacity - Math.Min(DenyListSize, usedCapacity)) * Weight;
}

/// <summary>
/// The division of an epoch's payments (its bucket) into a burn, rewards and a remainder (control plane 2.6, 7.1). In FROST, <c>bucket =
/// Burned + Σ Rewards + Carried</c>.
/// </summary>
internal sealed record BucketSplit(ulong Burned, ImmutableArray<ulong> Rewards, ulong Carried)
{
    private const uint BurnPercent = 3;

    /// <summary>Returns the part of a bucket that is burned.</summary>
    public static ulong BurnOf(ulong bucket) => (ulong)((UInt128)bucket * BurnPercent / 100);

    /// <summary>Deducts the burn and divides the rest among <paramref name="members"/>, in their order.</summary>
    public static BucketSplit Of(ulong bucket, ulong usedCapacity, IReadOnlyList<RewardShare> members)
    {
        ulong burned = BurnOf(bucket);
        return Divide(bucket - burned, usedCapacity, members) with { Burned = burned };
    }

    /// <summary>Divides the part of a bucket that remains after the burn.</summary>
    public static BucketSplit Divide(ulong rest, ulong usedCapacity, IReadOnlyList<RewardShare> members)
    {
        BigInteger total = TotalValue(usedCapacity, members);
        ImmutableArray<ulong> rewards = [.. members.Select(member => (ulong)(member.Value(usedCapacity) * rest / total))];
        return new BucketSplit(0, rewards, rewards.Aggregate(rest, static (left, reward) => left - reward));
    }

    /// <summary>Returns the sum of all members' reward weights (T), or 1 if the sum is zero.</summary>
    public static BigInteger TotalValue(ulong usedCapacity, IEnumerable<RewardShare> members) =>
        BigInteger.Max(members.Aggregate(BigInteger.Zero, (sum, member) => sum + member.Value(usedCapacity)), BigInteger.One);
}
