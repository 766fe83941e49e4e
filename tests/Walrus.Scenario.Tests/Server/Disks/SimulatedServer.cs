using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>
/// Runs a server with four nodes and ten shards on <see cref="SimulatedDisks"/>, and tracks the blobs that it has acknowledged.
/// </summary>
internal sealed class SimulatedServer : IAsyncDisposable
{
    private readonly TemporaryFolder _root = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly Dictionary<BlobId, byte[]> _blobs = [];
    private HostedServer? _server;

    public SimulatedServer() => Hardware = new SimulatedDisks(_root.Path);

    public SimulatedDisks Hardware { get; }

    public HttpClient Gateway => _server!.Gateway;

    public IServiceProvider Services => _server!.Services;

    public SimulatedDisk[] AddDisks(params string[] paths) => Array.ConvertAll(paths, path => Hardware.Add(path));

    public async Task RestartAsync(SimulatedDisk[] disks, params string[] options)
    {
        await StopAsync();
        _server = await HostedServer.StartAsync(Arguments(disks, options), environment: null, hardware: Hardware);
    }

    public Task<string> RefusalAsync(SimulatedDisk[] disks) => HostedServer.RefusalAsync(Arguments(disks, []), hardware: Hardware);

    public async Task StopAsync()
    {
        Hardware.ResumeAll();
        if (_server is not null)
            await _server.DisposeAsync();
    }

    public async Task StoreAsync(int count, int length = 5000)
    {
        for (int i = 0; i < count; i++)
        {
            byte[] content = Bytes.Random(_blobs.Count, length);
            _blobs.Add((await new WalrusTestClient(Gateway).StoreAsync(content, epochs: 5)).BlobId, content);
        }
    }

    public async Task AssertAllBlobsReadAsync()
    {
        foreach ((BlobId blob, byte[] content) in _blobs)
            Assert.Equal(content, await Gateway.GetByteArrayAsync(new Uri($"/v1/blobs/{blob}", UriKind.Relative)));
    }

    public Task<NetworkStatusBody> WaitUntilHealthyAsync() =>
        Gateway.WaitForAsync("the server is healthy", static status => status.IsSettled() && status.Status == NetworkStatusBody.Healthy);

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _root.Dispose();
    }

    private IEnumerable<string> Arguments(SimulatedDisk[] disks, string[] options) => ServerProcessHandle.Arguments(
        _ports, Path.Combine(_root.Path, "data"), ["--nodes", "4", "--shards", "10", .. SimulatedDisks.Option(disks), .. options]);
}
