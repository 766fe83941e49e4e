using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Walrus.Runtime.Operations.Jobs;

/// <summary>
/// Lets periodic jobs wake up together, on the whole seconds of a clock. An idle process then wakes its threads once for all of them,
/// and not once for each.
/// </summary>
internal sealed class Ticks(TimeProvider time)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly ConditionalWeakTable<TimeProvider, Ticks> Shared = [];

    private readonly long _origin = time.GetTimestamp();
    private readonly ConcurrentDictionary<TimeSpan, Task> _waiting = [];

    public static Ticks Of(TimeProvider time) => Shared.GetValue(time, static clock => new Ticks(clock));

    /// <summary>
    /// Waits until the tick that is nearest to the end of a pause. A job's first pause may thus differ by half a second, but the later
    /// ones keep its period. A period that does not fit the ticks gets a timer of its own.
    /// </summary>
    public async Task WaitAsync(TimeSpan pause, TimeSpan period, CancellationToken cancellationToken)
    {
        TimeSpan grid = period < Second ? period : Second, now = time.GetElapsedTime(_origin);
        bool fits = grid > TimeSpan.Zero && Second.Ticks % grid.Ticks == 0 && period.Ticks % grid.Ticks == 0;
        TimeSpan due = fits ? TimeSpan.FromTicks(grid.Ticks * (long)Math.Round((now + pause) / grid)) : now;

        // Long pauses are rare anyway, and a shared timer would outlive a job that stops.
        if (due <= now || pause > 60 * Second)
        {
            await Task.Delay(pause, time, cancellationToken);
            return;
        }

        foreach (TimeSpan past in _waiting.Keys.Where(tick => tick < now))
            _waiting.TryRemove(past, out _);
        await _waiting.GetOrAdd(due, _ => Task.Delay(due - now, time, CancellationToken.None)).WaitAsync(cancellationToken);

        // The jobs of one tick must not run one after another, because a step may block.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
    }
}
