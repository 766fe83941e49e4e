using Walrus.Storage.Devices;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// Reads a segment despite bad sectors, which appear as damaged bytes. A read throws if there are too many bad sectors or if the segment's
/// header is also unreadable, because that indicates a failing disk.
/// </summary>
internal sealed class SalvageWindow(LogSegment segment) : IFileWindow
{
    private const int BlockLength = 4 << 10;
    private const int MaxBadBlocks = 64;

    private readonly FileWindow _window = new(segment.File);
    private readonly SortedSet<long> _badBlocks = [];

    /// <summary>The blocks that could not be read individually after a longer read failed.</summary>
    public IEnumerable<LogRange> BadBlocks =>
        _badBlocks.Select(offset => new LogRange(new LogPoint(segment.Number, (uint)offset), BlockLength));

    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(long offset, int length, CancellationToken cancellationToken)
    {
        // Reading ahead would run into a known bad block again, and each attempt can take seconds.
        if (_badBlocks.Count > 0)
            return await ReadBlocksAsync(offset, length, cancellationToken);
        try
        {
            return await _window.ReadAsync(offset, length, cancellationToken);
        }
        catch (IOException)
        {
            return await ReadBlocksAsync(offset, length, cancellationToken);
        }
    }

    public void Dispose() => _window.Dispose();

    private async ValueTask<byte[]> ReadBlocksAsync(long offset, int length, CancellationToken cancellationToken)
    {
        long end = Math.Max(offset, Math.Min(offset + length, segment.File.Length));
        byte[] bytes = new byte[end - offset];
        for (long block = offset / BlockLength * BlockLength; block < end; block += BlockLength)
        {
            long start = Math.Max(block, offset);
            Memory<byte> piece = bytes.AsMemory((int)(start - offset), (int)(Math.Min(block + BlockLength, end) - start));
            if (_badBlocks.Contains(block) || !await TryReadAsync(block, start, piece, cancellationToken))
                piece.Span.Fill(byte.MaxValue);
        }
        return bytes;
    }

    private async ValueTask<bool> TryReadAsync(long block, long start, Memory<byte> piece, CancellationToken cancellationToken)
    {
        try
        {
            await segment.File.ReadAsync(start, piece, cancellationToken);
            return true;
        }
        catch (IOException) when (_badBlocks.Count < MaxBadBlocks)
        {
            segment.File.Uncache(0, BlockLength);
            if (!await segment.HasHeaderAsync(cancellationToken))
                throw;
            _badBlocks.Add(block);
            return false;
        }
    }
}
