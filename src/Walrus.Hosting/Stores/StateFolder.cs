using Walrus.Core.Files;
using Walrus.Hosting.Files;
using Walrus.Ledger.Stores;
using Walrus.Runtime.Replication.State;
using Walrus.Storage;
using Walrus.Storage.Devices;
using Walrus.Storage.States;

namespace Walrus.Hosting.Stores;

/// <summary>
/// The folder <c>ledger/state</c>, which holds a lock, the store and a marker file. The store is discarded if the marker is missing. Damage
/// is recorded by deleting the marker, because that works even on a full disk.
/// </summary>
internal sealed class StateFolder : IStateFolder, IDisposable
{
    private const string Marker = "intact";
    private const long FitsInMemoryBytes = 256 << 20;

    private readonly LocalDevice _device;
    private readonly IDisposable _lock;
    private readonly SemaphoreSlim _scratchTurn = new(1, 1);
    private RocksStateStore _store;
    private bool _isNew;

    /// <summary>Opens the store, or an empty one if it is missing or damaged.</summary>
    /// <param name="isExpected">Whether the process has run before.</param>
    public StateFolder(string folder, bool isExpected)
    {
        _device = new LocalDevice(folder);
        _lock = _device.Lock("lock");
        try
        {
            if (Directory.Exists(ScratchPath))
                Directory.Delete(ScratchPath, recursive: true);
            _store = OpenExisting(isExpected) ?? Create();
        }
        catch
        {
            _lock.Dispose();
            throw;
        }
    }

    public StoreOptions Options => new(_store);

    public string? Loss { get; private set; }

    public bool NeedsFlush => _store.UnflushedBytes >= RocksStateStore.FlushBytes;

    /// <summary>The failure that has stopped the replica.</summary>
    public StateStoreException? Failure { get; private set; }

    private string ScratchPath => Path.Combine(_device.Location, "scratch");

    private string StorePath => Path.Combine(_device.Location, "store");

    /// <summary>
    /// Opens the folder, or returns the reason why the state must be kept in memory. This lets a server with a small state start on a full
    /// disk.
    /// </summary>
    /// <exception cref="StateStoreException">The store cannot be opened, and the state is too large for memory.</exception>
    public static (StateFolder? Folder, string? Obstacle) TryOpen(DataFolder data)
    {
        if (!RocksLibrary.TryLoad())
            return (null, "RocksDB is not available on this platform.");
        try
        {
            return (new StateFolder(data.State, isExpected: Directory.Exists(data.Events)), null);
        }
        catch (Exception ex) when ((ex is StateStoreException or StorageException || IsOfFiles(ex)) && IsSmall(data))
        {
            return (null, ex.Message);
        }
    }

    /// <summary>Returns a warning if the disk has enough space for the store's writes but not for compaction, or null otherwise.</summary>
    public string? FindLackOfSpace()
    {
        try
        {
            return _store.IsBackgroundWorkFailing()
                ? $"The disk of {_device.Location} is too full to merge the files of the ledger's store. "
                    + "Free some space there, or the server will stop."
                : null;
        }
        catch (StateStoreException)
        {
            // The store is closed, because it is being replaced or the server is stopping.
            return null;
        }
    }

    public void Flush(bool wait)
    {
        _isNew = false;
        _store.Flush(wait);
    }

    public void Clear()
    {
        if (_isNew && _store.UnflushedBytes == 0)
            return;
        _store.Dispose();
        _store = Create();
    }

    public void Fail(StateStoreException failure)
    {
        Failure = failure;
        try
        {
            if (failure.NeedsRebuild && File.Exists(Path.Combine(_device.Location, Marker)))
                _device.Delete(Marker);
        }
        catch (Exception ex) when (IsOfFiles(ex))
        {
            Failure = new StateStoreException($"{failure.Message} It cannot be discarded: {ex.Message}", failure);
        }
    }

    public async Task<T> WithScratchAsync<T>(Func<StoreOptions, Task<T>> use)
    {
        await _scratchTurn.WaitAsync();
        try
        {
            using ScratchStateStore scratch = new(ScratchPath);
            return await use(scratch.Options);
        }
        finally
        {
            _scratchTurn.Release();
        }
    }

    public void Dispose()
    {
        _store.Dispose();
        _lock.Dispose();
        _scratchTurn.Dispose();
    }

    private static bool IsOfFiles(Exception failure) => failure is IOException or UnauthorizedAccessException;

    /// <summary>
    /// Returns whether the state fits in memory. The snapshots and events are counted too, because the store may be missing.
    /// </summary>
    private static bool IsSmall(DataFolder data) => SizeOf(data.State) + SizeOf(data.Snapshots) + SizeOf(data.Events) < FitsInMemoryBytes;

    private static long SizeOf(string folder) => Directory.Exists(folder)
        ? new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Length)
        : 0;

    private RocksStateStore? OpenExisting(bool isExpected)
    {
        try
        {
            if (!Directory.Exists(StorePath))
                Loss = isExpected ? $"The ledger has no store in {_device.Location}." : null;
            else if (!_device.List().Contains(Marker) || !File.Exists(Path.Combine(StorePath, "CURRENT")))
                Loss = $"The ledger's store in {StorePath} is damaged.";
            else
                return new RocksStateStore(StorePath);
        }
        catch (StateStoreException ex) when (ex.NeedsRebuild)
        {
            Loss = ex.Message;
        }

        return null;
    }

    /// <summary>
    /// Replaces the store with an empty one. The marker is deleted first, so that a crash cannot leave a partly deleted store in use.
    /// </summary>
    private RocksStateStore Create()
    {
        try
        {
            _device.Delete(Marker);
            if (Directory.Exists(StorePath))
            {
                _device.SyncNames();
                Directory.Delete(StorePath, recursive: true);
                _device.SyncNames();
            }

            DurableFile.CreateFolder(StorePath);
            _device.Create(Marker).Dispose();
            _device.SyncNames();
        }
        catch (Exception ex) when (IsOfFiles(ex))
        {
            throw new StateStoreException($"The ledger's store in {StorePath} cannot be created: {ex.Message}", ex);
        }

        _isNew = true;
        return new RocksStateStore(StorePath);
    }
}
