using Walrus.Ledger.Stores;

namespace Walrus.Storage.States;

/// <summary>An empty store for one replay. It owns its folder, and deletes it afterwards.</summary>
internal sealed class ScratchStateStore : IDisposable
{
    private readonly string _folder;
    private readonly RocksStateStore _store;

    public ScratchStateStore(string folder)
    {
        _folder = folder;
        if (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any())
            Directory.Delete(folder, recursive: true);
        _store = new RocksStateStore(folder);
    }

    public StoreOptions Options => new(_store);

    public void Dispose()
    {
        _store.Dispose();
        Directory.Delete(_folder, recursive: true);
    }
}
