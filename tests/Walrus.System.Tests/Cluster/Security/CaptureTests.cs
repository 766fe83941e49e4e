using System.Text;
using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Core.Signatures;
using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Hosts;

namespace Walrus.System.Tests.Cluster.Security;

/// <summary>Captures every packet of a cluster during startup and under load, and searches the capture for the clients' data.</summary>
[Suite(Suite.Hosts)]
[Needs(Tool.Hosts, Tool.Postgres, Tool.Tcpdump)]
public sealed class CaptureTests(ITestOutputHelper output)
{
    private const int Rounds = 6;
    private const string BlobText = "a-blob's-content", FileText = "a-file's-content", ObjectName = "quarterly-figures";

    // Orleans sends this string with every call to the ledger's orderer.
    private const string ActorCall = "walrus.ledger";

    private readonly Dictionary<string, string> _sensitive = new()
    {
        ["blob bytes"] = BlobText,
        ["file bytes"] = FileText,
        ["object name"] = ObjectName,
        ["actor call"] = ActorCall,
        ["database password"] = HostDatabase.Password,
    };

    [Fact]
    public async Task Traffic_of_a_cluster_with_a_secret_contains_no_sensitive_plaintext()
    {
        await using HostCluster cluster = await HostCluster.CreateAsync(SecretCluster.Plan);
        (string certificate, string key) = await EnableDatabaseTlsAsync(cluster);
        string secret = _sensitive["cluster secret"] = SecretCluster.NewSecret();
        string database = $"{cluster.Database.ConnectionString};SSL Mode=VerifyFull;Root Certificate={certificate}";
        SocketsHttpHandler handler = cluster.Client.CreateHandler();
        handler.SslOptions.CertificateChainPolicy = NetworkKey.CreateOfflinePolicy();
        handler.SslOptions.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(certificate);
        using HttpClient http = new(handler);

        string[] found = await CaptureAsync(cluster, async () =>
        {
            await cluster.StartWithSecretAsync(secret, database, "--tls-cert", certificate, "--tls-key", key);
            await LoadAsync(cluster, http, "https");
        });

        Assert.Empty(found);
    }

    [Fact]
    public async Task Traffic_of_a_cluster_without_certificates_shows_the_data_but_no_call_between_the_silos()
    {
        await using HostCluster cluster = await HostCluster.CreateAsync(new HostPlan());

        string[] found = await CaptureAsync(cluster, async () =>
        {
            await cluster.StartAsync();
            await LoadAsync(cluster, cluster.Http, "http");
        });

        HashSet<string> expected =
        [
            "blob bytes at node-0", "blob id at node-1", "object name at database", "file bytes at gateway-0", "access key at gateway-1",
        ];
        Assert.Superset(expected, found.ToHashSet());
        Assert.DoesNotContain(found, static finding => finding.StartsWith("actor call", StringComparison.Ordinal));
    }

    /// <summary>Captures the traffic, and returns each kind of sensitive data that was found, with the host where it was seen.</summary>
    private async Task<string[]> CaptureAsync(HostCluster cluster, Func<Task> traffic)
    {
        TestHost[] hosts = [.. cluster.Members, cluster.Database.Host];
        string[] tcpdump = ["tcpdump", "-i", "eth0", "-n", "-Z", "root", "-B", "65536", "--immediate-mode", "-w", "capture.pcap"];
        HostService[] recorders = [.. hosts.Select(host => host.Start(tcpdump))];
        await Task.WhenAll(recorders.Select(static recorder => recorder.WaitForLineAsync(static line => line.Contains("listening on"))));
        await traffic();
        await Task.WhenAll(recorders.Select(static recorder => recorder.StopAsync()));
        Assert.All(recorders, static recorder => Assert.Contains(recorder.Log, static line => line.Text == "0 packets dropped by kernel"));

        List<string> found = [];
        foreach (TestHost host in hosts)
        {
            byte[] packets = await File.ReadAllBytesAsync(Path.Combine(host.Folder, "capture.pcap"));
            string[] here = [.. _sensitive.Keys.Where(kind => packets.AsSpan().IndexOf(Encoding.UTF8.GetBytes(_sensitive[kind])) >= 0)];
            output.WriteLine($"{host.Name}: {packets.Length:N0} bytes, showing {(here.Length == 0 ? "nothing" : string.Join(", ", here))}");
            Assert.InRange(packets.Length, 100_000, int.MaxValue);
            found.AddRange(here.Select(kind => $"{kind} at {host.Name}"));
        }

        return [.. found];
    }

