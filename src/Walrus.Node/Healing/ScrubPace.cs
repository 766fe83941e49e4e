using Walrus.Storage;

namespace Walrus.Node.Healing;

/// <summary>Holds a scrub to its rate, and stops it during a storage challenge. For one caller at a time.</summary>
internal sealed class ScrubPace(ScrubOptions options, Func<bool> isPaused)
{
    private static readonly TimeSpan PauseCheck = TimeSpan.FromMilliseconds(250);

    private ReadPace _pace = new(options);

    /// <summary>Waits until the next read may follow one of this length.</summary>
    public async ValueTask KeepAsync(long bytes, CancellationToken cancellationToken)
    {
        await _pace.KeepAsync(bytes, cancellationToken);
        while (isPaused())
        {
            await Task.Delay(PauseCheck, options.Time, cancellationToken);
            // The lost time is not made up for with a burst.
            _pace = new ReadPace(options);
        }

        cancellationToken.ThrowIfCancellationRequested();
    }
}
