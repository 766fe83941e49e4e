using Walrus.Grains.Time;

namespace Walrus.Grains.Tests.Time;

public sealed class GuardedClockTests
{
    private readonly LeapingMachine _machine = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    /// <summary>Clock jumps in hours: back by a day, back by 20 minutes, forward by a day and forward by ten years.</summary>
    public static TheoryData<double> Leaps => [-24, -1.0 / 3, 24, 10 * 365 * 24];

    [Theory]
    [MemberData(nameof(Leaps))]
    public void A_leap_of_ten_seconds_moves_nothing(double hours)
    {
        GuardedClock clock = new(_machine);
        _machine.Off = TimeSpan.FromHours(hours);
        for (int second = 0; second < 10; second++)
            Assert.False(CheckAfter(clock, TimeSpan.FromSeconds(1)));
        Assert.Equal(_machine.Now, clock.GetUtcNow());
        Assert.Equal(_machine.Off, clock.Leap);
        _machine.Off = TimeSpan.Zero;
        Assert.False(CheckAfter(clock, TimeSpan.FromSeconds(1)));
        Assert.Equal((_machine.Now, TimeSpan.Zero), (clock.GetUtcNow(), clock.Leap));
    }

    [Fact]
    public void A_correction_counts_when_it_has_held_for_a_minute()
    {
        GuardedClock clock = new(_machine);
        _machine.Off = TimeSpan.FromHours(-3);
        Assert.False(clock.Check());
        Assert.False(CheckAfter(clock, TimeSpan.FromSeconds(59)));
        // Another jump restarts the probation period.
        _machine.Off = TimeSpan.FromHours(5);
        Assert.False(CheckAfter(clock, TimeSpan.FromSeconds(1)));
        Assert.True(CheckAfter(clock, GuardedClock.Probation));
        clock.Follow();
        Assert.Equal((_machine.GetUtcNow(), TimeSpan.Zero), (clock.GetUtcNow(), clock.Leap));
    }

    [Fact]
    public void Small_corrections_count_at_once_however_many_they_are()
    {
        GuardedClock clock = new(_machine);
        for (int correction = 0; correction < 10; correction++)
        {
            _machine.Off -= TimeSpan.FromSeconds(50);
            Assert.False(CheckAfter(clock, TimeSpan.FromHours(1)));
            Assert.Equal(_machine.GetUtcNow(), clock.GetUtcNow());
        }
    }

    [Theory]
    [MemberData(nameof(Leaps))]
    public void The_steady_clock_never_leaps(double hours)
    {
        SteadyClock clock = new(_machine);
        _machine.Off = TimeSpan.FromHours(hours);
        _machine.Pass(TimeSpan.FromDays(1));
        Assert.Equal(_machine.Now, clock.GetUtcNow());
    }

    private bool CheckAfter(GuardedClock clock, TimeSpan time)
    {
        _machine.Pass(time);
        return clock.Check();
    }
}
