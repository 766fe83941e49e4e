using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Pages;

namespace Walrus.System.Tests.Cluster.Hosts;

/// <summary>Converts a single server into a cluster with the commands in <c>docs/run/cluster.md</c>.</summary>
[Suite(Suite.Hosts)]
[Needs(Tool.Hosts, Tool.Postgres)]
public sealed class GrowthCampaign(ITestOutputHelper output) : IAsyncLifetime
{
    private const int NodeHosts = 4;
    private const string PageData = "/var/lib/walrus", PageDisks = "/mnt/disk1 /mnt/disk2 /mnt/disk3 /mnt/disk4";

    private readonly string _secret = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
    private readonly byte[] _blob = RandomNumberGenerator.GetBytes(300_000);
    private readonly List<HostService> _services = [];
    private readonly Dictionary<string, byte[]> _objects = new()
    {
        ["/private/large"] = RandomNumberGenerator.GetBytes(200_000),
        ["/private/small"] = RandomNumberGenerator.GetBytes(500),
        ["/private/tiny"] = RandomNumberGenerator.GetBytes(5),
        ["/public/small"] = RandomNumberGenerator.GetBytes(700),
    };

    private HostNetwork _network = null!;
    private HostDatabase _database = null!;

    private static string Command => Path.Combine(AppContext.BaseDirectory, "walrus.dll");

    private static string Programs => $$"""
        walrus() { dotnet {{Command}} "$@"; }
        Walrus.Server() { exec setpriv --pdeathsig KILL {{string.Join(' ', HostCluster.Server)}} "$@"; }
        export TMPDIR=$PWD DOTNET_TC_CallCountThreshold=7d0

        """;

    public async ValueTask InitializeAsync()
    {
        _network = await HostNetwork.CreateAsync();
        _database = await HostDatabase.StartAsync(await _network.AddHostAsync("database"), "max_connections = 150");
    }

