using System.Buffers;

namespace Walrus.Storage.Devices;

/// <summary>
/// Reads a file directly from the disk, bypassing the page cache. After a failed write-back, the cache holds bytes that the disk never
/// received. This class does not evict those bytes, because they may be the only copy.
/// </summary>
internal sealed class UncachedFile(IStorageFile inner) : IStorageFile
{
    public string Name => inner.Name;

    public long Length => inner.Length;

    public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int length = (int)Math.Clamp(Length - offset, 0, buffer.Length);
        using IMemoryOwner<byte>? run = length == 0 ? null : await ReadRunAsync(offset, length, cancellationToken);
        run?.Memory.CopyTo(buffer);
        return run is null ? 0 : length;
    }

    public ValueTask<IMemoryOwner<byte>?> ReadRunAsync(long offset, int length, CancellationToken cancellationToken) =>
        inner.ReadUncachedAsync(offset, length, cancellationToken);

    public ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers) => inner.WriteAsync(offset, buffers);

    public ValueTask SyncAsync() => inner.SyncAsync();

    public void BeginSync(long offset, long length) => inner.BeginSync(offset, length);

    public void Truncate(long length) => inner.Truncate(length);

    public bool TryPunch(long offset, long length) => inner.TryPunch(offset, length);

    public void Uncache(long offset, long length) => inner.Uncache(offset, length);

    public void Dispose() => inner.Dispose();
}
