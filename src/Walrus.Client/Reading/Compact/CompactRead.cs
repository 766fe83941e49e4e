using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Compact;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;

namespace Walrus.Client.Reading.Compact;

/// <summary>
/// Reads a range of a column blob, one window of rows at a time, and loads the next window while the current one is copied. Rows are
/// verified against their hashes. Only if that fails are whole columns verified, to find the nodes that sent wrong data.
/// </summary>
internal sealed class CompactRead : IAsyncDisposable
{
    // With less memory, verifying all columns after a wrong row would take too many round trips.
    private const int MinVerificationBytes = 1 << 20;

    // Unverified rows up to this size are decoded on the caller's thread, because that is faster than waking another.
    private const int MaxInlineBytes = 1 << 20;

    // Larger windows are assembled on worker threads, so that the caller's thread is free to decrypt and send.
    private const int MaxOnDemandBytes = 2 << 20;

    private readonly VerifiedBlobMetadata _metadata;
    private readonly CompactGeometry _geometry;
    private readonly CompactFetcher _fetcher;
    private readonly BoundedWork _work;
    private readonly ByteRange _range;
    private readonly int _rowsPerWindow;
    private readonly CancellationTokenSource _stop = new();
    private ByteRange _currentRange;
    private IRowWindow? _current;
    private Task<IRowWindow>? _next;
    private Task<FetchedColumns>? _ahead;

    /// <summary>Prepares to read a range that is not empty.</summary>
    public CompactRead(VerifiedBlobMetadata metadata, CompactFetcher fetcher, BoundedWork work, ByteRange range, int windowBytes)
    {
        _metadata = metadata;
        _geometry = metadata.Geometry;
        _fetcher = fetcher;
        _work = work;
        _range = range;

        // Two windows are merged, so that each node reads a blob of moderate size from its disk in one piece.
        int rows = _geometry.RowsCovering(range.Offset, range.Length).Count;
        int usualRows = Math.Max(windowBytes / _geometry.RowLength, 1);
        _rowsPerWindow = Math.Min(rows <= 2 * usualRows ? rows : usualRows, SliverBundle.MaxSliversPerRead);
        _currentRange = WindowFrom(range.Offset);
    }

    /// <summary>Whether rows are not verified, because the caller authenticates the content.</summary>
    public required bool SkipsVerification { get; init; }

    public required ServedTally Served { get; init; }

    /// <summary>The memory needed to fetch and decode one window of rows, while also holding the previous and next windows.</summary>
    public long MemoryBytes => WindowBytes + BufferBytes + (WindowFrom(_range.Offset) == _range ? 0 : 2 * WindowBytes);

    private long WindowBytes => (long)_rowsPerWindow * _geometry.RowLength;

    /// <summary>The memory for a decoded window. After a wrong row, the same memory is used for whole columns.</summary>
    private long BufferBytes => SkipsVerification || _rowsPerWindow == _geometry.Rows
        ? WindowBytes
        : Math.Max(WindowBytes, Math.Max(_geometry.ColumnLength, MinVerificationBytes));

    /// <summary>Loads the first window.</summary>
    /// <exception cref="BlobUnavailableException">Too few columns are available.</exception>
    /// <exception cref="InconsistentBlobException">Valid columns decode to a row that does not match its hash.</exception>
    public async Task StartAsync(CancellationToken cancellationToken) =>
        _current = await LoadAsync(_currentRange, cancellationToken).ConfigureAwait(false);

    /// <summary>Returns the next bytes, from the position at which the previous bytes ended. They are valid until the next call.</summary>
    /// <inheritdoc cref="StartAsync"/>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(long position, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (position == _currentRange.End)
        {
            IRowWindow loaded = await _next!.WaitAsync(cancellationToken).ConfigureAwait(false);
            _current!.Dispose();
            _current = loaded;
            _currentRange = WindowFrom(position);
            _next = null;
        }

