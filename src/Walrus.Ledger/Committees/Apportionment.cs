using Walrus.Ledger.Errors;

namespace Walrus.Ledger.Committees;

/// <summary>Converts stakes to shard counts with the D'Hondt method, with or without a cap (control plane 4.2).</summary>
internal static class Apportionment
{
    private const int NodesForFixedCap = 20;

    /// <summary>
    /// Returns the maximum number of shards that a single node may get when there are <paramref name="nodes"/> candidates.
    /// </summary>
    public static int Cap(int nodes, int shards) =>
        nodes >= NodesForFixedCap ? shards / 10 : (20 * shards + 10 * nodes - 1) / (10 * nodes);

    /// <summary>Returns each candidate's shard count, in the order of <paramref name="stakes"/>. That order also breaks ties.</summary>
    /// <exception cref="LedgerException"><c>ENoStake</c>, or <c>EPopFromEmptyHeap</c> if the cap leaves shards unassigned.</exception>
    public static int[] Apportion(IReadOnlyList<ulong> stakes, int shards) => Apportion(stakes, shards, isCapped: true);

    /// <summary>
    /// Returns each candidate's shard count under <see cref="Networks.Feature.OpenNetwork"/>. Ties are broken by the larger stake and then
    /// by the earlier position, so that splitting a stake never wins a tie that the whole stake would lose.
    /// </summary>
    /// <exception cref="LedgerException"><c>ENoStake</c>.</exception>
    public static int[] ApportionWithoutCap(IReadOnlyList<ulong> stakes, int shards)
    {
        int[] positions = [.. Enumerable.Range(0, stakes.Count).OrderByDescending(position => stakes[position])];
        int[] counts = Apportion([.. positions.Select(position => stakes[position])], shards, isCapped: false);
        // Sorting by position puts the counts back into the order of the stakes.
        Array.Sort(positions, counts);
        return counts;
    }

    private static int[] Apportion(IReadOnlyList<ulong> stakes, int shards, bool isCapped)
    {
        UInt128 total = 0;
        foreach (ulong stake in stakes)
            total += stake;
        LedgerException.Require(total > 0, Reason.ENoStake);
        int cap = isCapped ? Cap(stakes.Count, shards) : shards;
        // Start each node at its stake divided by the Hagenbach-Bischoff quota, which is a lower bound on its final shard count.
        UInt128 quota = total / (UInt128)(shards + 1) + 1;
        int[] counts = [.. stakes.Select(stake => (int)UInt128.Min(stake / quota, (UInt128)cap))];
        DistributeRest(stakes, counts, cap, shards - counts.Sum());
        return counts;
    }

    private static void DistributeRest(IReadOnlyList<ulong> stakes, int[] counts, int cap, int rest)
    {
        PriorityQueue<int, Claim> claims = new();
        for (int i = 0; i < counts.Length; i++)
        {
            if (counts[i] < cap)
                claims.Enqueue(i, new Claim(stakes[i], counts[i] + 1, i));
        }

        for (; rest > 0; rest--)
        {
            if (!claims.TryDequeue(out int winner, out _))
                throw new LedgerException(Reason.EPopFromEmptyHeap);
            counts[winner]++;
            if (counts[winner] < cap)
                claims.Enqueue(winner, new Claim(stakes[winner], counts[winner] + 1, winner));
        }
    }

    /// <summary>
    /// A candidate's claim to its next shard, which is stake / divisor. Larger claims come first, and ties go to the earlier position.
    /// </summary>
    private readonly record struct Claim(ulong Stake, int Divisor, int Position) : IComparable<Claim>
    {
        public int CompareTo(Claim other)
        {
            // Cross-multiply to compare the quotients exactly.
            int order = ((UInt128)other.Stake * (UInt128)Divisor).CompareTo((UInt128)Stake * (UInt128)other.Divisor);
            return order != 0 ? order : Position.CompareTo(other.Position);
        }
    }
}
