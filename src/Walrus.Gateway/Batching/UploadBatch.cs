using Walrus.Core.Encoding;
using Walrus.Core.Quilts;
using Walrus.Gateway.Publishing;

namespace Walrus.Gateway.Batching;

/// <summary>The result of a batch.</summary>
/// <param name="Outcome">The outcome for its quilt.</param>
/// <param name="Index">Where each file lies.</param>
internal sealed record StoredBatch(StoreOutcome Outcome, QuiltIndex Index);

/// <summary>Small files of several clients on their way into one quilt.</summary>
/// <param name="maxFiles">How many one quilt holds.</param>
/// <param name="before">Completes when the batch before this one is stored.</param>
internal sealed class UploadBatch(int maxFiles, Task before)
{
    private const long MaxBytes = 32 << 20;

    private readonly TaskCompletionSource<StoredBatch> _stored = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _full = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<QuiltInput> _files = [];
    private long _bytes;
    private bool _isClosed;

    /// <summary>Completes when the quilt is stored, or fails for all who wait.</summary>
    public Task<StoredBatch> Stored => _stored.Task;

    /// <summary>Adds a file, if there is room for it, and returns its name in the quilt.</summary>
    public string? Add(IBlobSource file)
    {
        lock (_files)
        {
            if (_isClosed || _files.Count == maxFiles || (_files.Count > 0 && _bytes + file.Length > MaxBytes))
            {
                _full.TrySetResult();
                return null;
            }

            string name = _files.Count.ToString("D4", System.Globalization.CultureInfo.InvariantCulture);
            _files.Add(new QuiltInput(name, file));
            _bytes += file.Length;
            return name;
        }
    }

    /// <summary>
    /// Waits for more files, unless there is no room for them. Clients that send one file after the other send the next when the batch before is stored:
    /// to wait for that as well brings them together.
    /// </summary>
    public async Task GatherAsync(TimeSpan wait, TimeProvider time)
    {
        await Task.WhenAny(before, _full.Task);
        await Task.WhenAny(Task.Delay(wait, time), _full.Task);
    }

    /// <summary>Takes no more files.</summary>
    public IReadOnlyList<QuiltInput> Close()
    {
        lock (_files)
            _isClosed = true;
        return _files;
    }

    /// <summary>Tells all who wait what became of the quilt.</summary>
    public async Task EndAsync(Task<StoredBatch> store)
    {
        await ((Task)store).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stored.SetFromTask(store);
    }
}
