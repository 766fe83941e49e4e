namespace Walrus.Node.Healing;

/// <summary>Configures how storage nodes read their stored data to find damage while peers can still repair it.</summary>
/// <param name="BytesPerSecond">The maximum number of bytes that each node reads per second.</param>
internal sealed record ScrubPlan(long BytesPerSecond)
{
    /// <summary>The default rate for each disk, 8 MiB per second. At this rate, 1 TiB takes 36 hours.</summary>
    public const long DefaultBytesPerSecond = 8 << 20;

    /// <summary>The time between the end of one pass and the start of the next (30 days).</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromDays(30);

    /// <summary>Whether the rate applies to each disk, regardless of how many nodes share it.</summary>
    internal bool IsPerDisk { get; init; }

    internal static ScrubPlan Default { get; } = new(DefaultBytesPerSecond) { IsPerDisk = true };

    /// <summary>Nodes scrub only when an operator asks for it.</summary>
    internal static ScrubPlan OnRequest { get; } = Default with { Pause = Timeout.InfiniteTimeSpan };
}
