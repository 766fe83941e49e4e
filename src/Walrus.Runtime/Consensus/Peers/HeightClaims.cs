using Walrus.Core.Parameters;

namespace Walrus.Runtime.Consensus.Peers;

/// <summary>One member's claim about the ledger's height.</summary>
/// <param name="Weight">The member's number of shards.</param>
/// <param name="Decided">The height of the member's last block.</param>
/// <param name="Bound">The highest block that the member may have precommitted, or null if it has lost its signing record.</param>
internal readonly record struct HeightClaim(int Weight, ulong Decided, ulong? Bound);

/// <summary>
/// Derives the ledger's height from the members' claims. Every block needs precommits from a quorum, so a block cannot have been decided if
/// members with more than a third of the shards have not precommitted it.
/// </summary>
internal sealed class HeightClaims(int shards)
{
    private readonly List<HeightClaim> _claims = [];

    /// <summary>The height of the last block that at least one honest member has.</summary>
    public ulong Proven
    {
        get
        {
            int weight = 0;
            return _claims.OrderByDescending(static claim => claim.Decided)
                .FirstOrDefault(claim => ShardWeights.HasOneCorrect(weight += claim.Weight, shards)).Decided;
        }
    }

    /// <summary>
    /// The height that a process must reach to be up to date, or null if too few members have responded. Only the lowest claims that form a
    /// quorum count, so that a minority cannot change the target. Without a quorum, all claims count.
    /// </summary>
    public ulong? Target
    {
        get
        {
            int weight = 0;
            HeightClaim[] counted = [.. _claims.Where(static claim => claim.Bound is not null).OrderBy(static claim => claim.Bound)
                .TakeWhile(claim => !ShardWeights.IsQuorum((weight += claim.Weight) - claim.Weight, shards))];
            return ShardWeights.HasOneCorrect(counted.Sum(static claim => claim.Weight), shards) ? counted[^1].Bound : null;
        }
    }

    /// <summary>Whether a quorum has responded, in which case these claims override earlier ones.</summary>
    public bool HasQuorum => ShardWeights.IsQuorum(_claims.Sum(static claim => claim.Weight), shards);

    /// <summary>Whether a quorum of members has only the genesis block.</summary>
    public bool HasNoBlocks =>
        ShardWeights.IsQuorum(_claims.Where(static claim => claim.Decided == 0).Sum(static claim => claim.Weight), shards);

    /// <summary>
    /// Whether the target is a block that some members have voted for but none has decided. This stays true while the ledger is halted.
    /// </summary>
    public bool IsTargetUndecided => Target is { } target && target - 1 == _claims.Max(static claim => claim.Decided);

    public void Add(HeightClaim claim) => _claims.Add(claim);

    /// <summary>
    /// Returns whether a quorum has precommitted nothing after this block, in which case further responses do not matter.
    /// </summary>
    public bool EndAt(ulong height) =>
        ShardWeights.IsQuorum(_claims.Where(claim => claim.Bound <= height).Sum(static claim => claim.Weight), shards);
}
