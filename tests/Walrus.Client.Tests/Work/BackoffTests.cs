using Walrus.Client.Work;

namespace Walrus.Client.Tests.Work;

public sealed class BackoffTests : TimeProvider
{
    private readonly List<double> _pauses = [];

    [Fact]
    public void Delay_doubles_up_to_the_limit_and_restarts_after_a_reset()
    {
        Backoff backoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5), this);

        for (int pause = 0; pause < 100; pause++)
            _ = backoff.PauseAsync(CancellationToken.None);
        backoff.Reset();
        _ = backoff.PauseAsync(CancellationToken.None);

        Assert.Equal([1, 2, 4, .. Enumerable.Repeat(5.0, 97), 1], _pauses);
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        _pauses.Add(dueTime.TotalSeconds);
        return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
    }
}
