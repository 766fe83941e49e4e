using Walrus.Client.Buffers;
using Walrus.Core.Encoding;

namespace Walrus.Hosting.Backups.Targets;

/// <summary>Holds content of a known length: in memory if it is small, and otherwise in a private file that has no name.</summary>
internal sealed class Spool : IDisposable
{
    private const int MaxBytesInMemory = 8 << 20;

    private readonly PooledBytes? _memory;

    /// <param name="folder">An existing folder; null for the system's temporary folder.</param>
    public Spool(long length, string? folder)
    {
        _memory = length <= MaxBytesInMemory ? PooledBytes.Rent((int)length) : null;
        Stream = _memory?.AsStream() ?? TemporaryFile.Create(folder);
    }

    public Stream Stream { get; }

    /// <summary>The content. Use it only after all of it has been written to <see cref="Stream"/>.</summary>
    public IBlobSource Source =>
        field ??= _memory is null ? new FileBlobSource(((FileStream)Stream).SafeFileHandle) : new MemoryBlobSource(_memory.Memory);

    public void Dispose()
    {
        Stream.Dispose();
        _memory?.Dispose();
    }
}
