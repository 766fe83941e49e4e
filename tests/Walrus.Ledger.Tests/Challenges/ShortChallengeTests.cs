using Walrus.Ledger.Challenges;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Challenges;

/// <summary>Tests epochs that are too short for the regular challenge.</summary>
public sealed class ShortChallengeTests
{
    [Theory]
    [InlineData(301, 10, false, 187, "at least 187s, or 40s with the feature ShortChallenges.")]
    [InlineData(301, 10, true, 40, "at least 40s.")]
    [InlineData(1000, 10, true, 60, "at least 60s.")]
    [InlineData(301, 1000, false, 600, "at least 600s.")]
    public void The_reported_minimum_epoch_duration_is_exact(int shards, int skew, bool isShort, int seconds, string said)
    {
        ChallengeSettings enough = new(shards, (ulong)seconds * 1000) { SkewMs = (ulong)skew, AllowsShortEpochs = isShort };
        ChallengeSettings tooShort = enough with { EpochDurationMs = enough.EpochDurationMs - 1000 };
        Assert.Null(enough.ExplainAbsence());
        Assert.EndsWith(said, tooShort.ExplainAbsence(), StringComparison.Ordinal);
        Assert.Equal(0, new ChallengeSchedule(tooShort, 0).Rounds);

        ChallengeSchedule schedule = new(enough, 0);
        Assert.Equal(3, schedule.Rounds);
        Assert.True(schedule.ForgottenMs(0) <= schedule.PauseMs(1), "A round must be over before the next one begins.");
    }

    [Fact]
    public void The_short_challenge_feature_has_no_effect_on_long_epochs()
    {
        ChallengeSettings usual = new(301, 3_600_000);
        (ChallengeSchedule before, ChallengeSchedule after) = (new(usual, 0), new(usual with { AllowsShortEpochs = true }, 0));
        Assert.Equal((before.MostWindows, before.LongestCommitMs), (after.MostWindows, after.LongestCommitMs));
    }

    [Fact]
    public void Short_challenges_begin_in_the_epoch_in_which_the_feature_is_activated()
    {
        Genesis genesis = Make.Genesis(epochMs: 60_000);
        TestLedger ledger = new(genesis with { Parameters = genesis.Parameters.Insert(0, new(GovernedParameter.ChallengeSkewMillis, 10)) });
        Assert.StartsWith("Storage challenges are off", ledger.Machine.ExplainNoChallenges(), StringComparison.Ordinal);

        ledger.Vote(ledger.Propose(0, new GovernedChange.Activate(Feature.ShortChallenges)), true, 0, 1, 2);
        Assert.StartsWith("Storage challenges begin in epoch 3", ledger.Machine.ExplainNoChallenges(), StringComparison.Ordinal);
        ledger.NextEpoch();
        ledger.Sync();
        Assert.Null(ledger.Machine.ChallengeSchedule);
        Assert.StartsWith("Storage challenges begin in epoch 3", ledger.Machine.ExplainNoChallenges(), StringComparison.Ordinal);

        ledger.NextEpoch();
        ledger.Sync();
        Assert.Equal(3, ledger.Machine.ChallengeSchedule?.Rounds);
        Assert.Null(ledger.Machine.ExplainNoChallenges());
    }
}
