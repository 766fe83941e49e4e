using System.Runtime.CompilerServices;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Journals;

/// <content>
/// Moving the journal's beginning. No file is deleted before the name of the new beginning is durable. From then on, readers ignore the
/// older files, and the next writer deletes those that a crash has left.
/// </content>
internal sealed partial class LocalLedgerJournal
{
    // Held while a beginning is written. It is taken before the writer's semaphore.
    private readonly SemaphoreSlim _pruning = new(1, 1);

    // The first position. It is valid only while this instance is the writer.
    private long _first = ILedgerJournal.Whole;

    /// <summary>Only the writer prunes. A folder that several processes share stays whole, because their bookmarks are not known.</summary>
    public bool CanPrune => !_options.IsShared && IsWriter;

    private bool IsWriter => Volatile.Read(ref _head) >= 0;

    /// <inheritdoc/>
    public ValueTask<long> GetFirstAsync(CancellationToken cancellationToken = default) =>
        ValueTask.FromResult(IsWriter ? Volatile.Read(ref _first) : JournalLayout.Of(_device).First);

    /// <inheritdoc/>
    public ValueTask<long?> MeasureAsync(CancellationToken cancellationToken = default)
    {
        JournalLayout layout = JournalLayout.Of(_device);
        long bytes = 0;
        foreach (long segment in layout.Segments)
        {
            using IStorageFile? file = TryOpen(JournalSegmentHeader.FileName(segment), layout);
            bytes += file?.Length ?? 0;
        }

        return ValueTask.FromResult<long?>(bytes);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBeginningAsync(long first, CancellationToken cancellationToken = default) =>
        ReadBeginningAsync(first, isUncached: false, cancellationToken);

    /// <summary>Reads the frames of the beginning, optionally from the disk instead of the page cache.</summary>
    internal async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBeginningAsync(
        long first, bool isUncached, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        JournalLayout layout = JournalLayout.Of(_device);
        if (layout.First < first)
            throw new JournalCorruptedException(_device.Location, 0, $"{BeginningFile.Name(first)} is missing");
        if (layout.First != first)
            throw new JournalPrunedException(first, layout.First);
        if (!layout.IsPruned)
            yield break;
        using IStorageFile opened =
            TryOpen(BeginningFile.Name(first), layout) ?? throw new JournalPrunedException(first, JournalLayout.Of(_device).First);
        IStorageFile file = isUncached ? new UncachedFile(opened) : opened;
        await foreach (ReadOnlyMemory<byte> frame in BeginningFile.ReadFramesAsync(_device, file, first, cancellationToken))
            yield return frame;
    }

    /// <inheritdoc/>
    public async ValueTask BeginAtAsync(
        JournalRecord first, IAsyncEnumerable<ReadOnlyMemory<byte>> frames, CancellationToken cancellationToken = default)
    {
        if (!IsWriter)
            throw new InvalidOperationException("Acquire the writer before storing a beginning.");
        await _pruning.WaitAsync(cancellationToken);
        try
        {
            JournalRecord genesis = await this.RequireMayBeginAtAsync(first, cancellationToken);
            await BeginningFile.PrepareAsync(_device, genesis, first, frames, cancellationToken);
            await AdoptBeginningAsync(first.Position, cancellationToken);
            DeleteObsoleteFiles();
        }
        catch
        {
            // Delete the unfinished file, because it may have filled the disk.
            _device.Delete(BeginningFile.TemporaryName);
            throw;
        }
        finally
        {
            _pruning.Release();
        }
    }

    private async Task AdoptBeginningAsync(long first, CancellationToken cancellationToken)
    {
        await _writer.WaitAsync(cancellationToken);
        try
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            long head = ThrowUnlessWriter();

            // After a power failure, readers must not see a head from before the beginning.
            await _headFile.SyncAsync();
            _device.Rename(BeginningFile.TemporaryName, BeginningFile.Name(first));
            Volatile.Write(ref _first, first);
            _isOutcomeUnknown = head <= first;
            _device.SyncNames();
            if (head <= first)
                await RecoverAsync(CancellationToken.None);
        }
        finally
        {
            _writer.Release();
        }
    }

    /// <summary>Starts the segment after a beginning that the records have not reached. It follows no other segment.</summary>
    private async ValueTask<JournalTail> ContinueAfterAsync(JournalLayout layout, JournalTail? outrun)
    {
        outrun?.File.Dispose();
        _device.SyncNames();
        JournalSegmentHeader header = JournalSegmentHeader.Begin(outrun?.Header.Journal ?? _options.NewId());
        return await JournalTail.CreateAsync(_device, header with { First = layout.FirstInSegments });
    }

    private void DeleteObsoleteFiles()
    {
        JournalLayout layout = JournalLayout.Of(_device);
        if (layout.Obsolete is [])
            return;

        // An earlier writer may have ended between naming the beginning and syncing that name.
        _device.SyncNames();
        layout.Obsolete.ForEach(_device.Delete);
        _index.ForgetBefore(layout.Segments.FirstOrDefault());
    }

    /// <summary>Opens a file of the layout. Returns null if a pruning has deleted it meanwhile.</summary>
    private IStorageFile? TryOpen(string name, JournalLayout layout)
    {
        try
        {
            return _device.Open(name, FileAccess.Read);
        }
        catch (FileNotFoundException) when (JournalLayout.Of(_device).First != layout.First)
        {
            return null;
        }
    }
}
