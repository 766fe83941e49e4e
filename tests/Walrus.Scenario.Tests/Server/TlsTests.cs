using System.Net;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Walrus.Client.S3;
using Walrus.Core.Bcs;
using Walrus.Ledger.Founding;
using Walrus.Network.Support.Server;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server;

/// <summary>Tests a server whose certificate comes from a private authority, and covers a host name but not the IP address.</summary>
[LinuxOnly]
public sealed class TlsTests : IDisposable
{
    private readonly TestAuthority _authority = new();
    private readonly TemporaryFolder _data = new(), _files = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly int _dashboardPort = FreePorts.Take();

    private string Gateway => $"https://localhost:{_ports.Gateway}";

    public void Dispose()
    {
        _data.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task Every_listener_supports_HTTP2_and_survives_a_certificate_renewal_under_load()
    {
        string[] tls = _authority.Issue(isRsa: true).Install(_files.Path);
        await using HostedServer server = await HostedServer.StartAsync(
            _ports, _data.Path, ["--nodes", "4", "--shards", "10", "--dashboard-port", $"{_dashboardPort}", .. tls]);
        Assert.Contains($"publisher, aggregator {Gateway}", server.PrintBanner().Split(Environment.NewLine));
        Assert.Contains($"dashboard            https://localhost:{_dashboardPort}", server.PrintBanner().Split(Environment.NewLine));
        using HttpClient http = _authority.CreateClient();
        Assert.Contains("<title>", await http.GetStringAsync($"https://localhost:{_dashboardPort}/"));
        Assert.Contains("use https://", await (await server.Gateway.GetAsync("/v1/ledger/info")).Content.ReadAsStringAsync());
        await SendToS3Async(http, HttpMethod.Put, "/photos");

        Task commands = UseCommandAsync();
        await RenewUnderLoadAsync(http);
        await commands;
    }

    [Fact]
    [Suite(Suite.Deployments)]
    public async Task A_server_that_trusts_a_new_root_still_sends_the_cross_signed_certificate()
    {
        TestAuthority old = new();
        IssuedCertificate issued = _authority.Issue();
        string[] tls = (issued with { Chain = issued.Chain + old.CrossSign(_authority) }).Install(_files.Path);
        string root = Path.Combine(_files.Path, "root.pem");
        await File.WriteAllTextAsync(root, _authority.RootPem);
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            ServerProcessHandle.Arguments(_ports, _data.Path, ["--nodes", "4", "--shards", "10", .. tls]),
            new Dictionary<string, string> { ["SSL_CERT_FILE"] = root });

        foreach (TestAuthority trusted in new[] { old, _authority })
        {
            using HttpClient http = trusted.CreateClient();
            Assert.Contains("nShards", await http.GetStringAsync($"{Gateway}/v1/ledger/info"));
        }
    }

    [Fact]
    [Suite(Suite.Deployments)]
    public async Task Gateways_with_certificates_of_different_authorities_forward_uploads()
    {
        string keys = Path.Combine(_data.Path, "keys"), genesis = Path.Combine(_data.Path, "genesis.bin");
        NetworkPlan plan = new()
        {
            Name = "tls",
            Shards = 10,
            Epoch = TimeSpan.FromDays(1),
            NodeUrls = [.. Enumerable.Range(_ports.NodeBase, 4).Select(static port => new Uri($"http://127.0.0.1:{port}"))],
            Capacity = 1L << 40,
            Gateways = 2,
            Development = false,
        };
        await File.WriteAllBytesAsync(genesis, BcsFormat.ToBytes(NetworkFounder.Found(plan, new KeyRing(keys, seed: null))));
        TestAuthority other = new();
        int otherPort = FreePorts.Take();
        await using ServerProcessHandle first = await StartAsync(0, "node,gateway", _ports.Gateway, _authority);
        await using ServerProcessHandle second = await StartAsync(1, "gateway", otherPort, other);
        using HttpClient toFirst = _authority.CreateClient(), toSecond = other.CreateClient();
        byte[] bytes = RandomNumberGenerator.GetBytes(1_500_000);

        using HttpResponseMessage started = await toFirst.PutAsync(
            $"{Gateway}/v1/blobs", new ByteArrayContent(bytes[..1000]) { Headers = { { "Upload-Complete", "?0" } } });
        using ByteArrayContent rest = new(bytes[1000..]) { Headers = { { "Upload-Complete", "?1" }, { "Upload-Offset", "1000" } } };
        rest.Headers.ContentType = new("application/partial-upload");
        using HttpResponseMessage stored = await toSecond.PatchAsync(
            $"https://localhost:{otherPort}/v1/blobs{started.Headers.Location}", rest);

        Assert.Equal(bytes, await toFirst.GetByteArrayAsync($"{Gateway}/v1/blobs/{await ReadIdAsync(stored)}"));

        Task<ServerProcessHandle> StartAsync(int index, string roles, int port, TestAuthority authority) => ServerProcessHandle.StartAsync(
            [
                "--data", Path.Combine(_data.Path, $"{index}"), "--keys", keys, "--genesis", genesis, "--roles", roles, "--dev", "false",
                "--ledger-folder", Path.Combine(_data.Path, "ledger"), "--account", NetworkFounder.GatewayName(index),
                "--gateway-port", $"{port}", "--node-base-port", $"{_ports.NodeBase}",
                .. authority.Issue().Install(Path.Combine(_files.Path, $"{index}")),
            ],
            new Dictionary<string, string>
            {
                ["Orleans__ClusterId"] = "tls",
                ["Orleans__ServiceId"] = "tls",
                ["Orleans__Endpoints__SiloPort"] = $"{FreePorts.Take()}",
                ["Orleans__Clustering__ProviderType"] = "AdoNet",
                ["Orleans__Clustering__Invariant"] = "Microsoft.Data.Sqlite",
                ["Orleans__Clustering__ConnectionString"] = $"Data Source={Path.Combine(_data.Path, "cluster.db")}",
            });
    }

