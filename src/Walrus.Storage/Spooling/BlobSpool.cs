using Microsoft.Win32.SafeHandles;
using Walrus.Core.Buffers;
using Walrus.Core.Encoding;

namespace Walrus.Storage.Spooling;

/// <summary>
/// Holds a body of unknown length while it comes in, and then serves it by position as often as the encoder needs:
/// in pooled memory while it is small, or as large as its user has room for, and in an unlinked temporary file beyond.
/// Written by one, then read by many.
/// </summary>
public sealed class BlobSpool : IBlobSource, IAsyncDisposable
{
    /// <summary>Bytes kept in memory before the spool moves to a file.</summary>
    public const int DefaultMemoryThreshold = 4 << 20;

    private const int ChunkSize = 256 << 10;

    // Most bodies are small: the first chunk is replaced by a whole one when there is more.
    private const int SmallChunkSize = 16 << 10;

    // How much room is taken on the disk at a time.
    private const long DiskStep = 16 << 20;

    private readonly SpoolSpace _space;
    private readonly int _memoryThreshold;
    private readonly List<NativeMemoryBlock> _chunks = [];
    private long _capacity;
    private long _disk;
    private SafeFileHandle? _file;

    /// <summary>An empty spool that spills into <paramref name="folder"/>.</summary>
    /// <param name="folder">Made when it is needed.</param>
    /// <param name="memoryThreshold">Bytes kept in memory.</param>
    public BlobSpool(string folder, int memoryThreshold = DefaultMemoryThreshold) : this(new SpoolSpace(folder), memoryThreshold) { }

    /// <summary>An empty spool that shares <paramref name="space"/> with others.</summary>
    /// <param name="space">What it takes memory and disk from.</param>
    /// <param name="memoryThreshold">Bytes kept in memory, if there is room for them.</param>
    public BlobSpool(SpoolSpace space, int memoryThreshold = DefaultMemoryThreshold) =>
        (_space, _memoryThreshold) = (space, memoryThreshold);

    /// <inheritdoc/>
    public long Length { get; private set; }

    /// <summary>Appends bytes.</summary>
    /// <exception cref="SpoolFullException">There is no room for them.</exception>
    /// <exception cref="IOException">The disk refuses them.</exception>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellation = default)
    {
        long length = Length + bytes.Length;
        try
        {
            if (_file is null && (length > _memoryThreshold || !TryGrow(length)))
                await SpillAsync(cancellation);
            if (_file is not null)
                await AppendToFileAsync(_file, bytes, Length, cancellation);
            else
                AppendToMemory(bytes.Span);
        }
        catch (IOException full) when (SpoolDisk.IsFull(full))
        {
            throw SpoolSpace.DiskFull();
        }

        Length = length;
    }

    /// <inheritdoc/>
    public void Read(long offset, Span<byte> destination)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset + destination.Length, Length, nameof(offset));
        if (_file is not null)
            ReadFile(_file, offset, destination);
        else
            ReadMemory(offset, destination);
    }

    /// <summary>Returns the memory, removes the file.</summary>
    public ValueTask DisposeAsync()
    {
        ReturnChunks();
        _file?.Dispose();
        _space.GiveDisk(Interlocked.Exchange(ref _disk, 0));
        return ValueTask.CompletedTask;
    }

    /// <summary>Makes room for so many bytes in memory; false when there is none.</summary>
    private bool TryGrow(long length)
    {
        while (_capacity < length)
        {
            int size = length <= SmallChunkSize ? SmallChunkSize : ChunkSize;
            if (!_space.TryTakeMemory(size))
                return false;
            NativeMemoryBlock chunk = NativePool.Rent(size);
            if (_capacity == SmallChunkSize)
            {
                _chunks[0].Span(0, SmallChunkSize).CopyTo(chunk.Span(0, size));
                ReturnChunks();
            }

            _chunks.Add(chunk);
            _capacity += size;
        }

        return true;
    }

    private void AppendToMemory(ReadOnlySpan<byte> bytes)
    {
        long position = Length;
        while (!bytes.IsEmpty)
        {
            (int chunk, int offset) = ((int)(position / ChunkSize), (int)(position % ChunkSize));
            int count = Math.Min(bytes.Length, ChunkSize - offset);
            bytes[..count].CopyTo(_chunks[chunk].Span(offset, count));
            bytes = bytes[count..];
            position += count;
        }
    }

    private void ReadMemory(long offset, Span<byte> destination)
    {
        while (!destination.IsEmpty)
        {
            (int chunk, int start) = ((int)(offset / ChunkSize), (int)(offset % ChunkSize));
            int count = Math.Min(destination.Length, ChunkSize - start);
            _chunks[chunk].Span(start, count).CopyTo(destination);
            destination = destination[count..];
            offset += count;
        }
    }

    private async ValueTask SpillAsync(CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(_space.Folder);
        string path = Path.Combine(_space.Folder, Path.GetRandomFileName());
        // Gone with its handle, so that a crash leaves at most what the next start sweeps.
        _file = File.OpenHandle(
            path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None, FileOptions.DeleteOnClose | FileOptions.Asynchronous);
        long written = 0;
        foreach (NativeMemoryBlock chunk in _chunks)
        {
            int count = (int)Math.Min(ChunkSize, Length - written);
            await AppendToFileAsync(_file, chunk.Slice(0, count), written, cancellationToken);
            written += count;
        }

        ReturnChunks();
    }

    private async ValueTask AppendToFileAsync(
        SafeFileHandle file, ReadOnlyMemory<byte> bytes, long offset, CancellationToken cancellationToken)
    {
        for (; _disk < offset + bytes.Length; _disk += DiskStep)
            _space.TakeDisk(DiskStep);
        // A short write into the page cache costs less than a hop to another thread.
        if (bytes.Length <= ChunkSize)
            RandomAccess.Write(file, bytes.Span, offset);
        else
            await RandomAccess.WriteAsync(file, bytes, offset, cancellationToken);
    }

    private void ReturnChunks()
    {
        foreach (NativeMemoryBlock chunk in _chunks)
            chunk.Dispose();
        _chunks.Clear();
        _space.GiveMemory(_capacity);
        _capacity = 0;
    }

    private static void ReadFile(SafeFileHandle file, long offset, Span<byte> destination)
    {
        while (!destination.IsEmpty)
        {
            int count = RandomAccess.Read(file, destination, offset);
            if (count == 0)
                throw new EndOfStreamException($"The spool ends before byte {offset}.");
            destination = destination[count..];
            offset += count;
        }
    }
}
