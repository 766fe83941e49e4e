using Microsoft.Win32.SafeHandles;
using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Files;

namespace Walrus.Storage.Spooling;

/// <summary>
/// Buffers a body of unknown length as it arrives, so that the encoder can read it by position repeatedly. The body stays in pooled memory
/// up to a threshold, as far as the memory budget allows, and otherwise moves to an unlinked temporary file. A single writer fills the
/// spool, after which it supports concurrent readers.
/// </summary>
internal sealed class BlobSpool : IBlobSource, IAsyncDisposable
{
    /// <summary>The default number of bytes kept in memory before the spool moves to a file.</summary>
    public const int DefaultMemoryThreshold = 4 << 20;

    private const int ChunkSize = 256 << 10;

    // Most bodies are small, so the first chunk is small too. It is replaced by a full-size chunk if the body outgrows it.
    private const int SmallChunkSize = 16 << 10;

    // Disk space is reserved in increments of this size.
    private const long DiskStep = 16 << 20;

    private readonly SpoolSpace _space;
    private readonly int _memoryThreshold;
    private readonly List<NativeMemoryBlock> _chunks = [];
    private long _capacity;
    private long _disk;
    private SafeFileHandle? _file;

    /// <summary>Creates an empty spool that spills into <paramref name="folder"/>.</summary>
    /// <param name="folder">The folder for temporary files, which is created on demand.</param>
    /// <param name="memoryThreshold">The maximum number of bytes to keep in memory.</param>
    public BlobSpool(string folder, int memoryThreshold = DefaultMemoryThreshold) : this(new SpoolSpace(folder), memoryThreshold) { }

    /// <summary>Creates an empty spool that shares <paramref name="space"/> with other spools.</summary>
    /// <param name="space">The shared memory and disk budget.</param>
    /// <param name="memoryThreshold">The maximum number of bytes to keep in memory, if the budget allows.</param>
    public BlobSpool(SpoolSpace space, int memoryThreshold = DefaultMemoryThreshold) =>
        (_space, _memoryThreshold) = (space, memoryThreshold);

    /// <inheritdoc/>
    public long Length { get; private set; }

    /// <summary>Appends bytes.</summary>
    /// <exception cref="SpoolFullException">There is no space for the bytes.</exception>
    /// <exception cref="IOException">The write to the disk fails.</exception>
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
        catch (IOException ex) when (SpoolDisk.IsFull(ex))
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

    /// <summary>Releases the memory and deletes the file.</summary>
    public ValueTask DisposeAsync()
    {
        ReturnChunks();
        _file?.Dispose();
        _space.GiveDisk(Interlocked.Exchange(ref _disk, 0));
        return ValueTask.CompletedTask;
    }

    /// <summary>Grows the in-memory buffer to the given length. Returns false if the memory budget is exhausted.</summary>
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
        DurableFile.CreateFolder(_space.Folder);
        string path = Path.Combine(_space.Folder, Path.GetRandomFileName());
        // The file is deleted when its handle closes. The next start cleans up any files that a crash leaves behind.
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
        // A short write into the page cache is cheaper than switching to another thread.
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
