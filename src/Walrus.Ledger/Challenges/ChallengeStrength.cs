using Walrus.Core.Parameters;

namespace Walrus.Ledger.Challenges;

/// <summary>The thresholds of a challenge, which determine the cheating that it detects. All weights are shard counts.</summary>
internal static class ChallengeStrength
{
    /// <summary>
    /// Returns the base-10 logarithm of the probability that a node passes although it stores only some of its blobs. The probability is
    /// about <c>e^(−K(1−q))</c>. The result is for display only.
    /// </summary>
    /// <param name="heldFraction">The fraction of its blobs that the node stores (q), from 0 to 1.</param>
    /// <param name="windows">The number of windows (K).</param>
    public static double Log10PassProbability(double heldFraction, int windows)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(heldFraction);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(heldFraction, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(windows);
        return -windows * (1 - heldFraction) / Math.Log(10);
    }

    /// <summary>
    /// Checks whether enough members dispute a shard to refute it, meaning that the other members no longer form a quorum.
    /// </summary>
    /// <param name="disputing">The total weight of the members that dispute the shard.</param>
    /// <param name="shards">The number of shards (n).</param>
    public static bool IsRefuted(int disputing, int shards) => disputing > ShardWeights.MaxFaulty(shards);

    /// <summary>Whether a node fails the challenge: fewer than half of its shards are proven.</summary>
    public static bool IsFailing(int proven, int weight) => 2L * proven < weight;
}
