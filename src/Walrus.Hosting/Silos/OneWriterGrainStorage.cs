using Orleans.Storage;

namespace Walrus.Hosting.Silos;

/// <summary>
/// Serializes writes to a grain storage whose database allows only one writer. Otherwise a second writer would find the SQLite file locked,
/// and the provider would block a thread pool thread for 100 ms or more.
/// </summary>
/// <remarks>
/// Reads do not wait. PostgreSQL and Redis allow many writers, and need no queue.
/// </remarks>
internal sealed class OneWriterGrainStorage(IGrainStorage storage) : IGrainStorage, ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private readonly SemaphoreSlim _lock = new(1);

    /// <inheritdoc/>
    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        storage.ReadStateAsync(stateName, grainId, grainState);

    /// <inheritdoc/>
    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        InTurnAsync(() => storage.WriteStateAsync(stateName, grainId, grainState));

    /// <inheritdoc/>
    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        InTurnAsync(() => storage.ClearStateAsync(stateName, grainId, grainState));

    /// <summary>Forwards the silo's lifecycle to the inner storage, which opens its database when the silo starts.</summary>
    public void Participate(ISiloLifecycle lifecycle) => (storage as ILifecycleParticipant<ISiloLifecycle>)?.Participate(lifecycle);

    /// <inheritdoc/>
    public void Dispose() => _lock.Dispose();

    private async Task InTurnAsync(Func<Task> write)
    {
        await _lock.WaitAsync();
        try
        {
            await write();
        }
        finally
        {
            _lock.Release();
        }
    }
}
