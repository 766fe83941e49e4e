using Walrus.Client.Buffers;
using Walrus.Client.Reading;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;

namespace Walrus.Client.Quilts;

/// <summary>
/// An open read of one file in a quilt. Its bytes can be copied once, and are verified and written in order. If the copy fails midway, it
/// throws and leaves partial output. The caller disposes the read.
/// </summary>
internal sealed class QuiltFileRead : IDisposable
{
    private readonly ColumnFetcher _fetcher;
    private readonly QuiltColumns _columns;
    private readonly QuiltPatchHead _head;
    private readonly int _width;
    private long _start;
    private ColumnBatch? _batch;
    private int _batchStart;

    internal QuiltFileRead(ColumnFetcher fetcher, QuiltColumns columns, QuiltPatchHead head, ColumnBatch first, int width)
    {
        _fetcher = fetcher;
        _columns = columns;
        _head = head;
        _width = width;
        _start = head.Start;
        Length = head.Length;
        _batch = first;
    }

    /// <summary>The name of the file in the quilt.</summary>
    public string Identifier => _head.Identifier;

    /// <summary>The file's tags.</summary>
    public QuiltTags Tags => _head.Tags;

    /// <summary>The number of bytes that will be copied.</summary>
    public long Length { get; private set; }

    /// <summary>The number of bytes passed to the destination so far, including any write in progress.</summary>
    public long HandedOut { get; private set; }

    /// <summary>The bytes that each node served for this read.</summary>
    public ServedTally Served => _fetcher.Served;

    /// <summary>Reads only this part of the file. Call it before copying. The task completes once the first bytes have arrived.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The range is empty or outside the file.</exception>
    /// <exception cref="BlobUnavailableException">Too few nodes responded.</exception>
    /// <exception cref="MemoryBudgetException">The wait for memory timed out.</exception>
    public async Task SelectAsync(ByteRange part, CancellationToken cancellation)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(part.Offset, nameof(part));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(part.Length, nameof(part));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(part.End, _head.Length, nameof(part));
        (_start, Length) = (_head.Start + part.Offset, part.Length);
        await BatchWithAsync((int)(_start / _fetcher.ColumnBytes), cancellation).ConfigureAwait(false);
    }

    /// <summary>Copies the content to a stream.</summary>
    /// <exception cref="BlobUnavailableException">Too few nodes responded.</exception>
    /// <exception cref="MemoryBudgetException">The wait for memory timed out.</exception>
    public async Task CopyToAsync(Stream destination, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(destination);
        while (HandedOut < Length)
        {
            long position = _start + HandedOut;
            (int column, int offset) = ((int)(position / _fetcher.ColumnBytes), (int)(position % _fetcher.ColumnBytes));
            ColumnBatch batch = await BatchWithAsync(column, cancellation).ConfigureAwait(false);
            int count = (int)Math.Min(_fetcher.ColumnBytes - offset, Length - HandedOut);
            // Count the bytes before writing, because a failed write may still have delivered most of them.
            HandedOut += count;
            await destination.WriteAsync(batch.Slivers[column - _batchStart].Data.Slice(offset, count), cancellation).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _batch?.Dispose();
        _batch = null;
    }

    private async ValueTask<ColumnBatch> BatchWithAsync(int column, CancellationToken cancellationToken)
    {
        if (_batch is { } here && column < _batchStart + here.Slivers.Count)
            return here;
        // Release the current batch first. Holding memory while waiting for more could deadlock all reads.
        Dispose();
        _batchStart = column;
        SliverIndex first = new(_columns.Start.Value + column);
        int last = (int)((_start + Length - 1) / _fetcher.ColumnBytes);
        _batch = await _fetcher.FetchAsync(first, Math.Min(_width, last - column + 1), cancellationToken).ConfigureAwait(false);
        return _batch;
    }
}
