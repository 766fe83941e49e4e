namespace Walrus.Hosting.Nodes;

/// <summary>How the storage nodes of a process read what they hold, to find damage while peers can still repair it.</summary>
/// <param name="BytesPerSecond">The most bytes that each node reads in a second.</param>
public sealed record ScrubPlan(long BytesPerSecond)
{
    /// <summary>The rate for each disk where none is given: 8 MiB a second; 1 TiB takes 36 hours.</summary>
    public const long DefaultBytesPerSecond = 8 << 20;

    /// <summary>The time between the end of one pass and the start of the next (30 days).</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromDays(30);

    /// <summary>Whether the rate is that of each disk, however many nodes share it.</summary>
    internal bool IsPerDisk { get; init; }

    internal static ScrubPlan Default { get; } = new(DefaultBytesPerSecond) { IsPerDisk = true };

    /// <summary>Nodes scrub only when an operator asks for it.</summary>
    internal static ScrubPlan OnRequest { get; } = Default with { Pause = Timeout.InfiniteTimeSpan };
}
