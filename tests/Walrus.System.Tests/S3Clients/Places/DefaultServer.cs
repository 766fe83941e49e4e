using Walrus.Client.S3;

namespace Walrus.System.Tests.S3Clients.Places;

/// <summary>A single process with the nodes, shards and epochs of a production server, behind an nginx proxy that terminates TLS.</summary>
internal sealed class DefaultServer : Place
{
    private readonly SocketsHttpHandler _connections = new();
    private readonly int _port = FreePorts.Take(12);
    private TlsProxy? _proxy;

    public override string CertificateFile => _proxy!.CertificateFile;

    /// <summary>A client for the management calls, which bypasses the proxy.</summary>
    public S3Client Management => new(_connections, new Uri($"http://127.0.0.1:{_port + 1}"), AccessKey, SecretKey, TimeProvider.System);

    public override async ValueTask InitializeAsync()
    {
        int proxyPort = FreePorts.Take();
        (Gateway.BaseAddress, Endpoint) = (new Uri($"http://127.0.0.1:{_port}"), $"https://127.0.0.1:{proxyPort}");
        await AddServerAsync(
            OneServer.Name,
            [
                "--roles", "node,gateway,s3", "--nodes", "10", "--shards", "301", "--epoch", "1d",
                "--gateway-port", $"{_port}", "--s3-port", $"{_port + 1}", "--node-base-port", $"{_port + 2}",
            ],
            environment: []);
        _proxy = await TlsProxy.StartAsync(Path.Combine(Folder, "nginx"), proxyPort, [_port + 1]);
    }

    public override HttpClient CreateHttpClient() => _proxy!.CreateHttpClient();

    public override async ValueTask DisposeAsync()
    {
        if (_proxy is not null)
            await _proxy.DisposeAsync();
        _connections.Dispose();
        await base.DisposeAsync();
    }
}
