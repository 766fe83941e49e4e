using System.IO.Pipelines;
using Walrus.Client.Buffers;
using Walrus.Client.Reading.Compact;
using Walrus.Client.Work;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;

namespace Walrus.Client.Reading;

/// <summary>
/// An open read of a blob. Its bytes can be copied once, and are verified and written in order. If the copy fails midway, it throws and
/// leaves partial output. The caller disposes the read.
/// </summary>
internal sealed class BlobRead : IAsyncDisposable
{
    private const int PieceBytes = 1 << 20;
    private const int JoinedBytes = 64 << 10;
    private const int MaxUnjoinedSlivers = 8;

    // Shorter reads do not read ahead. Download tools request 8 MiB ranges, which already keep all processors busy.
    private const int MinBytesForReadAhead = 9 << 20;

    // Up to this symbol size, a rebuild can be cheaper than recovery from symbols. A disk page holds so many symbols that a node would read
    // whole secondary slivers to return a few of them.
    private const int MaxShortSymbol = 64;

    // A compact read holds up to four windows, so they are smaller if the memory budget is small, or mostly in use.
    private const int MinWindowsPerBudget = 8, NarrowWindowDivisor = 4;

    private readonly SliverFetcher _fetcher;
    private readonly SharedRebuilds _rebuilds;
    private readonly BoundedWork _work;
    private readonly BlobReaderOptions _options;
    private readonly TimeProvider _time;
    private readonly ConsistencyCheck? _check;
    private readonly int _rowBytes;
    private MemoryLease? _lease;
    private SliverWindow? _window;
    private CompactRead? _compact;
    private SharedRebuilds.Share? _share;
    private RebuiltBlob? _rebuilt;
    private bool _readsAhead;
    private long _position;

    internal BlobRead(
        VerifiedBlobMetadata metadata, SliverFetcher fetcher, SharedRebuilds rebuilds, BoundedWork work,
        BlobReaderOptions options, TimeProvider time, ByteRange range, ConsistencyCheck? wholeBlobCheck)
    {
        Metadata = metadata;
        Range = range;
        _fetcher = fetcher;
        _rebuilds = rebuilds;
        _work = work;
        _options = options;
        _time = time;
        _check = wholeBlobCheck;
        _rowBytes = metadata.SliverLength(Axis.Primary);
        _position = range.Offset;
    }

    /// <summary>The blob's metadata.</summary>
    public VerifiedBlobMetadata Metadata { get; }

    /// <summary>The part of the blob that is read.</summary>
    public ByteRange Range { get; }

    /// <summary>The number of bytes that will be copied.</summary>
    public long Length => Range.Length;

    /// <summary>The number of bytes passed to the destination so far, including any write in progress.</summary>
    public long HandedOut { get; private set; }

    /// <summary>The bytes that each node served for this read.</summary>
    public ServedTally Served => _fetcher.Served;

    /// <summary>The whole blob, if slivers were missing and it had to be decoded. It is valid until the read is disposed.</summary>
    internal NativeBlobTarget? Rebuilt => _rebuilt?.Bytes;

    /// <summary>
    /// Whether the read may decode the whole blob in memory. If false, a read that needs to do so throws a
    /// <see cref="MemoryBudgetException"/>.
    /// </summary>
    internal bool MayRebuild { get; set; } = true;

    /// <summary>Whether this read shares a rebuild of the blob with reads of other ranges.</summary>
    private bool IsShared => Length < Metadata.UnencodedLength && Metadata.UnencodedLength >= SharedRebuilds.MinBlobBytes;

