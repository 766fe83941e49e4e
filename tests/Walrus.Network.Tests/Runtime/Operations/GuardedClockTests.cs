using Walrus.Runtime.Operations.Time;

namespace Walrus.Network.Tests.Runtime.Operations;

public sealed class GuardedClockTests
{
    private readonly LeapingMachine _machine = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    /// <summary>Clock jumps in hours: back by a day, back by 20 minutes, forward by a day and forward by ten years.</summary>
    public static TheoryData<double> Leaps => [-24, -1.0 / 3, 24, 10 * 365 * 24];

    [Theory]
    [MemberData(nameof(Leaps))]
    public void Clock_jump_that_lasts_ten_seconds_is_ignored(double hours)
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
    public void Large_correction_is_accepted_after_it_is_stable_for_a_minute()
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
    public void Repeated_small_corrections_are_accepted_immediately()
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
    public void Steady_clock_ignores_wall_clock_jumps(double hours)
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
