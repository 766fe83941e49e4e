using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;

namespace Walrus.Node.Challenges;

/// <summary>
/// Checks whether the column blobs that other shards lack can be recovered and are consistent. A check fetches the whole blob, so checks
/// run in the background, one at a time, and once for each blob.
/// </summary>
internal sealed partial class RecoveryChecks(Func<BlobId, Task<bool>> isRecoverable, ILogger logger)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<BlobId, Task<bool?>> _checks = [];
    private Task _last = Task.CompletedTask;
    private volatile int _generation;

    public bool IsKnownToBeRecoverable(BlobId blob)
    {
        lock (_lock)
            return _checks.GetValueOrDefault(blob) is { IsCompleted: true, Result: true };
    }

    /// <summary>Returns whether the blob is recoverable, or null if the check failed. The next call then repeats it.</summary>
    public Task<bool?> CheckAsync(BlobId blob)
    {
        lock (_lock)
        {
            if (_checks.GetValueOrDefault(blob) is null or { IsCompleted: true, Result: null })
                _last = _checks[blob] = RunAfterAsync(_last, blob, _generation);
            return _checks[blob];
        }
    }

    /// <summary>Forgets all results, and abandons the checks that have not begun.</summary>
    public void Reset()
    {
        lock (_lock)
        {
            _checks.Clear();
            _generation++;
        }
    }

    private async Task<bool?> RunAfterAsync(Task previous, BlobId blob, int generation)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            return generation == _generation ? await isRecoverable(blob) : null;
        }
        catch (Exception exception)
        {
            LogFailure(logger, blob, exception);
            return null;
        }
    }

    [LoggerMessage(6, LogLevel.Warning, "The storage challenge could not check whether blob {Blob} can be recovered.")]
    private static partial void LogFailure(ILogger logger, BlobId blob, Exception failure);
}
