namespace Walrus.Core.Parameters;

/// <summary>
/// The fault and quorum thresholds for n shards. All components use the same thresholds as the ledger. The weight <c>w</c> is a number of
/// shards.
/// </summary>
internal static class ShardWeights
{
    /// <summary>Returns f = floor((n - 1) / 3), the largest number of shards that may be Byzantine.</summary>
    public static int MaxFaulty(int shards) => (shards - 1) / 3;

    /// <summary>Returns n - f, the smallest weight that is a quorum.</summary>
    public static int MinCorrect(int shards) => shards - MaxFaulty(shards);

    /// <summary>Returns whether <paramref name="weight"/> is a quorum, which is more than two thirds of the shards (3w ≥ 2n + 1).</summary>
    public static bool IsQuorum(int weight, int shards) => 3L * weight >= 2L * shards + 1;

    /// <summary>Returns whether any set of shards with this <paramref name="weight"/> includes a correct node (3w ≥ n + 1).</summary>
    public static bool HasOneCorrect(int weight, int shards) => 3L * weight >= shards + 1L;
}