    /// <summary>Stores blobs and files concurrently through both gateways, and reads each through the other gateway.</summary>
    private async Task LoadAsync(HostCluster cluster, HttpClient http, string scheme)
    {
        S3Signer[] s3 = [.. cluster.Gateways.Select(gateway => SignerOf(gateway, scheme))];
        Uri[] gateways = [.. cluster.Gateways.Select(gateway => new Uri($"{scheme}://{gateway.Address}:{HostCluster.GatewayPort}"))];
        await SendAsync(s3[0].CreateRequest(HttpMethod.Put, "/private"));
        string[] blobs = await Task.WhenAll(Enumerable.Range(0, 2 * Rounds).Select(async round =>
        {
            (int here, int there) = (round % 2, 1 - round % 2);
            // Small files stay in the database, and large ones become blobs.
            byte[] blob = Repeat(BlobText, 500_000 + round), file = Repeat(FileText, round < Rounds ? 1000 : 500_000);
            await SendAsync(s3[here].CreateRequest(HttpMethod.Put, $"/private/{ObjectName}-{round}", body: file));
            Assert.Equal(file, await SendAsync(s3[there].CreateRequest(HttpMethod.Get, $"/private/{ObjectName}-{round}")));
            byte[] stored = await SendAsync(
                new(HttpMethod.Put, new Uri(gateways[here], "/v1/blobs")) { Content = new ByteArrayContent(blob) });
            string id = JsonElement.Parse(stored).GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!;
            Assert.Equal(blob, await SendAsync(new(HttpMethod.Get, new Uri(gateways[there], $"/v1/blobs/{id}"))));
            return id;
        }));
        _sensitive["blob id"] = blobs[0];

        async Task<byte[]> SendAsync(HttpRequestMessage request)
        {
            using HttpResponseMessage response = await http.SendAsync(request);
            Assert.True(response.IsSuccessStatusCode, $"{request.RequestUri}: {await response.Content.ReadAsStringAsync()}");
            return await response.Content.ReadAsByteArrayAsync();
        }
    }

    private S3Signer SignerOf(TestHost gateway, string scheme)
    {
        string[] lines = File.ReadAllLines(Path.Combine(gateway.Folder, "data", "s3.env"));
        (_sensitive["access key"], _sensitive["secret key"]) = (ValueOf("AWS_ACCESS_KEY_ID="), ValueOf("AWS_SECRET_ACCESS_KEY="));
        Uri url = new($"{scheme}://{gateway.Address}:{HostCluster.S3Port}");
        return new S3Signer(url, _sensitive["access key"], _sensitive["secret key"], TimeProvider.System);

        string ValueOf(string prefix) => lines.Single(line => line.StartsWith(prefix, StringComparison.Ordinal))[prefix.Length..].Trim('"');
    }

    private static byte[] Repeat(string text, int length) => [.. Enumerable.Range(0, length).Select(i => (byte)text[i % text.Length])];

    /// <summary>Creates one certificate for the database and the gateways, and configures the database to use it.</summary>
    private static async Task<(string Certificate, string Key)> EnableDatabaseTlsAsync(HostCluster cluster)
    {
        TestHost database = cluster.Database.Host;
        string names = string.Join(',', cluster.Gateways.Append(database).Select(static host => $"IP:{host.Address}"));
        await database.RunAsync($"""
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=walrus \
                -addext subjectAltName={names} -keyout data/server.key -out data/server.crt 2>&1
            chown postgres data/server.key
            echo 'ssl = on' >>data/postgresql.conf
            """);
        await cluster.Database.Service.SignalAsync("HUP");
        await cluster.Database.Service.WaitForLineAsync(static line => line.Contains("parameter \"ssl\" changed"));
        return (Path.Combine(database.Folder, "data", "server.crt"), Path.Combine(database.Folder, "data", "server.key"));
    }
}