    /// <summary>Copies the content to a stream.</summary>
    /// <exception cref="BlobUnavailableException">Too few slivers are available.</exception>
    /// <exception cref="InconsistentBlobException">The blob turned out to be inconsistent.</exception>
    /// <exception cref="MemoryBudgetException">Slivers are missing, and there is not enough memory to rebuild the blob.</exception>
    public async Task CopyToAsync(Stream destination, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(destination);
        while (_compact is not null && _position < Range.End)
        {
            ReadOnlyMemory<byte> bytes = await _compact.ReadAsync(_position, cancellation).ConfigureAwait(false);
            await WriteAsync(destination, bytes, cancellation).ConfigureAwait(false);
        }

        if (_rebuilt is null && _position < Range.End)
        {
            await (_readsAhead ? CopyAheadAsync(destination, cancellation) : CopySliversAsync(destination, cancellation))
                .ConfigureAwait(false);
            if (_position < Range.End)
                await RebuildAsync(cancellation).ConfigureAwait(false);
        }

        while (_position < Range.End)
        {
            int count = (int)Math.Min(PieceBytes, Range.End - _position);
            await WriteAsync(destination, _rebuilt!.Bytes.Slice(_position, count), cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Copies the content to a pipe, and leaves the writer open.</summary>
    /// <exception cref="BlobUnavailableException">Too few slivers are available.</exception>
    public async Task CopyToAsync(PipeWriter destination, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(destination);
        Stream stream = destination.AsStream(leaveOpen: true);
        await using (stream.ConfigureAwait(false))
            await CopyToAsync(stream, cancellation).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_window is { } window)
            await window.DisposeAsync().ConfigureAwait(false);
        if (_compact is { } compact)
            await compact.DisposeAsync().ConfigureAwait(false);
        _lease?.Dispose();
        if (!IsShared)
            _rebuilt?.Dispose();
        else if (Interlocked.Exchange(ref _share, null) is { } share)
            await _rebuilds.LeaveAsync(share).ConfigureAwait(false);
    }

    internal async Task StartAsync(CancellationToken cancellationToken)
    {
        bool checkPadding = !Metadata.HasColumns && _check is ConsistencyCheck.Default or ConsistencyCheck.Strict;
        if (checkPadding)
            PaddingCheck.RequireZeroRows(Metadata, RowsOfData());
        if (_check == ConsistencyCheck.Strict)
            await RebuildAsync(cancellationToken).ConfigureAwait(false);
        else if (Metadata.HasColumns && Length > 0)
            await OpenCompactAsync(cancellationToken).ConfigureAwait(false);
        else if (IsShared && (_share = _rebuilds.TryJoinFinished(Metadata.BlobId, _fetcher.SkipsRoots)) is not null)
            _rebuilt = await _share.Blob.ConfigureAwait(false);
        else if (Length > 0)
            await OpenWindowAsync(checkPadding, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Starts a read of the whole blob. If a row is missing, it decodes the blob from whole slivers, which takes the fewest requests.
    /// </summary>
    internal Task StartWholeAsync(CancellationToken cancellationToken) =>
        SliverIndices.Between(0, RowsOfData()).Any(row => _fetcher.IsSuspect(row, Axis.Primary))
            ? RebuildAsync(cancellationToken)
            : StartAsync(cancellationToken);

    private int RowsOfData() => (int)((Metadata.UnencodedLength + _rowBytes - 1) / _rowBytes);

    private async Task OpenCompactAsync(CancellationToken cancellationToken)
    {
        int windowBytes = (int)Math.Min(_options.WindowBytes, _rebuilds.MemoryBytes / MinWindowsPerBudget);
        if (!_rebuilds.IsMemoryAmple)
            windowBytes /= NarrowWindowDivisor;
        _compact = new CompactRead(Metadata, _fetcher.CreateCompactFetcher(_time), _work, Range, windowBytes)
        {
            SkipsVerification = _fetcher.SkipsRoots,
            Served = Served,
        };
        _lease = await TakeMemoryAsync(_compact.MemoryBytes, cancellationToken).ConfigureAwait(false);
        await _compact.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task OpenWindowAsync(bool checkPadding, CancellationToken cancellationToken)
    {
        SliverIndex first = new((int)(Range.Offset / _rowBytes)), last = new((int)((Range.End - 1) / _rowBytes));
        bool isMemoryAmple = _rebuilds.IsMemoryAmple;
        int windowBytes = _fetcher.WindowBytes(_options.WindowBytes, isMemoryAmple);
        int width = Math.Clamp(windowBytes / _rowBytes, 1, Math.Min(_options.WindowSlivers, last.Value - first.Value + 1));
        bool isRebuildCheaper = Metadata.SymbolSize <= MaxShortSymbol && 2 * width > Metadata.Parameters.PrimarySymbols;
        if (isRebuildCheaper && SliverIndices.Between(first.Value, last.Value + 1).Any(row => _fetcher.Skips(row, Axis.Primary)))
        {
            // Rebuilding right away lets the disks read systematic and parity slivers at the same time.
            await RebuildAsync(cancellationToken).ConfigureAwait(false);
            return;
        }

        // In-process nodes copy cached slivers on the caller's thread, so a long read prefetches a second window on a separate thread.
        _readsAhead = Length > MinBytesForReadAhead && _fetcher.IsLocal && _rowBytes <= windowBytes && isMemoryAmple;
        int rows = (_readsAhead ? 2 * width : width) + 1;
        _lease = await TakeMemoryAsync((long)_rowBytes * rows, cancellationToken).ConfigureAwait(false);
        _window = new SliverWindow(_fetcher, _time, first, last, width, holdLast: checkPadding)
        {
            IsRebuildCheaper = isRebuildCheaper,
            MayOverfill = _readsAhead,
        };
        if (!await _window.FillAsync(cancellationToken).ConfigureAwait(false))
            await RebuildAsync(cancellationToken).ConfigureAwait(false);
        else if (await _window.PeekLastAsync().ConfigureAwait(false) is { } end)
            PaddingCheck.RequireZeroTail(Metadata, end.Sliver);
    }

    /// <summary>Copies slivers until the end of the range, or until one is unavailable.</summary>
    private async Task CopySliversAsync(Stream destination, CancellationToken cancellationToken)
    {
        while (_position < Range.End)
        {
            using FetchedSliver? fetched = await _window!.TakeAsync(cancellationToken).ConfigureAwait(false);
            if (fetched is null)
                return;
            ReadOnlyMemory<byte> bytes = NextBytesOf(fetched);
            if (2 * _rowBytes <= JoinedBytes && Length > MaxUnjoinedSlivers * _rowBytes && _window.IsNextReady)
                await WriteJoinedAsync(destination, bytes, _window, cancellationToken).ConfigureAwait(false);
            else
                await WriteAsync(destination, bytes, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Copies slivers while another thread fetches and recovers the following slivers.</summary>
    private async Task CopyAheadAsync(Stream destination, CancellationToken cancellationToken)
    {
        await foreach (FetchedSliver next in _window!.TakeAheadAsync(cancellationToken).ConfigureAwait(false))
        {
            using (next)
                await WriteAsync(destination, NextBytesOf(next), cancellationToken).ConfigureAwait(false);
        }
    }

    private ReadOnlyMemory<byte> NextBytesOf(FetchedSliver row)
    {
        int start = (int)(_position % _rowBytes);
        return row.Sliver.Data.Slice(start, (int)Math.Min(_rowBytes - start, Range.End - _position));
    }

    /// <summary>
    /// Combines a short sliver with the following slivers that have arrived, because copying is cheaper than separate writes.
    /// </summary>
    private async Task WriteJoinedAsync(
        Stream destination, ReadOnlyMemory<byte> first, SliverWindow window, CancellationToken cancellationToken)
    {
        using PooledBytes joined = PooledBytes.Rent(JoinedBytes);
        first.CopyTo(joined.Memory);
        int length = first.Length;
        for (; length + _rowBytes <= JoinedBytes && window.IsNextReady; length += _rowBytes)
        {
            using FetchedSliver next = (await window.TakeAsync(cancellationToken).ConfigureAwait(false))!;
            next.Sliver.Data.CopyTo(joined.Memory[length..]);
        }

        await WriteAsync(
            destination, joined.Memory[..(int)Math.Min(length, Range.End - _position)], cancellationToken).ConfigureAwait(false);
    }

    private async Task WriteAsync(Stream destination, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        // Count the bytes before writing, because a failed write may still have delivered most of them.
        HandedOut += bytes.Length;
        await destination.WriteAsync(bytes, cancellationToken).ConfigureAwait(false);
        _position += bytes.Length;
    }

    private ValueTask<MemoryLease> TakeMemoryAsync(long bytes, CancellationToken cancellationToken) =>
        _rebuilds.TakeMemoryAsync(bytes, _options.MemoryWait, cancellationToken);

    private async Task RebuildAsync(CancellationToken cancellationToken)
    {
        if (!MayRebuild)
            throw new MemoryBudgetException(BlobRebuild.MemoryOf(Metadata), limit: 0, "This read may not decode the blob in memory.");
        List<FetchedSliver> held = _window is { } window ? await window.TakeAllAsync().ConfigureAwait(false) : [];

        // Release the current lease first. Holding memory while waiting for more could deadlock all reads.
        _lease?.Dispose();
        if (!IsShared)
        {
            _rebuilt = await DecodeWholeAsync(held, cancellationToken).ConfigureAwait(false);
            return;
        }

        _share = _rebuilds.Join(Metadata.BlobId, _fetcher.SkipsRoots, stop => DecodeWholeAsync(held, stop), out bool hasStarted);
        if (!hasStarted)
            held.ForEach(static sliver => sliver.Dispose());
        _rebuilt = await _share.Blob.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Decodes the whole blob, taking ownership of the slivers that were already fetched.</summary>
    private async Task<RebuiltBlob> DecodeWholeAsync(List<FetchedSliver> held, CancellationToken cancellationToken)
    {
        MemoryLease? lease = null;
        try
        {
            lease = await TakeMemoryAsync(BlobRebuild.MemoryOf(Metadata), cancellationToken).ConfigureAwait(false);

            // A range read normally skips the consistency check, but a decoded blob needs it unless the caller authenticates the bytes.
            ConsistencyCheck check = _check ?? (_fetcher.SkipsRoots ? ConsistencyCheck.Skip : ConsistencyCheck.Default);
            BlobRebuild rebuild = new(Metadata, _fetcher, _work, _options, _time);
            return new RebuiltBlob(await rebuild.RunAsync(held, check, cancellationToken).ConfigureAwait(false), lease);
        }
        catch
        {
            held.ForEach(static sliver => sliver.Dispose());
            lease?.Dispose();
            throw;
        }
    }
}

/// <summary>
/// The part of the default consistency check that streaming needs (data plane 10.3). Every streamed sliver is already verified, so this
/// only checks that the padding after the blob's end is zero.
/// </summary>
internal static class PaddingCheck
{
    /// <summary>
    /// Checks that the systematic slivers from <paramref name="firstRow"/> on are all zeros. It uses only the metadata.
    /// </summary>
    /// <exception cref="InconsistentBlobException">A padding sliver is not all zeros.</exception>
    public static void RequireZeroRows(VerifiedBlobMetadata metadata, int firstRow)
    {
        if (firstRow >= metadata.Parameters.PrimarySymbols)
            return;
        Bytes32 zeros = RootOfZeros(metadata);
        for (int row = firstRow; row < metadata.Parameters.PrimarySymbols; row++)
        {
            if (metadata.RootOf(new SliverIndex(row), Axis.Primary) != zeros)
                throw new InconsistentBlobException(metadata.BlobId);
        }
    }

    /// <summary>Checks that the blob's last sliver has only zeros after the end of the content.</summary>
    /// <exception cref="InconsistentBlobException">The padding is not all zeros.</exception>
    public static void RequireZeroTail(VerifiedBlobMetadata metadata, Sliver last)
    {
        int used = (int)(metadata.UnencodedLength - (long)last.Index.Value * last.Data.Length);
        if (last.Data.Span[used..].ContainsAnyExcept((byte)0))
            throw new InconsistentBlobException(metadata.BlobId);
    }

    /// <summary>
    /// Computes the Merkle root of an all-zero row. The erasure code is linear, so the row expands to zeros, and all nodes on a tree level
    /// are equal except the last.
    /// </summary>
    private static Bytes32 RootOfZeros(VerifiedBlobMetadata metadata)
    {
        const int Node = Bytes32.Length;
        Span<byte> nodes = stackalloc byte[4 * Node];
        MerkleHasher.HashLeaves(new byte[metadata.SymbolSize], metadata.SymbolSize, stride: 0, count: 2, nodes);
        for (int count = metadata.Parameters.Shards; count > 1; count = (count + 1) / 2)
        {
            Bytes32 repeated = new(nodes[..Node]), last = new(nodes.Slice(Node, Node));
            (Bytes32 left, Bytes32 right) = count % 2 == 0 ? (repeated, last) : (last, default);
            repeated.CopyTo(nodes[Node..]);
            left.CopyTo(nodes[(2 * Node)..]);
            right.CopyTo(nodes[(3 * Node)..]);
            MerkleHasher.HashInner(nodes, nodes);
        }

        return new Bytes32(nodes.Slice(Node, Node));
    }
}
