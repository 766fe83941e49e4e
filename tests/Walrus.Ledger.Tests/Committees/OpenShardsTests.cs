using CsCheck;
using static Walrus.Ledger.Tests.Support.OpenLedger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Tests.Support;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Committees;

/// <summary>Checks that shards are proportional to stake in an open network.</summary>
public sealed class OpenShardsTests
{
    // Small stakes produce ties, and are negligible next to large stakes.
    private static readonly Gen<ulong> Stake = Gen.OneOf(Gen.ULong[1, 12], Gen.ULong[1, 100_000], Gen.ULong[1, Genesis.Supply / 150]);
    private static readonly Gen<ulong[]> Stakes = Gen.OneOf(Gen.ULong[1, 12].Array[1, 8], Stake.Array[1, 75]);
    private static readonly Gen<int> Shards = Gen.OneOf(Gen.Int[4, 20], Gen.Int[4, 1000]);

    [Fact]
    public void A_group_of_nodes_gets_at_most_its_proportional_share_of_shards_plus_rounding() => Gen.Select(Stakes, Stakes, Shards).ForAll(
        (own, others, shards) =>
        {
            int[] counts = Apportionment.ApportionWithoutCap([.. own, .. others], shards);
            (UInt128 stake, UInt128 won) = (Sum(own), (UInt128)counts[..own.Length].Sum());
            Assert.Equal(shards, counts.Sum());
            Assert.True(won * (stake + Sum(others)) <= stake * (UInt128)(shards + others.Length), $"They won {won} of {shards} shards.");
        },
        iter: 3000);

    /// <summary>Tests the worst case, in which the whole stake is last in the tie-breaking order and the split stakes are first.</summary>
    [Fact]
    public void Splitting_a_stake_never_gains_a_shard() => Gen.Select(Stakes, Stakes, Shards).Where(static draw => draw.Item1.Length > 1)
        .ForAll(
            (parts, others, shards) =>
            {
                int whole = Apportionment.ApportionWithoutCap([.. others, (ulong)Sum(parts)], shards)[^1];
                int split = Apportionment.ApportionWithoutCap([.. parts, .. others], shards)[..parts.Length].Sum();
                Assert.True(split <= whole, $"The parts won {split} shards, the whole {whole}.");
            },
            iter: 3000);

    [Fact]
    public void A_tie_goes_to_the_larger_stake_and_then_to_the_earlier_position()
    {
        Assert.Equal([0, 2], Apportionment.ApportionWithoutCap([1, 2], shards: 2));
        Assert.Equal([2, 1, 1], Apportionment.ApportionWithoutCap([5, 5, 5], shards: 4));
    }

    [Fact]
    public void Without_candidates_the_selection_aborts() =>
        Assert.Equal(Reason.ENoStake, Assert.Throws<LedgerException>(() => Apportionment.ApportionWithoutCap([], shards: 10)).Reason);

    [Theory]
    [InlineData(false, 36)]
    [InlineData(true, 0)]
    public void Nodes_with_tiny_stakes_get_shards_only_while_shards_per_node_are_capped(bool isOpen, int taken)
    {
        TestLedger ledger = isOpen ? Found() : new TestLedger(shards: 100);
        ObjectId[] dust = [.. Enumerable.Range(50, 9).Select(key => ledger.Join((ulong)key, Wal))];
        ledger.EndVoting();
        Assert.Empty(Ledger.Invariants.CommitteeInvariants.CheckSelection(ledger.Machine.State));
        ledger.NextEpoch();
        Assert.Equal(taken, dust.Sum(ledger.ShardsOf));
    }

    [Theory, Scenario]
    [InlineData(false)]
    [InlineData(true)]
    public void Temporary_stakes_cannot_evict_a_committee_member_in_an_open_network(bool isOpen)
    {
        Genesis genesis = Make.WithStakes(Make.Genesis(shards: 100), 1000 * Wal);
        TestLedger ledger = new(isOpen ? genesis.With(Feature.OpenNetwork) : genesis);
        ObjectId[] dust = [.. Enumerable.Range(50, ActiveSet.MaxSize).Select(key => ledger.RegisterNode(ledger.Developer, (ulong)key))];
        ObjectId[] brief = [.. dust.Select(node => ledger.Stake(ledger.Developer, node, 1001 * Wal).Id)];
        foreach ((ObjectId node, ObjectId stake) in dust.Zip(brief))
            ledger.Ok(ledger.Developer, new StakeWal(node, Wal), new WithdrawStake(stake));
        Assert.DoesNotContain(ledger.Machine.ActiveSet, entry => entry.Node == ledger.NodeId(0));
        int forecast = ledger.Machine.ForecastCommittee().Find(ledger.NodeId(0))?.Weight ?? 0;

        ledger.EndVoting();
        Assert.Empty(Ledger.Invariants.CommitteeInvariants.CheckSelection(ledger.Machine.State));
        ledger.NextEpoch();
        Assert.Equal(isOpen ? (25, 25) : (0, 0), (forecast, ledger.ShardsOf(ledger.NodeId(0))));
        Assert.Empty(LedgerInvariants.Check(ledger.Machine));
    }

    [Fact]
    public void Fewer_than_nine_shards_per_node_cause_a_warning()
    {
        Assert.Empty(ShardWarnings.Of(Found(shards: 36).Machine));
        Assert.Null(ShardWarnings.Of(Found(shards: 36).Machine.Genesis));
        Assert.Empty(ShardWarnings.Of(new TestLedger(shards: 35).Machine));
        Assert.Null(ShardWarnings.Of(Make.Genesis(shards: 35)));

        LedgerMachine coarse = Found(shards: 35).Machine;
        Assert.StartsWith("4 nodes share 35 shards, fewer than 9 each.", ShardWarnings.Of(coarse.Genesis), StringComparison.Ordinal);
        Assert.Equal([ShardWarnings.Of(coarse.Genesis)!], ShardWarnings.Of(coarse));
    }

    [Fact]
    public void A_node_with_a_third_of_the_shards_causes_a_warning_except_in_tiny_committees()
    {
        Assert.Empty(ShardWarnings.Of(Found(nodes: 3).Machine));
        TestLedger ledger = Found();
        ledger.Stake(ledger.Developer, ledger.NodeId(2), 2 * ledger.Machine.StakeOf(ledger.NodeId(2)));
        Assert.EndsWith(": node-2 (51 of 100).", Assert.Single(ShardWarnings.Of(ledger.Machine)), StringComparison.Ordinal);
    }

    private static UInt128 Sum(ulong[] stakes) => stakes.Aggregate(UInt128.Zero, static (sum, stake) => sum + stake);
}
