namespace Walrus.Storage.Events;

/// <summary>Validates the order of appended runs for all event log implementations.</summary>
internal static class EventRunOrder
{
    /// <summary>
    /// Checks that the runs are contiguous from the given position, and that their blocks are at or above the given height.
    /// </summary>
    /// <exception cref="ArgumentException">A run is out of order, empty or too long.</exception>
    public static void Require(IReadOnlyList<EventRun> runs, ulong next, ulong height)
    {
        foreach (EventRun run in runs)
        {
            if (run.First != next || run.Height < height)
                throw new ArgumentException(
                    $"Events from {run.First} on, of block {run.Height}, do not follow position {next} and block {height}.", nameof(runs));
            if (run.Count == 0 || run.Bytes.Length > EventRun.BytesMax)
                throw new ArgumentException($"A run of {run.Count} events in {run.Bytes.Length} bytes cannot be kept.", nameof(runs));
            (next, height) = (run.End, run.Height);
        }
    }
}
