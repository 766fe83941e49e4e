using System.Buffers;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Slivers.Scrub;

/// <summary>Reads a file sequentially in long runs that bypass the page cache. No byte is read twice, so the disk never seeks.</summary>
/// <param name="end">The offset at which reading stops.</param>
/// <param name="onRead">Called with the length of each run.</param>
internal sealed class ScrubWindow(IStorageFile file, long end, Func<long, CancellationToken, ValueTask> onRead) : IFileWindow
{
    /// <summary>The maximum number of bytes that a caller may request at a time.</summary>
    public const int MaxLength = 128 << 10;

    // A whole number of pages that fits in one huge page.
    private const int RunBytes = (2 << 20) - MaxLength;

    private readonly RunBuffer _buffer = RunBuffer.Rent((int)Math.Clamp(end, 1, RunBytes + MaxLength));
    private long _start;
    private int _count;

    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(long offset, int length, CancellationToken cancellationToken)
    {
        length = (int)Math.Min(length, end - offset);
        if (offset < _start || offset + length > _start + _count)
            await SlideAsync(offset, cancellationToken);
        return _buffer.Memory.Slice((int)(offset - _start), length);
    }

    public void Dispose() => _buffer.Dispose();

    private async ValueTask SlideAsync(long offset, CancellationToken cancellationToken)
    {
        int kept = offset < _start ? 0 : (int)Math.Max(_start + _count - offset, 0);
        _buffer.Memory.Slice(_count - kept, kept).CopyTo(_buffer.Memory);
        (_start, _count) = (offset, kept);

        int length = (int)Math.Min(RunBytes, end - offset - kept);
        using (IMemoryOwner<byte>? run = await file.ReadRunAsync(offset + kept, length, cancellationToken))
        {
            if (run is null)
                throw new EndOfStreamException($"{file.Name} is shorter than {end} bytes.");
            run.Memory.CopyTo(_buffer.Memory[kept..]);
        }

        _count += length;
        await onRead(length, cancellationToken);
    }
}