    public ValueTask DisposeAsync()
    {
        output.WriteLine(string.Join('\n', _services.SelectMany(static service => service.Log).OrderBy(static line => line.Time)));
        return _network.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task All_data_is_readable_from_the_cluster_after_the_original_machine_is_erased(bool isServed)
    {
        TestHost first = await _network.AddHostAsync("first");

        // With five disks for four nodes, one node has two stores.
        string[] disks = isServed ? [.. Enumerable.Range(1, 5).Select(disk => $"{first.Folder}/disk{disk}")] : [];
        (BlobId blob, S3KeyBody key) = await FillAsync(first, disks);
        string settings = await ExportAsync(first, disks);

        List<TestHost> nodes = [], gateways = [];
        for (int index = 0; index < NodeHosts; index++)
            nodes.Add(await _network.AddHostAsync($"host-{index}"));
        for (int node = 0; node < (isServed ? 4 : 10); node++)
            File.Move(Path.Combine(first.Folder, $"node-{node}.tar"), Path.Combine(nodes[node % NodeHosts].Folder, $"node-{node}.tar"));
        await first.RunAsync("rm -r ./*");
        for (int index = 0; index < 2; index++)
            gateways.Add(await _network.AddHostAsync($"gateway-{index}"));
        foreach (TestHost host in nodes.Concat(gateways))
            await File.WriteAllTextAsync(Path.Combine(host.Folder, "settings.env"), settings);

        await Task.WhenAll(nodes.Select(host => StartAsync(host, "On each node host", Directory.GetFiles(host.Folder, "*.tar").Length)));
        await Task.WhenAll(gateways.Select(host => StartAsync(host, "On each gateway host", processes: 1)));
        foreach (TestHost gateway in gateways)
            await AssertReadsAsync(gateway, blob, key);

        string url = $"export WALRUS_URL=http://{gateways[0].Address}:{HostCluster.GatewayPort}\n";
        output.WriteLine(await gateways[0].RunAsync(url + Script("Check and finish")));
        using HttpClient http = gateways[1].CreateClient();
        await SendAsync(http, SignerOf(gateways[1].Address.ToString(), key), "/private/later", _objects["/private/later"] = _blob);
        await AssertReadsAsync(gateways[0], blob, key);

        if (isServed)
            await AssertSettingsAreKeptAsync(gateways[0], stranger: nodes[0]);
        await AssertBackupHoldsClusterAsync(gateways[0]);
    }

    /// <summary>Runs the commands for the old machine, and returns the settings for the cluster.</summary>
    private async Task<string> ExportAsync(TestHost first, string[] disks)
    {
        string data = $"{first.Folder}/data";
        string report = await first.RunAsync("exec 2>&1\n" + Script("On the old machine")
            .Replace(PageData, data, StringComparison.Ordinal)
            .Replace(PageDisks, disks is [] ? data : string.Join(' ', disks), StringComparison.Ordinal));
        output.WriteLine(report);
        Assert.DoesNotContain("drill", report, StringComparison.Ordinal);
        return disks is [] ? "" : await File.ReadAllTextAsync(Path.Combine(first.Folder, "imported", "settings.env"));
    }

    private async Task AssertSettingsAreKeptAsync(TestHost gateway, TestHost stranger)
    {
        string status = await gateway.RunAsync(Script(null) + "walrus s3 status --data data --json");
        Assert.Equal("balanced", JsonElement.Parse(status).GetProperty("defaultEncoding").GetString());
        Assert.Contains("eu-test-1", await gateway.RunAsync("cat data/s3.env"), StringComparison.Ordinal);

        using HttpClient http = stranger.CreateClient(new Uri($"http://{gateway.Address}:{HostCluster.GatewayPort}"));
        using ByteArrayContent content = new([1]);
        using HttpResponseMessage refused = await http.PutAsync(new Uri("/v1/blobs", UriKind.Relative), content);
        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
    }

    /// <summary>Checks that a cluster's backup and its secret are enough to restore it into a new database.</summary>
    private async Task AssertBackupHoldsClusterAsync(TestHost gateway)
    {
        ShellResult refused = await gateway.TryRunAsync(Script(null) + "walrus restore cluster.zip --data elsewhere --replace");
        Assert.Contains("A running server", refused.Errors, StringComparison.Ordinal);

        await _database.QueryAsync<int>("CREATE DATABASE spare OWNER walrus");
        string restored = await gateway.RunAsync(Script(null) + $"""
            export ConnectionStrings__walrusdb='{_database.ConnectionString};Database=spare'
            walrus restore cluster.zip --data elsewhere
            walrus cluster nodes
            """);
        Assert.Contains("objects: 4", restored, StringComparison.Ordinal);
        Assert.Contains("301 shards", restored, StringComparison.Ordinal);
    }

    /// <summary>Runs <c>walrus serve</c>, or without disks the development server. It stores a blob and objects, and stops it.</summary>
    private async Task<(BlobId, S3KeyBody)> FillAsync(TestHost first, string[] disks)
    {
        Array.ForEach(disks, static disk => Directory.CreateDirectory(Path.Combine(disk, "slivers")));
        string[] serve = ["dotnet", Command, "serve", .. disks, "--data", "data", "--nodes", "4", "--s3-region", "eu-test-1"];
        HostService server = first.Start(disks is [] ? HostCluster.Server : serve);
        _services.Add(server);
        await server.WaitForLineAsync(static line => line == "ready");
        await File.WriteAllBytesAsync(Path.Combine(first.Folder, "blob"), _blob);
        string stored = await first.RunAsync($"curl -fsS --noproxy '*' -T blob 127.0.0.1:{HostCluster.GatewayPort}/v1/blobs?epochs=5");
        BlobId blob = BlobId.Parse(
            JsonElement.Parse(stored).GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!);
        using HttpClient http = first.CreateClient(new Uri($"http://127.0.0.1:{HostCluster.GatewayPort}"));
        string created = await first.RunAsync(Programs + """
            walrus s3 bucket create private --data data >/dev/null
            walrus s3 bucket create public --public --data data >/dev/null
            walrus s3 key create --data data --json
            """);
        S3KeyBody key = JsonSerializer.Deserialize(created, S3Json.Default.S3KeyBody)!;
        foreach ((string path, byte[] bytes) in _objects)
            await SendAsync(http, SignerOf("127.0.0.1", key), path, bytes);

        // Advance the clock so that the small files are packed into quilts.
        using StringContent tenMinutes = new("""{"seconds":600}""");
        if (disks is [])
            (await http.PostAsync(new Uri("/dev/v1/clock/advance", UriKind.Relative), tenMinutes)).EnsureSuccessStatusCode().Dispose();
        await server.StopAsync();
        return (blob, key);
    }

    private async Task StartAsync(TestHost host, string section, int processes)
    {
        HostService service = host.Start(["bash", "-c", $"{Script(section)}wait"]);
        _services.Add(service);
        await service.WaitForLineAsync(_ => service.Log.Count(static line => line.Text == "ready") == processes);
    }

    private async Task AssertReadsAsync(TestHost gateway, BlobId blob, S3KeyBody key)
    {
        using HttpClient http = gateway.CreateClient(new Uri($"http://{gateway.Address}:{HostCluster.GatewayPort}"));
        Assert.Equal(_blob, await new WalrusTestClient(http).ReadAsync(blob));
        foreach ((string path, byte[] bytes) in _objects)
            Assert.Equal(bytes, await SendAsync(http, SignerOf(gateway.Address.ToString(), key), path, body: null));
    }

    /// <summary>Returns a script with the page's variables and the commands of one of its sections.</summary>
    private string Script(string? section) => Programs
        + ManualPage.Commands("run/cluster.md", "Prepare the machines").Replace("SECRET", _secret, StringComparison.Ordinal)
            .Replace("db.example.com", $"{_database.Host.Address}", StringComparison.Ordinal)
            .Replace("CHANGE-ME", HostDatabase.Password, StringComparison.Ordinal)
        + (section is null ? "" : ManualPage.Commands("run/cluster.md", section));

    private static S3Signer SignerOf(string host, S3KeyBody key) =>
        new(new Uri($"http://{host}:{HostCluster.S3Port}"), key.AccessKey, key.SecretKey!, TimeProvider.System);

    private static async Task<byte[]> SendAsync(HttpClient http, S3Signer signer, string path, byte[]? body)
    {
        using HttpRequestMessage request = signer.CreateRequest(body is null ? HttpMethod.Get : HttpMethod.Put, path, body: body);
        using HttpResponseMessage response = await http.SendAsync(request);
        byte[] answer = await response.Content.ReadAsByteArrayAsync();
        Assert.True(response.IsSuccessStatusCode, $"{path}: {response.StatusCode} {Encoding.UTF8.GetString(answer)}");
        return answer;
    }
}
