using Walrus.Client.Json;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Storage.Postgres;

namespace Walrus.Hosting.Health;

/// <summary>
/// Tells a database that has lost its synchronous standby from one that never had one. Each process remembers that in its data folder,
/// because a restored database would forget it.
/// </summary>
/// <param name="marker">Null if the process has no data folder, and so remembers only until it ends.</param>
internal sealed class StandbyMemory(PostgresStandbyMode mode, Marker? marker)
{
    private bool _hadStandby = marker?.IsSet ?? false;

    /// <summary>Returns the value for <see cref="DatabaseBody.Standby"/>.</summary>
    public string Judge(PostgresReplication found)
    {
        bool isSynchronous = found is { WaitsForStandby: true, HasStandby: true };
        _hadStandby = mode == PostgresStandbyMode.Auto && (_hadStandby || isSynchronous);
        return isSynchronous ? DatabaseBody.Synchronous
            : mode == PostgresStandbyMode.External ? DatabaseBody.External
            : found.WaitsForStandby ? DatabaseBody.Waiting
            : _hadStandby ? DatabaseBody.Lost
            : DatabaseBody.None;
    }

    /// <exception cref="IOException">The data folder cannot be written.</exception>
    public void Save()
    {
        if (_hadStandby)
            marker?.Set();
        else
            marker?.Clear();
    }
}
