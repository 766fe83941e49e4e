using Walrus.Client.StorageNodes;

namespace Walrus.Client.Reading;

/// <summary>Waits for the end of a storage challenge that has paused reads of a blob. Each read has its own instance.</summary>
internal sealed class HeldRead(TimeProvider time)
{
    /// <summary>The reason code that a gateway returns while reads are paused.</summary>
    public const string Reason = "READS_PAUSED";

    /// <summary>
    /// The message that a node returns while reads are paused. Do not change it: there is no specific reason code, so clients match this
    /// text.
    /// </summary>
    public const string Message = "reads are paused for a storage challenge; please try again in a moment";

    // Keeps a server from making its client wait forever. This is longer than any challenge round of a network with daily epochs.
    private static readonly TimeSpan MaxWait = TimeSpan.FromHours(1);
    private static readonly TimeSpan MinDelay = TimeSpan.FromMilliseconds(100), MaxDelay = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan UsualDelay = TimeSpan.FromSeconds(1);

    private long? _since;

    public bool HasWaited => _since is not null;

    /// <summary>Whether most of the nodes that failed a read reported that reads are paused for a challenge.</summary>
    public static bool Explains(BlobUnavailableException failure)
    {
        int holding = failure.Failures.OfType<StorageNodeRefusedException>()
            .Where(static refusal => refusal.Envelope?.Message == Message)
            .DistinctBy(static refusal => refusal.Node)
            .Count();
        return 2 * holding > failure.Failures.DistinctBy(static any => any.Node).Count();
    }

    /// <summary>Waits before the next attempt. Returns false if the read has waited too long.</summary>
    public async Task<bool> TryWaitAsync(TimeSpan? retryAfter, CancellationToken cancellationToken)
    {
        if (time.GetElapsedTime(_since ??= time.GetTimestamp()) >= MaxWait)
            return false;
        TimeSpan delay = new(Math.Clamp((retryAfter ?? UsualDelay).Ticks, MinDelay.Ticks, MaxDelay.Ticks));
        await Task.Delay(delay, time, cancellationToken).ConfigureAwait(false);
        return true;
    }
}
