using Walrus.Runtime.Operations.Time;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>Runs a task continuously while the process is idle, and for at most a quarter of the time under load.</summary>
internal sealed class MovePacer(Traffic traffic, NetworkClock clock)
{
    private const int RestFactor = 3;

    private static readonly TimeSpan BurstTime = TimeSpan.FromSeconds(3);

    private DateTimeOffset _restsUntil;

    /// <summary>Repeats a step for a few seconds or until it returns 0, and returns the sum of its results.</summary>
    public async Task<int> RunAsync(Func<Task<int>> step)
    {
        if (clock.GetUtcNow() < _restsUntil)
            return 0;

        long transfers = traffic.Transfers;
        long started = clock.Underlying.GetTimestamp();
        int total = 0;
        while (clock.Underlying.GetElapsedTime(started) < BurstTime && await step() is > 0 and var done)
            total += done;

        if (total > 0 && traffic.Transfers != transfers)
            _restsUntil = clock.GetUtcNow() + RestFactor * clock.Underlying.GetElapsedTime(started);
        return total;
    }
}
