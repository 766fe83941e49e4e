using Walrus.Storage.Devices;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// The handle of a file that is opened on demand. All stores of a process share one limit for idle handles, beyond which the least
/// recently used is closed. Safe for concurrent use.
/// </summary>
internal sealed class CachedHandle : IDisposable
{
    public const int MaxIdle = 256;

    // Guards the list of idle handles, and the fields of all instances. Files are opened and closed outside this lock.
    private static readonly Lock Gate = new();
    private static readonly LinkedList<CachedHandle> Idle = [];

    private readonly IStorageDevice _device;
    private readonly string _name;
    private readonly LinkedListNode<CachedHandle> _node;
    private IStorageFile? _file;
    private int _users;
    private bool _disposed;

    /// <param name="device">The device that holds the file.</param>
    /// <param name="name">The name of the file.</param>
    /// <param name="created">The open handle, if the file has just been created.</param>
    public CachedHandle(IStorageDevice device, string name, IStorageFile? created) =>
        (_device, _name, _file, _node) = (device, name, created, new(this));

    /// <summary>The reason why the file was last opened read-only, or null if it was opened for writing.</summary>
    public string? ReadOnlyCause { get; private set; }

    /// <summary>Whether the file stays open after its last lease ends. Set this only during a lease.</summary>
    public bool IsPinned { get; set; }

    /// <summary>Opens the file if necessary, and keeps it open until the lease is disposed.</summary>
    public Lease Acquire()
    {
        lock (Gate)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            if (_file is not null)
                return AddUser(_file);
        }

        (IStorageFile? opened, string? readOnlyCause) = Open();
        try
        {
            lock (Gate)
            {
                ObjectDisposedException.ThrowIf(_disposed, this);
                // Another thread may have opened the file first.
                if (_file is null)
                    (_file, ReadOnlyCause, opened) = (opened, readOnlyCause, null);
                return AddUser(_file);
            }
        }
        finally
        {
            opened?.Dispose();
        }
    }

    public void Dispose()
    {
        lock (Gate)
        {
            _disposed = true;
            _node.List?.Remove(_node);
        }

        _file?.Dispose();
    }

    private (IStorageFile File, string? ReadOnlyCause) Open()
    {
        try
        {
            return (_device.Open(_name, FileAccess.ReadWrite), null);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            return (_device.Open(_name, FileAccess.Read), ex.Message);
        }
    }

    private Lease AddUser(IStorageFile file)
    {
        _users++;
        _node.List?.Remove(_node);
        return new Lease(this, file);
    }

    private void Release()
    {
        IStorageFile? evicted = null;
        lock (Gate)
        {
            if (--_users > 0 || _disposed)
                return;
            // A read-only handle is not cached, because the cause may be temporary.
            if (ReadOnlyCause is not null)
                evicted = Evict();
            else if (!IsPinned)
                evicted = BecomeIdle();
        }

        evicted?.Dispose();
    }

    private IStorageFile? BecomeIdle()
    {
        Idle.AddLast(_node);
        return Idle.Count > MaxIdle ? Idle.First!.Value.Evict() : null;
    }

    private IStorageFile? Evict()
    {
        _node.List?.Remove(_node);
        return Interlocked.Exchange(ref _file, null);
    }

    /// <summary>Keeps the file open until it is disposed.</summary>
    public readonly struct Lease(CachedHandle owner, IStorageFile file) : IDisposable
    {
        public IStorageFile File => file;

        public void Dispose() => owner.Release();
    }
}
