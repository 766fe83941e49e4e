using System.Buffers;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Tests.Devices;

/// <summary>Simulates a failed write-back: the written data is still in the page cache, but never reached the disk.</summary>
internal sealed class ForgetfulDevice : IStorageDevice
{
    private readonly MemoryDevice _cache = new();
    private (string File, int Offset, byte[] Bytes) _lost = ("", 0, []);

    public string Location => _cache.Location;

    /// <summary>Makes the disk hold these bytes instead of the ones that were written.</summary>
    public void Lose(string file, int offset, byte[] bytes) => _lost = (file, offset, bytes);

    /// <summary>Returns the disk as it would be after a reboot, without the lost write.</summary>
    public MemoryDevice Reboot()
    {
        MemoryDevice disk = _cache.Copy();
        byte[] content = disk.Read(_lost.File);
        _lost.Bytes.CopyTo(content, _lost.Offset);
        disk.Replace(_lost.File, content);
        return disk;
    }

    public IReadOnlyList<string> List() => _cache.List();

    public IStorageFile Create(string name) => new CachedFile(this, _cache.Create(name));

    public IStorageFile Open(string name, FileAccess access) => new CachedFile(this, _cache.Open(name, access));

    public void Delete(string name) => _cache.Delete(name);

    public void Rename(string name, string newName) => _cache.Rename(name, newName);

    public void SyncNames() => _cache.SyncNames();

    public IDisposable Lock(string name) => _cache.Lock(name);

    private sealed class CachedFile(ForgetfulDevice device, IStorageFile inner) : IStorageFile
    {
        public string Name => inner.Name;

        public long Length => inner.Length;

        public ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken) =>
            inner.ReadAsync(offset, buffer, cancellationToken);

        async ValueTask<IMemoryOwner<byte>?> IStorageFile.ReadUncachedAsync(long offset, int length, CancellationToken cancellationToken)
        {
            using IStorageFile? onDisk = Name == device._lost.File ? device.Reboot().Open(Name, FileAccess.Read) : null;
            return await (onDisk ?? inner).ReadRunAsync(offset, length, cancellationToken);
        }

        public ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers) => inner.WriteAsync(offset, buffers);

        public ValueTask SyncAsync() => inner.SyncAsync();

        public void BeginSync(long offset, long length) => inner.BeginSync(offset, length);

        public void Truncate(long length) => inner.Truncate(length);

        public bool TryPunch(long offset, long length) => inner.TryPunch(offset, length);

        public void Uncache(long offset, long length) => inner.Uncache(offset, length);

        public void Dispose() => inner.Dispose();
    }
}
