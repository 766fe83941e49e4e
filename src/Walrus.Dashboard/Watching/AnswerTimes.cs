using System.Collections.Immutable;

namespace Walrus.Dashboard.Watching;

/// <summary>A node's most recent response times, as measured by this process. This type is immutable.</summary>
/// <param name="Last">The response times, oldest first.</param>
public sealed record AnswerTimes(ImmutableArray<TimeSpan> Last)
{
    private const int Kept = 100;

    /// <summary>An instance with no response times.</summary>
    public static readonly AnswerTimes None = new([]);

    /// <summary>The median.</summary>
    public TimeSpan Median => Within(50);

    /// <summary>The 99th percentile.</summary>
    public TimeSpan Slowest => Within(99);

    /// <summary>Returns a copy with one more response time. Only the last hundred are retained.</summary>
    public AnswerTimes With(TimeSpan time) => new([.. Last.TakeLast(Kept - 1), time]);

    private TimeSpan Within(int percent) => Last.Order().ElementAt((percent * Last.Length + 99) / 100 - 1);
}
