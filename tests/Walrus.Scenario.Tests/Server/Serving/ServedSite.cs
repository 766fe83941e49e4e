using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Files;
using Walrus.Client.S3;
using Walrus.Hosting.Serving;
using Walrus.Network.Support.Server;
using Walrus.S3.Protocol.Requests;
using Walrus.Scenario.Tests.Server.Disks;

namespace Walrus.Scenario.Tests.Server.Serving;

/// <summary>Runs <c>walrus serve</c> in this process, on simulated disks.</summary>
internal sealed class ServedSite : IAsyncDisposable
{
    private readonly TemporaryFolder _root = new();
    private HostedServer? _server;

    public ServedSite(int disks)
    {
        Disks = new SimulatedDisks(_root.Path);
        AddDisks(disks);
        ServerPorts ports = ServerPorts.Find();
        Options = new()
        {
            ["data"] = Folder.Root,
            ["bind"] = "127.0.0.1",
            ["shards"] = "12",
            ["gateway-port"] = $"{ports.Gateway}",
            ["node-base-port"] = $"{ports.NodeBase}",
            ["s3-port"] = $"{S3Port}",
            ["dashboard-port"] = $"{FreePorts.Take()}",
        };
    }

    public int S3Port { get; } = FreePorts.Take();

    public SimulatedDisks Disks { get; }

    /// <summary>The disks that the next start leaves out, with <c>--remove-disks</c>.</summary>
    public HashSet<SimulatedDisk> Removed { get; } = [];

    /// <summary>The options of the next start.</summary>
    public Dictionary<string, string> Options { get; }

    /// <summary>Replaces services of the server at each start.</summary>
    public Action<IServiceCollection>? Replace { get; set; }

    /// <summary>Whether the next start has the development controls. A network that exists keeps its production rules.</summary>
    public bool IsDevelopment { get; set; }

    /// <summary>The clock of the next start, or null for the right one.</summary>
    public TimeProvider? Clock { get; set; }

    public ServedFolder Folder => new(PathOf("data"));

    public HostedServer Server => _server!;

    public S3Probe Root => new(Folder.Root);

    public string PathOf(string name) => _root.Of(name);

    public void AddDisks(int count)
    {
        for (; count > 0; count--)
            Disks.Add($"disk-{Disks.All.Count + 1}");
    }

    public async Task RestartAsync(string? selfSigned = null, Dictionary<string, string>? variables = null, params string[] forget)
    {
        await StopAsync();
        string[] folders = [.. Disks.All.Except(Removed).Select(static disk => disk.Folder).Distinct()];
        ServeRequest request = new(folders, Options) { SelfSigned = selfSigned, Forget = forget, RemovesDisks = Removed.Count > 0 };
        _server = await HostedServer.ServeAsync(request, Disks, variables, Replace, IsDevelopment, Clock);
    }

    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _server, null) is { } server)
            await server.DisposeAsync();
    }

    /// <summary>Creates a client that trusts only the server's authority, and reaches S3 under any host name.</summary>
    public HttpClient CreateClient()
    {
        SocketsHttpHandler handler = new() { UseProxy = false, ConnectCallback = ConnectAsync };
        if (File.Exists(Folder.AuthorityFile))
        {
            handler.SslOptions.CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            handler.SslOptions.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(Folder.AuthorityFile);
        }

        return new HttpClient(handler);
    }

    /// <summary>Signs a request for an address such as <c>https://photos.s3.example.com/key?acl</c>.</summary>
    public HttpRequestMessage Sign(
        string method, string url, string? body = null, Dictionary<string, string>? headers = null, S3KeyBody? key = null)
    {
        Uri target = new(url);
        Dictionary<string, string> root = Root.Variables;
        S3Signer signer = new(
            new Uri(target.GetLeftPart(UriPartial.Authority)), key?.AccessKey ?? root["AWS_ACCESS_KEY_ID"],
            key?.SecretKey ?? root["AWS_SECRET_ACCESS_KEY"], TimeProvider.System);
        return signer.CreateRequest(
            new HttpMethod(method), Uri.UnescapeDataString(target.AbsolutePath), S3Request.ParseQuery(target.Query.TrimStart('?')), headers,
            body is null ? null : Encoding.UTF8.GetBytes(body));
    }

    public async Task<(HttpStatusCode Status, string Text)> SendAsync(HttpRequestMessage request)
    {
        using HttpClient http = CreateClient();
        using HttpResponseMessage response = await http.SendAsync(request);
        request.Dispose();
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _root.Dispose();
    }

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, S3Port, cancellationToken);
        return new NetworkStream(socket, ownsSocket: true);
    }
}
