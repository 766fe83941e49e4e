using Walrus.Core.Parameters;

namespace Walrus.Grains.Consensus;

/// <summary>How far one member says that the ledger is.</summary>
/// <param name="Weight">Its shards.</param>
/// <param name="Decided">Its last block.</param>
/// <param name="Bound">It has precommitted no later block. Null if it cannot tell, because it has lost its signing record.</param>
internal readonly record struct HeightClaim(int Weight, ulong Decided, ulong? Bound);

/// <summary>
/// What follows from the members' answers. Every block needs the precommits of a quorum, so no block is decided that members with more
/// than a third of the shards have not precommitted.
/// </summary>
internal sealed class HeightClaims(int shards)
{
    private readonly List<HeightClaim> _claims = [];

    /// <summary>The last block that at least one honest member has.</summary>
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
    /// A process with this block is current; null if too few have answered. With a quorum of answers, the lowest count, so that no
    /// minority can move it. With fewer, all of them count.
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

    /// <summary>Whether so many have answered that their claims overrule earlier ones.</summary>
    public bool HasQuorum => ShardWeights.IsQuorum(_claims.Sum(static claim => claim.Weight), shards);

    /// <summary>Whether a quorum has no block after the genesis.</summary>
    public bool HasNoBlocks =>
        ShardWeights.IsQuorum(_claims.Where(static claim => claim.Decided == 0).Sum(static claim => claim.Weight), shards);

    /// <summary>Whether the target is a block that some have voted for and none has. In a halt, it stays that way.</summary>
    public bool IsTargetUndecided => Target is { } target && target - 1 == _claims.Max(static claim => claim.Decided);

    public void Add(HeightClaim claim) => _claims.Add(claim);

    /// <summary>Whether a quorum has precommitted nothing after this block, so that further answers do not matter.</summary>
    public bool EndAt(ulong height) =>
        ShardWeights.IsQuorum(_claims.Where(claim => claim.Bound <= height).Sum(static claim => claim.Weight), shards);
}
