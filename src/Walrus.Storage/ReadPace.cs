namespace Walrus.Storage;

/// <summary>Limits the rate of bulk reads, so that the disk stays available for other work. Concurrent callers share the rate.</summary>
internal sealed class ReadPace(ScrubOptions options)
{
    // Delays below the timer resolution are skipped and added to the next delay.
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(20);

    private readonly long _begin = options.Time.GetTimestamp();
    private long _work;

    /// <summary>Accounts for one entry of the given length, and waits until the rate allows the next read.</summary>
    public ValueTask KeepAsync(long bytes, CancellationToken cancellationToken) => KeepAsync(bytes, entries: 1, cancellationToken);

    /// <summary>Accounts for several entries of the given total length, and waits until the rate allows the next read.</summary>
    public async ValueTask KeepAsync(long bytes, int entries, CancellationToken cancellationToken)
    {
        long work = Interlocked.Add(ref _work, bytes + (long)entries * options.BytesPerEntry);
        TimeSpan ahead = TimeSpan.FromSeconds((double)work / options.BytesPerSecond) - options.Time.GetElapsedTime(_begin);
        if (ahead > ShortestWait)
            await Task.Delay(ahead, options.Time, cancellationToken);
    }
}