        if (_next is null && _currentRange.End < _range.End)
            _next = PrefetchAsync(WindowFrom(_currentRange.End));
        return _current!.Read((int)(position - StartOfRow(_currentRange.Offset)), (int)(_currentRange.End - position));
    }

    public async ValueTask DisposeAsync()
    {
        Interlocked.Exchange(ref _current, null)?.Dispose();
        if (Interlocked.Exchange(ref _next, null) is { } next)
        {
            await _stop.CancelAsync().ConfigureAwait(false);
            await DiscardAsync(next).ConfigureAwait(false);
            await DiscardAsync(Interlocked.Exchange(ref _ahead, null)).ConfigureAwait(false);
        }

        _stop.Dispose();
    }

    /// <summary>Waits for a load whose result is not needed, and releases that result. A failure of the load does not matter.</summary>
    private static async Task DiscardAsync<T>(Task<T>? load)
        where T : IDisposable
    {
        if (load is null)
            return;
        await ((Task)load).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (load.IsCompletedSuccessfully)
            (await load.ConfigureAwait(false)).Dispose();
    }

    private long StartOfRow(long position) => position - position % _geometry.RowLength;

    private ByteRange WindowFrom(long position) => new(position, Math.Min(StartOfRow(position) + WindowBytes, _range.End) - position);

    // In-process nodes copy cached columns on the caller's thread, so the load starts on another one.
    private Task<IRowWindow> PrefetchAsync(ByteRange window) => Task.Run(() => LoadAsync(window, _stop.Token), _stop.Token);

    private async Task<IRowWindow> LoadAsync(ByteRange window, CancellationToken cancellationToken)
    {
        Task<FetchedColumns> fetch = Interlocked.Exchange(ref _ahead, null) ?? FetchAsync(window, cancellationToken);
        using FetchedColumns columns = await fetch.ConfigureAwait(false);
        bool isPartOfRow = columns.ByIndex.Count < _geometry.SourceColumns;
        bool assemblesOnDemand = SkipsVerification && (isPartOfRow || WindowBytes <= MaxOnDemandBytes);
        if (assemblesOnDemand && columns.ByIndex.Keys.All(column => column.Value < _geometry.SourceColumns))
        {
            Served.Add(columns.ByIndex.Values);
            return new SourceRows(_geometry, columns);
        }

        // Fetch the next window while this window is decoded. Skip the prefetch for the first window, so that the first bytes arrive
        // sooner.
        if (window.Offset > _range.Offset && window.End < _range.End)
            _ahead = Task.Run(() => FetchAsync(WindowFrom(window.End), cancellationToken), cancellationToken);
        if (await TryDecodeAsync(columns, cancellationToken).ConfigureAwait(false) is { } rows)
            return rows;

        // Wait for the prefetch, because the fetcher supports only one call at a time. Discard the prefetched window, because it may come
        // from the nodes that just sent invalid data.
        await DiscardAsync(Interlocked.Exchange(ref _ahead, null)).ConfigureAwait(false);
        await _fetcher.ReplaceWithVerifiedAsync(columns, BufferBytes, cancellationToken).ConfigureAwait(false);
        return await TryDecodeAsync(columns, cancellationToken).ConfigureAwait(false)
            ?? throw new InconsistentBlobException(_metadata.BlobId);
    }

    /// <summary>Fetches enough columns to decode a window.</summary>
    private async Task<FetchedColumns> FetchAsync(ByteRange window, CancellationToken cancellationToken)
    {
        (int first, int count) = _geometry.RowsCovering(window.Offset, window.Length);
        FetchedColumns columns = new(new RowRange(first, count));
        try
        {
            // Only verification needs whole rows. Without it, first try to fetch just the columns that contain the requested bytes.
            bool hasOwnColumns = SkipsVerification && window.Length < _geometry.RowLength
                && await _fetcher.TryAddAsync(columns, ColumnsOf(window), cancellationToken).ConfigureAwait(false);
            if (!hasOwnColumns)
                await _fetcher.FillAsync(columns, cancellationToken).ConfigureAwait(false);
            return columns;
        }
        catch
        {
            columns.Dispose();
            throw;
        }
    }

    /// <summary>Returns the source columns that hold bytes of a range.</summary>
    private SliverIndex[] ColumnsOf(ByteRange range)
    {
        int first = (int)(range.Offset / _geometry.SymbolSize), last = (int)((range.End - 1) / _geometry.SymbolSize);
        IEnumerable<int> symbols = Enumerable.Range(first, Math.Min(last - first + 1, _geometry.SourceColumns));
        return [.. symbols.Select(symbol => new SliverIndex(symbol % _geometry.SourceColumns))];
    }

    private Task<DecodedRows?> TryDecodeAsync(FetchedColumns columns, CancellationToken cancellationToken) =>
        SkipsVerification && WindowBytes <= MaxInlineBytes
            ? Task.FromResult(TryDecode(columns, threads: 1))
            : _work.RunAsync(() => TryDecode(columns, _work.AvailableThreads), cancellationToken);

    /// <summary>Decodes the rows, and credits the nodes that provided them. Returns null if a row does not match its hash.</summary>
    private DecodedRows? TryDecode(FetchedColumns columns, int threads)
    {
        EncodingOptions options = new() { MaxDegreeOfParallelism = threads };
        DecodedRows rows = new(columns.Rows.Count * _geometry.RowLength);
        if (SkipsVerification)
        {
            CompactRows.Decode(_geometry, columns.Slivers, rows.Memory, options);
        }
        else if (!CompactRows.TryDecode(_metadata, columns.Rows.First, columns.Slivers, rows.Memory, options))
        {
            rows.Dispose();
            return null;
        }

        Served.Add(columns.ByIndex.Values);
        return rows;
    }
}
