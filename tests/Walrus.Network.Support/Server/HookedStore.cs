using Walrus.Core.Encoding;
using Walrus.Hosting.Backups.Targets;

namespace Walrus.Network.Support.Server;

/// <summary>A target's folder that calls the test before each change, with the name of the file.</summary>
internal sealed class HookedStore(string folder, Func<string, Task> beforeChange) : ITargetStore
{
    private readonly FolderStore _inner = new(folder);

    public string Place => _inner.Place;

    /// <summary>Creates a store that makes some changes and then none, as if its process had been killed.</summary>
    public static HookedStore KilledAfter(string folder, int changes) =>
        new(folder, _ => Interlocked.Decrement(ref changes) < 0 ? throw new OperationCanceledException() : Task.CompletedTask);

    public IAsyncEnumerable<string> ListAsync(string prefix, CancellationToken cancellationToken) =>
        _inner.ListAsync(prefix, cancellationToken);

    public Task<T?> ReadAsync<T>(string name, Func<long, FillBuffer, Task<T>> read, CancellationToken cancellationToken) where T : class =>
        _inner.ReadAsync(name, read, cancellationToken);

    public Task PrepareAsync(CancellationToken cancellationToken) => _inner.PrepareAsync(cancellationToken);

    public async Task<bool> AddAsync(string name, IBlobSource content, CancellationToken cancellationToken)
    {
        await beforeChange(name);
        return await _inner.AddAsync(name, content, cancellationToken);
    }

    public async Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        await beforeChange(name);
        await _inner.DeleteAsync(name, cancellationToken);
    }

    public void Sync() => _inner.Sync();

    public void Dispose() => _inner.Dispose();
}
