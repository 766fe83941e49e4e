namespace Walrus.Storage;

/// <summary>
/// Limits the rate of bulk reads, so that others can use the disk too. Safe for concurrent use: all its users share the rate.
/// </summary>
public sealed class ReadPace(ScrubOptions options)
{
    // Waits shorter than a timer can tell are made up for by the next.
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(20);

    private readonly long _begin = options.Time.GetTimestamp();
    private long _work;

    /// <summary>Waits until it is time for what comes after an entry of this length.</summary>
    public ValueTask KeepAsync(long bytes, CancellationToken cancellationToken) => KeepAsync(bytes, entries: 1, cancellationToken);

    /// <summary>Waits until it is time for what comes after so many entries of this length together.</summary>
    public async ValueTask KeepAsync(long bytes, int entries, CancellationToken cancellationToken)
    {
        long work = Interlocked.Add(ref _work, bytes + (long)entries * options.BytesPerEntry);
        TimeSpan ahead = TimeSpan.FromSeconds((double)work / options.BytesPerSecond) - options.Time.GetElapsedTime(_begin);
        if (ahead > ShortestWait)
            await Task.Delay(ahead, options.Time, cancellationToken);
    }
}
