using Microsoft.Extensions.Logging;
using Orleans.Storage;

namespace Walrus.Hosting.Silos;

/// <summary>
/// Grain storage that tolerates failures of its file. A grain whose state cannot be read starts with empty state, and a grain whose state
/// cannot be written continues. A damaged file is replaced.
/// </summary>
internal sealed partial class DerivedGrainStorage(IGrainStorage storage, GrainStateFile file, ILogger<DerivedGrainStorage> logger)
    : IGrainStorage, ILifecycleParticipant<ISiloLifecycle>
{
    private readonly Lock _replacing = new();
    private volatile int _replaced;
    private volatile bool _isUnwritable;

    /// <inheritdoc/>
    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        int known = _replaced;
        try
        {
            await storage.ReadStateAsync(stateName, grainId, grainState);
        }
        catch (Exception exception)
        {
            Note(exception, known);
            grainState.State = Activator.CreateInstance<T>();
            (grainState.ETag, grainState.RecordExists) = (null, false);
        }
    }

    /// <inheritdoc/>
    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ChangeAsync(() => storage.WriteStateAsync(stateName, grainId, grainState), grainState);

    /// <inheritdoc/>
    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ChangeAsync(() => storage.ClearStateAsync(stateName, grainId, grainState), grainState);

    /// <summary>Forwards the silo's lifecycle to the inner storage, which opens its database when the silo starts.</summary>
    public void Participate(ISiloLifecycle lifecycle) => (storage as ILifecycleParticipant<ISiloLifecycle>)?.Participate(lifecycle);

    private async Task ChangeAsync<T>(Func<Task> change, IGrainState<T> grainState)
    {
        int known = _replaced;
        try
        {
            await change();
            _isUnwritable = false;
        }
        catch (InconsistentStateException) when (known > 0 && grainState.ETag is not null)
        {
            // The ETag refers to the file that was replaced.
            grainState.ETag = null;
            await change();
        }
        catch (Exception ex) when (ex is not InconsistentStateException)
        {
            Note(ex, known);
        }
    }

    private void Note(Exception failure, int known)
    {
        if (!GrainStateFile.IsDamage(failure))
        {
            if (!_isUnwritable)
                Log.Unwritable(logger, failure.GetBaseException().Message);
            _isUnwritable = true;
            return;
        }

        lock (_replacing)
        {
            // Many grains encounter the same damage, but only the first replaces the file.
            if (_replaced != known)
                return;
            _replaced++;
            Replace(failure);
        }
    }

    private void Replace(Exception damage)
    {
        try
        {
            file.Replace();
            Log.Replaced(logger, damage.GetBaseException().Message);
        }
        catch (Exception ex) when (ex is Microsoft.Data.Sqlite.SqliteException or IOException or UnauthorizedAccessException)
        {
            Log.Unwritable(logger, ex.Message);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            1, LogLevel.Warning, "The grain state file was damaged ({Reason}), so it was moved aside and recreated. Nothing is lost.")]
        public static partial void Replaced(ILogger logger, string reason);

        [LoggerMessage(2, LogLevel.Warning, "Grain state cannot be saved to disk ({Reason}). Grains continue without it.")]
        public static partial void Unwritable(ILogger logger, string reason);
    }
}
