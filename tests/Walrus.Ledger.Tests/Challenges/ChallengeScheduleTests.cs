using CsCheck;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Challenges;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Challenges;

public sealed class ChallengeScheduleTests
{
    private static readonly Gen<ChallengeSettings> _settings = Gen.Select(
        Gen.Int[4, 1000], Gen.ULong[2, 100_000_000], Gen.ULong[5, 10_000], Gen.ULong[10, 100_000], Gen.ULong[500, 900], Gen.ULong[600, 990],
        static (shards, epochMs, skew, micros, start, end) => new ChallengeSettings(shards, epochMs)
        {
            SkewMs = skew,
            CommitMicros = micros,
            StartPermille = start,
            EndPermille = end,
        });

    [Fact]
    public void Each_round_ends_before_the_next_round_and_before_the_challenge_ends() =>
        Gen.Select(_settings, Gen.ULong[0, 1_000_000]).ForAll((settings, eligible) =>
        {
            ChallengeSchedule schedule = new(settings, 17);
            for (int round = 0; round < schedule.Rounds; round++)
            {
                int windows = schedule.Windows(round, eligible);
                ulong over = schedule.CommitByMs(schedule.OpenUntilMs(round), windows);
                Assert.True(over <= (round + 1 < schedule.Rounds ? schedule.PauseMs(round + 1) : schedule.EndMs));
                Assert.InRange(windows, ChallengeSchedule.FewestWindows, schedule.MostWindows);
                Assert.True(schedule.CommitByMs(0, windows) <= schedule.LongestCommitMs);
            }
        });

    [Fact]
    public void Times_saturate_instead_of_overflowing_in_a_very_long_epoch()
    {
        ChallengeSchedule schedule = new(new ChallengeSettings(10, long.MaxValue), ulong.MaxValue - 5);
        Assert.Equal(ChallengeSchedule.MostRounds, schedule.Rounds);
        Assert.Equal(ulong.MaxValue, schedule.PauseMs(0));
        Assert.Equal(ulong.MaxValue, schedule.OpenUntilMs(2));
        Assert.Equal(ulong.MaxValue, schedule.CommitByMs(ulong.MaxValue, 16));
        Assert.True(schedule.SilenceMs < schedule.EndMs);
    }

    [Fact]
    public void The_number_of_rounds_is_limited_by_the_governed_parameter()
    {
        ChallengeSettings settings = new(10, 3_600_000);
        Assert.Equal(3, new ChallengeSchedule(settings, 0).Rounds);
        Assert.Equal(1, new ChallengeSchedule(settings with { Rounds = 1 }, 0).Rounds);
        Assert.Equal(0, new ChallengeSchedule(settings with { Rounds = 0 }, 0).Rounds);
        Assert.Throws<ArgumentOutOfRangeException>(() => new ChallengeSchedule(settings, 0).PauseMs(3));
    }

    [Fact]
    public void A_chain_has_an_element_for_every_round_until_it_is_exhausted()
    {
        ChallengeChain chain = new(Make.Bytes(5), epochs: 1000);
        for (uint epoch = 0; epoch < 1000; epoch += 37)
        {
            for (int round = 0; round < ChallengeSchedule.MostRounds; round++)
            {
                Bytes32 preimage = chain.Preimage(new Epoch(epoch), round)!.Value;
                Assert.Equal(chain.End, ChallengeChain.Hash(preimage, ChallengeChain.ElementOf(new Epoch(epoch), round)));
            }
        }

        Assert.Equal(Make.Bytes(5), chain.Preimage(new Epoch(1000), 0));
        Assert.Null(chain.Preimage(new Epoch(1000), 1));
    }

    [Fact]
    public void The_same_account_and_network_derive_the_same_chain()
    {
        Bytes32 end = ChallengeChain.Of(Make.Account(1), "one").End;
        Assert.Equal(end, ChallengeChain.Of(Make.Account(1), "one").End);
        Assert.NotEqual(end, ChallengeChain.Of(Make.Account(1), "two").End);
        Assert.NotEqual(end, ChallengeChain.Of(Make.Account(2), "one").End);
    }
}
