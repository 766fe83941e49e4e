using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Tests.Exploration;
using Walrus.Consensus.Tests.Simulation;

namespace Walrus.Consensus.Tests.Committees;

public sealed class ProposerRotationTests
{
    [Theory]
    [InlineData(1, 1, 0)]
    [InlineData(4, 3, 1)]
    [InlineData(6, 5, 1)]
    [InlineData(100, 67, 33)]
    [InlineData(1000, 667, 333)]
    public void Quorum_is_above_two_thirds_and_MaxFaulty_is_below_one_third(int shards, int quorum, int faulty) =>
        Assert.Equal((quorum, faulty), (Committee(shards).Quorum, Committee(shards).MaxFaulty));

    [Fact]
    public void Turns_are_proportional_to_weight_and_each_round_has_a_different_proposer()
    {
        int[] weights = [50, 1, 19, 30], turns = new int[4];
        ProposerRotation rotation = ProposerRotation.Start(Committee(weights), 0);
        for (int height = 0; height < 100; height++)
        {
            turns[rotation.ProposerOf(0)]++;
            Assert.Equal([0, 1, 2, 3], Enumerable.Range(0, 4).Select(rotation.ProposerOf).Order());
            rotation = Decide(rotation, round: 0, timestampMs: 0, duringChallenge: true);
        }

        Assert.Equal(weights, turns);
    }

    [Fact]
    public void The_proposer_changes_once_when_four_or_more_seconds_have_passed()
    {
        ProposerRotation first = ProposerRotation.Start(Committee(1, 1, 1, 1), 0);
        Assert.Equal(first.ProposerOf(0), Decide(first, 0, 3999).ProposerOf(0));
        Assert.Equal(first.ProposerOf(1), Decide(first, 0, 4000).ProposerOf(0));
        Assert.Equal(first.ProposerOf(1), Decide(first, 0, 16_000).ProposerOf(0));
    }

    [Fact]
    public void Two_offline_members_out_of_seven_cause_two_failed_rounds_every_two_minutes()
    {
        ProposerRotation rotation = ProposerRotation.Start(Committee(15, 15, 14, 14, 14, 14, 14), 0);
        int failed = 0;
        for (long nowMs = 0; nowMs < 600_000; nowMs += 250)
        {
            int round = Enumerable.Range(0, 7).First(round => rotation.ProposerOf(round) > 1);
            (failed, rotation) = (failed + round, Decide(rotation, round, nowMs));
        }

        Assert.InRange(failed, 8, 10);
    }

    [Fact]
    public void Fewer_than_a_third_of_proposers_are_skipped_even_after_the_rotation_is_restored()
    {
        ProposerRotation rotation = Decide(ProposerRotation.Start(Committee(1, 1, 1, 1, 1, 1, 1), 0), round: 20, timestampMs: 1);
        ProposerRotation loaded = new(rotation.Validators, rotation.Turn, rotation.TurnStartedMs, rotation.Absences);
        Assert.Equal(2, rotation.Absences.Length);
        Assert.Equal(rotation.Absences.Select(static absence => absence.Member), [rotation.ProposerOf(5), rotation.ProposerOf(6)]);
        Assert.Equal(Enumerable.Range(0, 7).Select(rotation.ProposerOf), Enumerable.Range(0, 7).Select(loaded.ProposerOf));
    }

    private static ValidatorSet Committee(params int[] weights) =>
        new(0, [.. weights.Select(static (weight, key) => new Member(FakeSignatures.IdOf(key), weight))]);

    private static ProposerRotation Decide(ProposerRotation rotation, int round, long timestampMs, bool duringChallenge = false) =>
        rotation.After(new Envelope(default, FakeSignatures.IdOf(rotation.ProposerOf(round)), round), timestampMs, duringChallenge);
}
