using Walrus.Runtime.Consensus.Peers;

namespace Walrus.Network.Tests.Runtime.Consensus;

/// <summary>
/// The tests use four members with 25 shards each. A negative height represents a member that has lost its signing record.
/// </summary>
public sealed class HeightClaimsTests
{
    [Theory]
    [InlineData(new[] { 7 }, null, 0)]
    [InlineData(new[] { 7, 9 }, 9, 7)]
    [InlineData(new[] { -7, 9 }, null, 7)]
    [InlineData(new[] { -1, -1, 9, 9 }, 9, 9)]
    [InlineData(new[] { 7, 7, 9 }, 9, 7)]
    [InlineData(new[] { 7, 7, 7, 1_000_000 }, 7, 7)]
    [InlineData(new[] { 0, 0, 9, 9 }, 9, 9)]
    public void Target_height_needs_claims_from_over_a_third_of_the_shards_and_ignores_a_minority(int[] heights, int? target, int proven)
    {
        HeightClaims claims = new(shards: 100);
        foreach (int height in heights)
            claims.Add(new HeightClaim(Weight: 25, (ulong)Math.Abs(height), height < 0 ? null : (ulong)height));
        Assert.Equal(((ulong?)target, (ulong)proven), (claims.Target, claims.Proven));
    }

    [Fact]
    public void Target_height_includes_a_precommitted_block_that_may_be_decided_elsewhere()
    {
        HeightClaims claims = new(shards: 100);
        claims.Add(new HeightClaim(Weight: 25, Decided: 7, Bound: 7));
        claims.Add(new HeightClaim(Weight: 25, Decided: 7, Bound: 8));
        Assert.Equal((8UL, 7UL, false), (claims.Target, claims.Proven, claims.EndAt(8)));
        Assert.Equal((true, false), (claims.IsTargetUndecided, claims.HasQuorum));

        claims.Add(new HeightClaim(Weight: 25, Decided: 8, Bound: 8));
        Assert.Equal((false, true), (claims.IsTargetUndecided, claims.HasQuorum));
    }
}
