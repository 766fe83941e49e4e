using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Walrus.Support;

/// <summary>Polls for conditions that tests cannot await. Every test project imports these methods.</summary>
internal static class Waiting
{
    /// <summary>The default timeout. It is generous, because it only detects hangs and does not test performance.</summary>
    private static readonly TimeSpan DefaultLimit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(2), LongestPause = TimeSpan.FromSeconds(1);

    /// <inheritdoc cref="Until(string, Func{Task{bool}}, Func{string}?, TimeSpan?, string)"/>
    public static Task<TimeSpan> Until(
        string reason, Func<bool> holds, Func<string>? found = null, TimeSpan? limit = null,
        [CallerArgumentExpression(nameof(holds))] string condition = "") =>
        Until(reason, () => Task.FromResult(holds()), found, limit, condition);

    /// <summary>Waits until a condition holds, and returns how long that took.</summary>
    /// <param name="reason">A description of the condition, such as "the node has healed".</param>
    /// <param name="holds">The condition.</param>
    /// <param name="found">Describes the current state for the failure message.</param>
    /// <param name="limit">The timeout.</param>
    /// <param name="condition">The source text of the condition, which the compiler supplies.</param>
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
            // The polling interval grows with the elapsed time, so short waits end promptly and long waits use little CPU.
            long pause = Math.Clamp(waited.Ticks / 10, ShortestPause.Ticks, LongestPause.Ticks);
            await Task.Delay(TimeSpan.FromTicks(pause), TestContext.Current.CancellationToken);
        }

        return Stopwatch.GetElapsedTime(start);
    }
}
