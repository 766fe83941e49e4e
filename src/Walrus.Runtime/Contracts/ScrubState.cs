namespace Walrus.Runtime.Contracts;

/// <summary>The progress of a storage node's scrub, which verifies its stored data.</summary>
/// <param name="IsRunning">Whether a scrub is running.</param>
/// <param name="Ended">When the last scrub finished, or null if none has finished since the process started.</param>
/// <param name="Entries">The number of slivers and metadata entries that the last scrub read.</param>
/// <param name="Damaged">The number of those entries that were damaged.</param>
[GenerateSerializer, Immutable, Alias("walrus.scrub-state")]
public sealed record ScrubState(
    [property: Id(0)] bool IsRunning,
    [property: Id(1)] DateTimeOffset? Ended,
    [property: Id(2)] long Entries,
    [property: Id(3)] long Damaged);
