using Walrus.Runtime.Operations.Time;

namespace Walrus.Network.Tests.Runtime.Operations;

/// <summary>Tests which time starts a period and which ends it, while the machine's clock leaps and the server restarts.</summary>
public sealed class CalendarTests
{
    private static readonly DateTimeOffset Begin = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1), Hour = TimeSpan.FromHours(1), Day = TimeSpan.FromDays(1);

    private readonly LeapingMachine _machine = new(Begin);
    private GuardedClock _confirmed = null!;
    private Calendar _calendar = null!;

    public CalendarTests() => Start(saved: null);

    private DateTimeOffset Shown => _machine.GetUtcNow();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leap_forward_starts_periods_at_once_and_ends_them_after_six_hours(bool isAtStart)
    {
        CalendarState saved = _calendar.State;
        _machine.Off = 9 * Day;
        if (isAtStart)
            Start(saved);

        Run(6 * Hour - Minute);
        Assert.Equal((Shown, _machine.Now), (_calendar.GetUtcNow(), _calendar.Earliest));

        Run(Minute);
        Assert.Equal((Shown, Shown), (_calendar.GetUtcNow(), _calendar.Earliest));
    }

    [Fact]
    public void A_leap_of_an_hour_is_trusted_at_once()
    {
        _machine.Off = Hour;

        Assert.Equal(Shown, _calendar.Earliest);
    }

    [Fact]
    public void The_hours_add_up_across_starts_but_a_later_leap_serves_its_own()
    {
        Restart(pause: 30 * Day);
        DateTimeOffset firstLeap = Shown;
        Run(3 * Hour);
        Restart(pause: 9 * Day);

        Run(3 * Hour);
        Assert.Equal(firstLeap + 6 * Hour, _calendar.Earliest);

        Run(3 * Hour);
        Assert.Equal(Shown, _calendar.Earliest);
    }

    [Fact]
    public void A_clock_that_goes_back_starts_its_probation_again()
    {
        _machine.Off = 9 * Day;
        Run(5 * Hour);
        _machine.Off = 8 * Day;

        Run(6 * Hour - Minute);
        Assert.Equal(_machine.Now, _calendar.Earliest);

        Run(Minute);
        Assert.Equal(Shown, _calendar.Earliest);
    }

    [Fact]
    public void A_leap_that_other_machines_contradict_is_never_trusted()
    {
        _machine.Off = 9 * Day;

        Run(Day, isConfirmed: false);

        Assert.Equal(_machine.Now, _calendar.Earliest);
    }

    [Fact]
    public void No_period_starts_before_the_trusted_time_while_the_clock_is_behind()
    {
        Restart(pause: -3650 * Day);

        Run(2 * Day);

        Assert.Equal((_machine.Now + Calendar.MaxSavedLag, Shown), (_calendar.GetUtcNow(), _calendar.Earliest));
    }

    [Fact]
    public void Dates_keep_their_order_after_a_small_step_back_until_the_clock_has_caught_up()
    {
        DateTimeOffset last = _calendar.GetUtcNow();
        _machine.Off = -10 * Minute;

        for (int minute = 0; minute < 20; minute++)
        {
            Run(Minute);
            Assert.True(_calendar.GetUtcNow() > last);
            last = _calendar.GetUtcNow();
        }

        Assert.Equal(Shown, last);
    }

    [Fact]
    public void A_process_takes_up_a_later_time_of_another_and_an_earlier_one_only_after_a_reset()
    {
        _machine.Off = -10 * Day;

        _calendar.Resume(new CalendarState(Resets: 0, Begin + Day, Leaps: []));
        _calendar.Resume(new CalendarState(Resets: 0, Begin, Leaps: []));
        Assert.Equal(Begin + Day, _calendar.Trusted);

        _calendar.Resume(new CalendarState(Resets: 1, Shown, Leaps: []));
        _calendar.Resume(new CalendarState(Resets: 0, Begin + Day, Leaps: []));
        Assert.Equal(Shown, _calendar.Trusted);
    }

    [Fact]
    public void Without_a_saved_state_the_ledgers_time_is_the_trusted_one()
    {
        _machine.Off = 9 * Day;
        NetworkClock clock = new(_machine) { DoubtsLeaps = true };

        clock.BeginAt((ulong)Begin.ToUnixTimeMilliseconds());

        Assert.Equal((Shown, Begin, Begin), (clock.Calendar.GetUtcNow(), clock.Calendar.Earliest, clock.Earliest));
    }

    [Fact]
    public void A_development_server_trusts_its_clock_at_once()
    {
        _machine.Off = 9 * Day;
        NetworkClock clock = new(_machine);

        clock.BeginAt((ulong)Begin.ToUnixTimeMilliseconds());

        Assert.Equal(Shown, clock.Calendar.Earliest);
    }

    private void Start(CalendarState? saved)
    {
        _confirmed = new GuardedClock(_machine);
        _calendar = new Calendar(_machine, _confirmed);
        _calendar.Resume(saved);
    }

    private void Restart(TimeSpan pause)
    {
        CalendarState saved = _calendar.State;
        _machine.Off += pause;
        Start(saved);
    }

    private void Run(TimeSpan time, bool isConfirmed = true)
    {
        if (isConfirmed)
            _confirmed.Follow();
        _ = _calendar.Trusted;
        for (; time > TimeSpan.Zero; time -= Minute)
        {
            _machine.Pass(Minute);
            _ = _calendar.Trusted;
        }
    }
}
