using Walrus.Storage.Commits;
using Walrus.Storage.Devices;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Writes the commit log of one recovery copy, on a thread of its own. Records that arrive during a sync share the next one. If the log is
/// full, lacks a record or has failed, it resumes behind a later checkpoint. This class is thread-safe.
/// </summary>
/// <param name="onProgress">Called after <see cref="Durable"/> has grown.</param>
internal sealed class CommitWriter(RecoveryDisk disk, IStorageDevice device, CommitBacklog backlog, Action onProgress) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private CommitFiles? _files;
    private Task _writing = Task.CompletedTask;
    private bool _isWriting, _isClosed;
    private long _checkpoint, _logged, _neededCheckpoint;

    /// <summary>The sequence number of the last state that a restore would find on this disk.</summary>
    public long Durable => Math.Max(Volatile.Read(ref _checkpoint), Volatile.Read(ref _logged));

    public string? Failure { get; private set; }

    /// <summary>Records that the copy's mark has reached this sequence number.</summary>
    public void RecordCheckpoint(long sequence)
    {
        Volatile.Write(ref _checkpoint, sequence);
        onProgress();
        TryStart();
    }

    /// <summary>Starts to write the records that requests wait for. Returns false if only a checkpoint can carry them.</summary>
    public bool TryStart()
    {
        lock (_lock)
        {
            if (_isWriting || Durable >= backlog.Wanted)
                return true;
            if (TakeBatch() is not [_, ..] batch)
                return false;
            _writing = DiskThreads.Shared.StartAsync(() => WriteAllAsync(batch));
            return true;
        }
    }

    public async ValueTask DisposeAsync()
    {
        lock (_lock)
            _isClosed = true;
        await _writing;
        _files?.Dispose();
    }

    private CommitRecord[] TakeBatch()
    {
        lock (_lock)
        {
            bool isDue = !_isClosed && Durable < backlog.Wanted && Volatile.Read(ref _checkpoint) >= _neededCheckpoint;
            CommitRecord[] batch = isDue ? backlog.ListAfter(Durable) : [];
            _isWriting = batch.Length > 0;
            return batch;
        }
    }

    private async Task WriteAllAsync(CommitRecord[] first)
    {
        for (CommitRecord[] batch = first; batch is [.., var last]; batch = TakeBatch())
        {
            if (await TryWriteAsync(batch))
            {
                Volatile.Write(ref _logged, last.Sequence);
                onProgress();
            }
            else
            {
                _neededCheckpoint = last.Sequence;
            }
        }
    }

    private async ValueTask<bool> TryWriteAsync(CommitRecord[] batch)
    {
        try
        {
            if (_files is null)
                disk.RequireMounted();
            _files ??= new CommitFiles(device, bytes => disk.RequireRoom(bytes, mayUseReserve: true));
            bool isWritten = await _files.TryAppendAsync(batch, Volatile.Read(ref _checkpoint));
            Failure = null;
            return isWritten;
        }
        catch (Exception exception)
        {
            Failure = $"Its commit log has failed. {exception.Message}";
            Interlocked.Exchange(ref _files, null)?.Dispose();
            return false;
        }
    }
}
