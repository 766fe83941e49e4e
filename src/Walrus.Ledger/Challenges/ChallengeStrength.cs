using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Ledger.Challenges;

/// <summary>The security thresholds of a challenge, which determine the cheating that it detects. All weights are shard counts.</summary>
/// <param name="FreezeWeight">The weight of acknowledgements that is required before the seed may be published.</param>
/// <param name="CertificateWeight">The weight of verdicts that is required to prove a shard.</param>
/// <param name="SymbolsToRebuild">The number of symbols that is needed to rebuild a discarded primary sliver.</param>
/// <param name="SymbolsInReach">
/// The maximum number of symbols that a cheater can get from accomplices and from correct nodes that have not paused yet.
/// </param>
public sealed record ChallengeStrength(int FreezeWeight, int CertificateWeight, int SymbolsToRebuild, int SymbolsInReach)
{
    /// <summary>
    /// Returns the thresholds for <paramref name="shards"/> shards. A cheater cannot obtain enough symbols to rebuild a sliver.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The shard count is not valid for a network.</exception>
    [Obsolete("Nodes neither acknowledge nor certify a challenge: they commit, and dispute. Use IsRefuted.")]
    public static ChallengeStrength Of(int shards)
    {
        int quorum = ShardWeights.MinCorrect(shards);
        int faulty = ShardWeights.MaxFaulty(shards);
        return new ChallengeStrength(quorum, quorum, new RedStuffParameters(shards).SymbolsPerSliver(Axis.Primary), faulty - 1 + faulty);
    }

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
