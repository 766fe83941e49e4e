using Walrus.Runtime.Operations.Time;

namespace Walrus.Network.Tests.Runtime.Operations;

public sealed class NetworkClockTests
{
    private static readonly DateTimeOffset Begin = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Offset_advances_the_time_and_never_moves_it_back()
    {
        NetworkClock clock = new(TimeProvider.System, Begin);
        clock.RaiseOffset(TimeSpan.FromHours(2));
        clock.RaiseOffset(TimeSpan.FromHours(1));
        Assert.Equal(Begin + TimeSpan.FromHours(2), clock.GetUtcNow());
    }

    [Fact]
    public async Task Timer_fires_when_the_offset_reaches_its_due_time()
    {
        NetworkClock clock = new(TimeProvider.System, Begin);
        TaskCompletionSource rung = new();
        await using ITimer timer = clock.CreateTimer(_ => rung.TrySetResult(), null, TimeSpan.FromDays(14), Timeout.InfiniteTimeSpan);
        clock.RaiseOffset(TimeSpan.FromDays(14) - TimeSpan.FromSeconds(1));
        Assert.False(rung.Task.IsCompleted);
        clock.RaiseOffset(TimeSpan.FromDays(14));
        await rung.Task.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Periodic_timer_keeps_ticking_after_a_jump()
    {
        NetworkClock clock = new(TimeProvider.System, Begin);
        using PeriodicTimer timer = new(TimeSpan.FromHours(1), clock);
        for (int hour = 1; hour <= 3; hour++)
        {
            ValueTask<bool> tick = timer.WaitForNextTickAsync(TestContext.Current.CancellationToken);
            Assert.False(tick.IsCompleted);
            clock.RaiseOffset(TimeSpan.FromHours(hour));
            Assert.True(await tick);
        }
    }

    [Fact]
    public async Task Timer_fires_on_the_underlying_clock_without_a_jump()
    {
        NetworkClock clock = new(TimeProvider.System);
        clock.RaiseOffset(TimeSpan.FromHours(1));
        TaskCompletionSource rung = new();
        await using ITimer timer =
            clock.CreateTimer(_ => rung.TrySetResult(), null, TimeSpan.FromMilliseconds(1), Timeout.InfiniteTimeSpan);
        await rung.Task.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
        Assert.True(clock.GetUtcNow() > TimeProvider.System.GetUtcNow() + TimeSpan.FromMinutes(59));
    }

    [Fact]
    public async Task Disposed_timer_does_not_fire()
    {
        NetworkClock clock = new(TimeProvider.System, Begin);
        int rings = 0;
        ITimer timer = clock.CreateTimer(_ => rings++, null, TimeSpan.FromHours(1), Timeout.InfiniteTimeSpan);
        await timer.DisposeAsync();
        clock.RaiseOffset(TimeSpan.FromHours(2));
        Assert.Equal(0, rings);
    }
}
