using Walrus.Dashboard.Views;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Views;

public sealed class EpochClockTests
{
    private const ulong Hour = 3_600_000;

    private readonly TestLedger _ledger = new(nodes: 10, shards: 100, epochMs: Hour);

    [Fact]
    public void The_epoch_clock_starts_when_the_shards_are_confirmed()
    {
        EpochClock moving = EpochClock.Of(_ledger.Take());
        Assert.Equal(("Moving shards", null), (moving.Title, moving.Ends));
        Assert.EndsWith(
            "0 of 100 shards are confirmed by their new nodes. Waiting for node-0, node-1 and 8 more.",
            moving.Meaning, StringComparison.Ordinal);
        _ledger.Sync();
        EpochClock begun = EpochClock.Of(_ledger.Take());
        Assert.Equal(("Voting", 0, TimeSpan.FromHours(1)), (begun.Title, begun.Fraction, begun.Left));
    }

    [Fact]
    public void The_clock_passes_through_the_stages_in_order()
    {
        _ledger.Sync();
        Assert.Equal(
            [StageKind.Voting, StageKind.Voting, StageKind.Chosen, StageKind.Chosen, StageKind.Challenge, StageKind.Closing],
            new[] { 0.0, 0.49, 0.5, 0.74, 0.76, 0.96 }.Select(StageAt));
        Assert.Equal("Changing epoch", At(1.01).Title);
    }

    [Fact]
    public void Stages_follow_each_other_without_a_gap()
    {
        _ledger.Sync();
        EpochClock clock = EpochClock.Of(_ledger.Take());
        Assert.Equal((0, 1), (clock.Stages[0].From, clock.Stages[^1].To));
        Assert.Equal(clock.Stages.Skip(1).Select(static stage => stage.From), clock.Stages.SkipLast(1).Select(static stage => stage.To));
    }

    [Fact]
    public void The_upcoming_steps_end_with_the_next_epoch()
    {
        _ledger.Sync();
        EpochClock clock = At(0.6);
        Assert.Equal(["Storage challenge", "Epoch 2 begins"], clock.Next.Select(static coming => coming.Title));
        Assert.StartsWith("No shards will move", clock.Next[^1].Meaning, StringComparison.Ordinal);
    }

    private StageKind StageAt(double fraction) => At(fraction).Stage!.Kind;

    private EpochClock At(double fraction)
    {
        Walrus.Dashboard.Watching.NetworkMoment begun = _ledger.Take();
        return EpochClock.Of(begun with { Now = begun.Now + fraction * TimeSpan.FromHours(1) });
    }
}