    private static async Task<string> ReadIdAsync(HttpResponseMessage stored)
    {
        string answer = await stored.Content.ReadAsStringAsync();
        Assert.True(stored.IsSuccessStatusCode, answer);
        return $"{JsonNode.Parse(answer)!["newlyCreated"]!["blobObject"]!["blobId"]}";
    }

    private async Task RenewUnderLoadAsync(HttpClient open)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(2));
        IssuedCertificate renewed = _authority.Issue(daysLeft: 5);
        bool isRenewed = false;
        await Task.WhenAll(Enumerable.Range(0, 3).Select(async worker =>
        {
            await StoreAndReadAsync(open);
            if (worker == 0)
                renewed.Install(_files.Path);
            while (!Volatile.Read(ref isRenewed))
            {
                limit.Token.ThrowIfCancellationRequested();
                using HttpClient fresh = _authority.CreateClient(shown => isRenewed |= shown == renewed.Thumbprint);
                await Task.WhenAll(StoreAndReadAsync(fresh), StoreAndReadAsync(open));
            }
        }));

        await StoreAndReadAsync(open);
        Assert.Contains("\ncertificate_expiring: The TLS certificate expires on", await open.GetStringAsync($"{Gateway}/health"));
    }

    private async Task StoreAndReadAsync(HttpClient http)
    {
        byte[] bytes = RandomNumberGenerator.GetBytes(100_000);
        using HttpResponseMessage stored = await http.PutAsync($"{Gateway}/v1/blobs", new ByteArrayContent(bytes));
        Assert.Equal(bytes, await http.GetByteArrayAsync($"{Gateway}/v1/blobs/{await ReadIdAsync(stored)}"));

        string path = $"/photos/é +%/{Guid.NewGuid()}";
        await SendToS3Async(http, HttpMethod.Put, path, bytes);
        Assert.Equal(bytes, await SendToS3Async(http, HttpMethod.Get, path));
        Assert.Equal(bytes, await http.GetByteArrayAsync(CreateSigner().Presign(HttpMethod.Get, path, TimeSpan.FromMinutes(5))));
    }

    private async Task UseCommandAsync()
    {
        string root = Path.Combine(_files.Path, "root.pem");
        await File.WriteAllTextAsync(root, _authority.RootPem);
        Dictionary<string, string> trust = new() { ["SSL_CERT_FILE"] = root };

        Assert.Contains("SSL_CERT_FILE", (await CommandRun.OfAsync("info", "--url", Gateway)).Error);
        Assert.Contains($"export REQUESTS_CA_BUNDLE='{root}';", (await CommandRun.OfAsync(trust, "s3", "env", "--url", Gateway)).Out);
        Assert.Contains("photos", (await CommandRun.OfAsync(trust, "s3", "bucket", "list", "--data", _data.Path)).Out);
    }

    private S3Signer CreateSigner()
    {
        Dictionary<string, string> variables = new S3Probe(_data.Path).Variables;
        return new(
            new Uri(variables["AWS_ENDPOINT_URL"]), variables["AWS_ACCESS_KEY_ID"], variables["AWS_SECRET_ACCESS_KEY"],
            TimeProvider.System);
    }

    private async Task<byte[]> SendToS3Async(HttpClient http, HttpMethod method, string path, byte[]? body = null)
    {
        using HttpRequestMessage request = CreateSigner().CreateRequest(method, path, body: body);
        (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
        using HttpResponseMessage answer = await http.SendAsync(request);
        return await answer.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync();
    }
}
