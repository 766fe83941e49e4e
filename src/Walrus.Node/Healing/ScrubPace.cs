using Walrus.Storage;

namespace Walrus.Node.Healing;

/// <summary>Limits the rate of a scrub, and pauses it during a storage challenge. This class is not thread-safe.</summary>
internal sealed class ScrubPace(ScrubOptions options, Func<bool> isPaused)
{
    private static readonly TimeSpan PauseCheck = TimeSpan.FromMilliseconds(250);

    private ReadPace _pace = new(options);

    /// <summary>Records a read of the given length, and waits until the rate limit allows the next read.</summary>
    public async ValueTask KeepAsync(long bytes, CancellationToken cancellationToken)
    {
        await _pace.KeepAsync(bytes, cancellationToken);
        while (isPaused())
        {
            await Task.Delay(PauseCheck, options.Time, cancellationToken);
            // Reset the pace, so that the scrub does not catch up in a burst after the pause.
            _pace = new ReadPace(options);
        }

        cancellationToken.ThrowIfCancellationRequested();
    }
}
