namespace Walrus.Scenario.Tests.Grains.Networks.Load;

/// <summary>
/// Paces any number of workers to a shared rate. A worker that is behind schedule proceeds immediately, so delayed work is done later and
/// shows up as a lower rate.
/// </summary>
internal sealed class Pace(double perSecond, TimeProvider time)
{
    private readonly long _start = time.GetTimestamp();
    private long _turns;

    public async Task NextAsync(CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        TimeSpan due = TimeSpan.FromSeconds((Interlocked.Increment(ref _turns) - 1) / perSecond);
        TimeSpan wait = due - time.GetElapsedTime(_start);
        if (wait > TimeSpan.Zero)
            await Task.Delay(wait, time, cancellation);
    }
}
