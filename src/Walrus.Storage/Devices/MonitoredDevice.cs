using System.Buffers;

namespace Walrus.Storage.Devices;

/// <summary>A device that tells a <see cref="DiskMonitor"/> when each of its calls begins and ends.</summary>
internal sealed class MonitoredDevice(IStorageDevice inner, DiskMonitor monitor) : IStorageDevice
{
    public string Location => inner.Location;

    public IReadOnlyList<string> List()
    {
        using (monitor.Reads.Begin())
            return inner.List();
    }

    public IStorageFile Create(string name)
    {
        using (monitor.Writes.Begin())
            return new MonitoredFile(inner.Create(name), monitor);
    }

    public IStorageFile Open(string name, FileAccess access)
    {
        using (monitor.Reads.Begin())
            return new MonitoredFile(inner.Open(name, access), monitor);
    }

    public void Delete(string name)
    {
        using (monitor.Writes.Begin())
            inner.Delete(name);
    }

    public void Rename(string name, string newName)
    {
        using (monitor.Writes.Begin())
            inner.Rename(name, newName);
    }

    public void SyncNames()
    {
        using (monitor.Writes.Begin())
            inner.SyncNames();
    }

    public IDisposable Lock(string name)
    {
        using (monitor.Writes.Begin())
            return inner.Lock(name);
    }
}

/// <summary>A file of a <see cref="MonitoredDevice"/>.</summary>
internal sealed class MonitoredFile(IStorageFile inner, DiskMonitor monitor) : IStorageFile
{
    public string Name => inner.Name;

    public long Length => inner.Length;

    public long AllocatedBytes => inner.AllocatedBytes;

    public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        using (monitor.Reads.Begin())
            return await inner.ReadAsync(offset, buffer, cancellationToken);
    }

    public async ValueTask<IMemoryOwner<byte>?> ReadRunAsync(long offset, int length, CancellationToken cancellationToken)
    {
        using (monitor.Reads.Begin())
            return await inner.ReadRunAsync(offset, length, cancellationToken);
    }

    async ValueTask<IMemoryOwner<byte>?> IStorageFile.ReadUncachedAsync(long offset, int length, CancellationToken cancellationToken)
    {
        using (monitor.Reads.Begin())
            return await inner.ReadUncachedAsync(offset, length, cancellationToken);
    }

    public async ValueTask<bool> TryReadScatteredAsync(IReadOnlyList<(long Offset, Memory<byte> Target)> pieces)
    {
        using (monitor.Reads.Begin())
            return await inner.TryReadScatteredAsync(pieces);
    }

    long IStorageFile.FindData(long offset)
    {
        using (monitor.Reads.Begin())
            return inner.FindData(offset);
    }

    public void Prefetch(long offset, long length)
    {
        using (monitor.Reads.Begin())
            inner.Prefetch(offset, length);
    }

    public async ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        using (monitor.Writes.Begin())
            await inner.WriteAsync(offset, buffers);
    }

    public async ValueTask AppendUncachedAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        using (monitor.Writes.Begin())
            await inner.AppendUncachedAsync(offset, buffers);
    }

    public async ValueTask SyncAsync()
    {
        using (monitor.Writes.Begin())
            await inner.SyncAsync();
    }

    public void BeginSync(long offset, long length)
    {
        using (monitor.Writes.Begin())
            inner.BeginSync(offset, length);
    }

    public void Truncate(long length)
    {
        using (monitor.Writes.Begin())
            inner.Truncate(length);
    }

    public bool TryPunch(long offset, long length)
    {
        using (monitor.Writes.Begin())
            return inner.TryPunch(offset, length);
    }

    public void Uncache(long offset, long length)
    {
        using (monitor.Writes.Begin())
            inner.Uncache(offset, length);
    }

    public void Dispose() => inner.Dispose();
}
