using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Walrus.Support;

/// <summary>How tests wait for something that they cannot await. Every test project imports these methods.</summary>
internal static class Waiting
{
    /// <summary>Ends a wait that is hopeless. It says nothing about speed, so it is generous.</summary>
    private static readonly TimeSpan DefaultLimit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(2), LongestPause = TimeSpan.FromSeconds(1);

    /// <inheritdoc cref="Until(string, Func{Task{bool}}, Func{string}?, TimeSpan?, string)"/>
    public static Task<TimeSpan> Until(
        string reason, Func<bool> holds, Func<string>? found = null, TimeSpan? limit = null,
        [CallerArgumentExpression(nameof(holds))] string condition = "") =>
        Until(reason, () => Task.FromResult(holds()), found, limit, condition);

    /// <summary>Waits until a condition holds, and returns how long that took.</summary>
    /// <param name="reason">What is awaited, as in "the node has healed".</param>
    /// <param name="holds">The condition.</param>
    /// <param name="found">Describes the present state, for the message of a failure.</param>
    /// <param name="limit">When to give up.</param>
    /// <param name="condition">The condition's source, from the compiler.</param>
    public static async Task<TimeSpan> Until(
        string reason, Func<Task<bool>> holds, Func<string>? found = null, TimeSpan? limit = null,
        [CallerArgumentExpression(nameof(holds))] string condition = "")
    {
        long start = Stopwatch.GetTimestamp();
        while (!await holds())
        {
            TimeSpan waited = Stopwatch.GetElapsedTime(start);
            if (waited > (limit ?? DefaultLimit))
                Assert.Fail($"Waited {waited.TotalSeconds:0} s in vain until {reason}. {found?.Invoke()}\nCondition: {condition}");
            // A short wait ends promptly, and a long one costs little.
            long pause = Math.Clamp(waited.Ticks / 10, ShortestPause.Ticks, LongestPause.Ticks);
            await Task.Delay(TimeSpan.FromTicks(pause), TestContext.Current.CancellationToken);
        }

        return Stopwatch.GetElapsedTime(start);
    }
}
