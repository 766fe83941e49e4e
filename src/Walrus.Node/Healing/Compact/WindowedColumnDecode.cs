using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.Reading.Compact;
using Walrus.Client.Work;
using Walrus.Core.Buffers;
using Walrus.Core.Compact;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Healing.Compact;

/// <summary>
/// Decodes a column blob that does not fit in memory, one window (a range of rows) at a time. The rebuilt columns can be stored only after
/// they are complete and the blob is known to be consistent. Until then, they are collected in a temporary file.
/// </summary>
internal sealed class WindowedColumnDecode : IColumnDecode, ISliverSink
{
    private readonly BlobReader _reader;
    private readonly VerifiedBlobMetadata _metadata;
    private readonly CompactGeometry _geometry;
    private readonly string _folder;
    private readonly int _rowsPerWindow;

    // The position of each wanted column in the temporary file.
    private readonly Dictionary<SliverPairIndex, int> _positions = [];
    private SpooledStripes? _columns;

    /// <param name="windowBytes">The size of a window. About five windows are in memory at a time.</param>
    public WindowedColumnDecode(
        BlobReader reader, VerifiedBlobMetadata metadata, IEnumerable<ShardIndex> wanted, string folder, long windowBytes)
    {
        (_reader, _metadata, _geometry, _folder) = (reader, metadata, metadata.Geometry, folder);
        _rowsPerWindow = (int)Math.Max(windowBytes / _geometry.RowLength / CompactHashes.BlockRows, 1) * CompactHashes.BlockRows;
        foreach (ShardIndex shard in wanted)
            _positions.Add(metadata.Parameters.PairOf(shard, metadata.BlobId), _positions.Count);
    }

    private int PieceLength => _rowsPerWindow * _geometry.SymbolSize;

    private int WindowLength => _rowsPerWindow * _geometry.RowLength;

    // Always returns false. This class verifies every row that it reads, so it has no fast path for unverified input.
    public Task<bool> TryDecodeWantedAsync(CommitteeSnapshot committee, IReadOnlySet<ObjectId> askedLast, BoundedWork work) =>
        Task.FromResult(false);

    public async Task<bool> TryRunAsync(CommitteeSnapshot committee, IReadOnlySet<ObjectId> askedLast, BoundedWork work)
    {
        await DisposeAsync();
        _columns = new SpooledStripes(_folder, _positions.Count, PieceLength);
        await using CompactRead read = _reader.CreateCompactRead(_metadata, committee, askedLast, work, WindowLength);
        try
        {
            await read.StartAsync(CancellationToken.None);
            return await EncodeAsync(read, _columns, work) == _metadata.BlobId;
        }
        catch (InconsistentBlobException)
        {
            return false;
        }
    }

    public async Task StoreAsync(ISliverStore store, ShardIndex[] shards)
    {
        foreach (ShardIndex[] bundle in shards.Chunk(RepairedSlivers.PairsPerBundle(_metadata)))
        {
            using RepairedSlivers slivers = new(_metadata, bundle);
            foreach (SliverPairIndex pair in slivers.Pairs)
                _columns!.Read(_positions[pair], offset: 0, slivers.Memory.Data(pair, CompactGeometry.ColumnAxis));
            Sliver[] columns = [.. slivers.SlotsOf(bundle).Select(slivers.Read)];
            SliverFault[] faults = SliverVerifier.Check(columns, _metadata, new EncodingOptions { MaxDegreeOfParallelism = 1 });
            if (faults.Any(static fault => fault != SliverFault.None))
                throw new IOException($"A temporary file in {_folder} has returned wrong bytes.");
            await slivers.StoreAsync(store, slivers.SlotsOf(bundle), CancellationToken.None);
        }
    }

    public ValueTask DisposeAsync() => _columns?.DisposeAsync() ?? ValueTask.CompletedTask;

    void ISliverSink.Write(SliverPairIndex pair, Axis axis, int offset, ReadOnlySpan<byte> bytes) =>
        bytes.CopyTo(_columns!.NextPieceOf(_positions[pair]).Span[(offset % PieceLength)..]);

    /// <summary>Encodes the rows as they arrive, and returns the resulting blob id.</summary>
    private async Task<BlobId> EncodeAsync(CompactRead read, SpooledStripes columns, BoundedWork work)
    {
        using CompactHashes hashes = new(_geometry);
        using NativeMemoryBlock buffer = NativePool.Rent(WindowLength);
        SliverOutput output = SliverOutput.OfColumns(_metadata.Parameters, _geometry.ColumnLength, _positions.Keys, this);
        for (int row = 0; row < _geometry.Rows; row += _rowsPerWindow)
        {
            long start = (long)row * _geometry.RowLength;
            Window window = new(start, buffer.Slice(0, (int)Math.Min(WindowLength, _geometry.BlobSize - start)), _geometry.BlobSize);
            await window.FillAsync(read);
            int count = Math.Min(_rowsPerWindow, _geometry.Rows - row);
            await work.RunAsync(
                () => CompactEncoding.RunRows(_geometry, row, count, window, output, hashes, Options()), CancellationToken.None);
            await columns.AppendAsync();
        }

        BlobMetadata encoded = await work.RunAsync(() => hashes.ToMetadata(Options()), CancellationToken.None);
        return VerifiedBlobMetadata.FromEncoding(encoded, _metadata.Parameters).BlobId;

        EncodingOptions Options() => new() { MaxDegreeOfParallelism = work.AvailableThreads };
    }

    /// <summary>A blob source that holds only one window of the blob, beginning at <paramref name="start"/>.</summary>
    private sealed class Window(long start, Memory<byte> bytes, long blobLength) : IBlobSource
    {
        public long Length => blobLength;

        public async Task FillAsync(CompactRead read)
        {
            for (int done = 0; done < bytes.Length;)
            {
                ReadOnlyMemory<byte> next = await read.ReadAsync(start + done, CancellationToken.None);
                int count = Math.Min(next.Length, bytes.Length - done);
                next[..count].CopyTo(bytes[done..]);
                done += count;
            }
        }

        public void Read(long offset, Span<byte> destination) =>
            bytes.Span.Slice((int)(offset - start), destination.Length).CopyTo(destination);
    }
}
