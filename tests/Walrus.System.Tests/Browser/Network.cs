using System.Globalization;
using System.Security.Cryptography;

namespace Walrus.System.Tests.Browser;

/// <summary>A server with all roles, whose dashboard is served under a base path.</summary>
public sealed class Network : IAsyncLifetime
{
    private const string Banner = "dashboard ";
    private const int Nodes = 10;

    private readonly TemporaryFolder _data = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly int _port = FreePorts.Take(2);
    private ServerProcessHandle? _server;

    public Uri Dashboard { get; private set; } = null!;

    public string Data => _data.Path;

    public HttpClient Gateway => _server!.Gateway;

    public async ValueTask InitializeAsync() => await StartAsync();

    public async ValueTask DisposeAsync()
    {
        if (_server is { } server)
            await server.DisposeAsync();
        _data.Dispose();
    }

    /// <summary>Stops the server.</summary>
    public async Task EndAsync()
    {
        await using ServerProcessHandle server = _server!;
        _server = null;
        Assert.Equal(0, await server.TerminateAsync());
    }

    /// <summary>Starts the server. A restart uses the same ports and data.</summary>
    public async Task StartAsync()
    {
        _server = await ServerProcessHandle.StartAsync(
            _ports, _data.Path, "--nodes", $"{Nodes}", "--shards", "100", "--epoch", "1h", "--s3-port", $"{_port + 1}",
            "--dashboard-port", $"{_port}", "--dashboard-url", $"http://127.0.0.1:{_port}/walrus/");
        // The dashboard's URL is the first line that the server prints.
        string first = _server.Output.First();
        Assert.StartsWith(Banner, first, StringComparison.Ordinal);
        Dashboard = new Uri($"{first[Banner.Length..].Trim()}/");
    }

    /// <summary>Returns an object that restores the network when it is disposed, so that a failed test does not affect others.</summary>
    public IAsyncDisposable RepairAfterwards() => new Repair(this);

    public Task StopNodeAsync(int index) => PostAsync($"/dev/v1/nodes/{index}/stop", "");

    public Task StartNodeAsync(int index) => PostAsync($"/dev/v1/nodes/{index}/start", "");

    /// <summary>Injects a fault into a node, using the fault's name in the development controls.</summary>
    public Task InjectAsync(int index, string fault) => PostAsync($"/dev/v1/nodes/{index}/faults", $$"""{"kind":"{{fault}}"}""");

    /// <summary>Stores the given number of new blobs.</summary>
    public async Task StoreAsync(int count)
    {
        WalrusTestClient client = new(Gateway);
        for (int i = 0; i < count; i++)
            await client.StoreAsync(RandomNumberGenerator.GetBytes(1000), epochs: 20);
    }

    public async Task<int> EpochAsync() => (int)(await new Walrus.Client.Ledger.LedgerClient(Gateway).GetInfoAsync()).Epoch.Value;

    public Task AdvanceEpochAsync() => PostAsync("/dev/v1/clock/advance", """{"epochs":1}""");

    public Task AdvanceAsync(TimeSpan time) =>
        PostAsync("/dev/v1/clock/advance", string.Create(CultureInfo.InvariantCulture, $$"""{"seconds":{{(long)time.TotalSeconds}}}"""));

    private async Task PostAsync(string path, string body)
    {
        using StringContent content = new(body);
        using HttpResponseMessage answer = await Gateway.PostAsync(new Uri(path, UriKind.Relative), content);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    private sealed class Repair(Network network) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            if (network._server is null)
                await network.StartAsync();
            for (int node = 0; node < Nodes; node++)
            {
                await network.StartNodeAsync(node);
                await network.InjectAsync(node, "none");
            }

            // A failed proof shows on the pages until its node passes a later challenge.
            for (int epochs = 0; epochs < 3 && await HasFailedProofAsync(); epochs++)
                await network.AdvanceEpochAsync();
        }

        private async Task<bool> HasFailedProofAsync()
        {
            string status = await network.Gateway.GetStringAsync(new Uri("/v1/network/status", UriKind.Relative));
            return status.Contains("failedProof", StringComparison.Ordinal);
        }
    }
}
