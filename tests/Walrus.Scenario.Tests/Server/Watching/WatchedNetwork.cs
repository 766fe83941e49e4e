namespace Walrus.Scenario.Tests.Server.Watching;

/// <summary>A server that sends traces to a test collector. Telemetry is configured only through the variables that Aspire sets.</summary>
public sealed class WatchedNetwork : IAsyncLifetime
{
    private readonly TemporaryFolder _data = new();
    private ServerProcessHandle _server = null!;

    internal TraceCollector Collector { get; private set; } = null!;

    internal HttpClient Gateway => _server.Gateway;

    internal S3Probe S3 => new(_data.Path);

    internal ServerPorts Ports { get; } = ServerPorts.Find();

    internal int DashboardPort { get; } = FreePorts.Take();

    /// <summary>The variables that replace or add to those of Aspire.</summary>
    internal Dictionary<string, string> Variables { get; } = [];

    public async ValueTask InitializeAsync()
    {
        Collector = await TraceCollector.StartAsync();
        Dictionary<string, string> environment = new()
        {
            ["OTEL_EXPORTER_OTLP_ENDPOINT"] = Collector.Address.AbsoluteUri,
            ["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf",
            ["OTEL_BSP_SCHEDULE_DELAY"] = "100",
            ["OTEL_TRACES_SAMPLER"] = "always_on",
            ["Orleans__EnableDistributedTracing"] = "true",
        };
        foreach ((string name, string value) in Variables)
            environment[name] = value;
        _server = await ServerProcessHandle.StartAsync(
            ServerProcessHandle.Arguments(Ports, _data.Path, "--shards", "10", "--dashboard-port", $"{DashboardPort}"),
            environment, Ports.Gateway);
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
            await _server.DisposeAsync();
        await Collector.DisposeAsync();
        _data.Dispose();
    }

    /// <summary>Stores some bytes and reads them back.</summary>
    internal async Task StoreAndReadAsync(int seed)
    {
        byte[] bytes = new byte[100_000];
        new Random(seed).NextBytes(bytes);
        WalrusTestClient client = new(Gateway);
        StoredBlob stored = await client.StoreAsync(bytes, epochs: 5);
        Assert.Equal(bytes, await client.ReadAsync(stored.BlobId));
    }

    /// <summary>Makes S3 export its metrics. A request opens its database, and advancing the clock triggers its maintenance.</summary>
    internal async Task UseS3Async()
    {
        await S3.SendAsync(HttpMethod.Get, "/");
        using HttpResponseMessage answer = await Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { seconds = 1 });
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }
}
