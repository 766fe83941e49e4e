namespace Walrus.Benchmarks.Features.Rig;

/// <summary>Holds what the trials of a run share: the servers, and the baselines that take a server.</summary>
internal sealed class Bench(string folder, int firstPort) : IAsyncDisposable
{
    private const int PortsPerServer = 20;

    private readonly Dictionary<int, (Measurement Put, Measurement Get)> _transfers = [];
    private Deployment? _shared;
    private int _folders;

    /// <summary>The first port for a trial's own server.</summary>
    public int OwnPort => firstPort + PortsPerServer;

    public string CreateFolder() => Directory.CreateDirectory(Path.Combine(folder, $"trial-{++_folders}")).FullName;

    public async Task<Deployment> GetServerAsync() => _shared ??= await Deployment.ServeAsync(CreateFolder(), firstPort);

    /// <summary>Stops the shared server, whose background work would count towards a trial that does not use it.</summary>
    public async Task StopServerAsync()
    {
        if (_shared is not null)
        {
            await _shared.DisposeAsync();
            Directory.Delete(_shared.Folder, recursive: true);
        }

        _shared = null;
    }

    /// <summary>Measures a store and a read of so many bytes through HTTP, which is the cheapest interface.</summary>
    public async Task<(Measurement Put, Measurement Get)> GetTransferAsync(int bytes)
    {
        if (_transfers.TryGetValue(bytes, out var known))
            return known;

        Deployment server = await GetServerAsync();
        (byte[] content, string id) = (Inputs.Bytes(bytes), "");
        Measurement put = await FamilyMeter.MeasureAsync("HTTP put", async () => id = await server.PutAsync(content));
        Measurement get = await FamilyMeter.MeasureAsync("HTTP get", () => server.ReadAsync($"/v1/blobs/{id}", content));
        return _transfers[bytes] = (put, get);
    }

    public async ValueTask DisposeAsync() => await StopServerAsync();
}
