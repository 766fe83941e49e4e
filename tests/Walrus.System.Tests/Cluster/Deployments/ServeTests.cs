using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Hosts;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>Runs <c>walrus serve</c> on a host that has its own disks and <c>/var/lib</c>, and connects to it from another host.</summary>
[Needs(Tool.Hosts, Tool.Shell)]
public sealed class ServeTests : IAsyncLifetime
{
    private const int GatewayPort = 21415, DashboardPort = 21416, S3Port = 21417;
    private const string Data = "/var/lib/walrus", Content = "a private picture", FindFiles = "find /var/lib /mnt/disk? -mindepth 1";

    private static readonly string Command = Path.Combine(AppContext.BaseDirectory, "walrus.dll");

    private static readonly string[] Ports =
    [
        "--gateway-port", $"{GatewayPort}", "--dashboard-port", $"{DashboardPort}", "--s3-port", $"{S3Port}", "--node-base-port", "21420",
    ];

    private HostNetwork _network = null!;
    private TestHost _server = null!, _client = null!;

    public async ValueTask InitializeAsync()
    {
        _network = await HostNetwork.CreateAsync();
        (_server, _client) = (await _network.AddHostAsync("server"), await _network.AddHostAsync("client"));
        await _server.RunAsync("""
            mount -t tmpfs tmpfs /var/lib
            mount -t tmpfs tmpfs /mnt
            for disk in /mnt/disk{1..4}; do mkdir $disk; mount -t tmpfs -o size=1g tmpfs $disk; done
            """);
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task Three_commands_give_an_application_a_key_that_survives_the_loss_of_the_data_folder()
    {
        HostService first = await ServeAsync(["/mnt/disk{1...4}", "--self-signed", "server", .. Ports]);
        Assert.True(first.HasPrinted($"https://server:{S3Port}") && first.HasPrinted($"https://server:{DashboardPort}/sign-in#"));
        Assert.True(first.HasPrinted("for balanced objects") && first.HasPrinted("4, of which 2 may fail"), string.Join('\n', first.Log));
        string curl = await CreateApplicationAsync($"--cacert {_client.Folder}/authority.pem");
        await _server.RunAsync($"cp {Data}/tls/authority.pem {_client.Folder}");
        await _client.RunAsync($"{curl} -X PUT -d '{Content}' https://server:{S3Port}/photos/picture");
        await WalrusAsync("backup backup.zip --hold 7d");
        await Until("the disks have the keys", async () => (await PrintStatusAsync()).Contains("can be rebuilt from the disks"));
        await first.StopAsync();
        Assert.Equal([0], first.Exits);
        Assert.Contains("The server is not running", await WalrusAsync("status 2>&1 || [ $? = 1 ]"), StringComparison.Ordinal);

        // The disks move to other paths, in another order, and one of them is lost.
        await _server.RunAsync($$"""
            rm -r {{Data}}
            mkdir /mnt/new{1..4}
            for disk in 1 2 3; do mount --move /mnt/disk$disk /mnt/new$((5 - disk)); done
            mount -t tmpfs -o size=1g tmpfs /mnt/new1
            """);
        await WalrusAsync("restore --from-disks --disks /mnt/new{1...4}");
        HostService second = await ServeAsync(["--hide-link"]);

        Assert.Equal(Content, await _client.RunAsync($"{curl} --retry 60 --retry-delay 1 https://server:{S3Port}/photos/picture"));
        Assert.Contains("/mnt/new4", await PrintStatusAsync(), StringComparison.Ordinal);
        string[] secrets = (await _server.RunAsync($"cut -d# -f2 {Data}/dashboard-link; sed -n s/^AWS_SECRET_ACCESS_KEY=//p {Data}/s3.env"))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal([false, false], secrets.Select(second.HasPrinted));

        // Killing the command must also stop the server. KillAsync waits for the output to close, and thus for both processes to exit.
        await second.KillAsync().WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task Without_credentials_another_host_gets_only_public_buckets_and_health_probes()
    {
        await ServeAsync(["/mnt/disk{1...4}", "--s3-bind", "0.0.0.0", "--dashboard-bind", "0.0.0.0", .. Ports]);
        string curl = await CreateApplicationAsync("");
        await _client.RunAsync($"{curl} -X PUT -d '{Content}' http://server:{S3Port}/photos/picture");
        await WalrusAsync("s3 bucket create posters --public");

        Assert.Equal([DashboardPort, S3Port], await FindOpenPortsAsync());
        await AssertAnswersAsync(S3Port, HttpStatusCode.OK, "GET /posters", "GET /_walrus/health", "GET /minio/health/live");
        await AssertAnswersAsync(
            S3Port, HttpStatusCode.Forbidden, "GET /", "GET /photos", "GET /photos/picture", "GET /photos?versions", "PUT /photos/new",
            "DELETE /photos/picture", "PUT /posters/new", "POST /posters/new?uploads", "PUT /another", "GET /_walrus/status",
            "GET /_walrus/keys", "POST /_walrus/keys");
        await AssertAnswersAsync(S3Port, HttpStatusCode.MethodNotAllowed, "GET /_walrus/metrics");
        await AssertAnswersAsync(DashboardPort, HttpStatusCode.OK, "GET /health", "GET /alive", "GET /sign-in");
        await AssertAnswersAsync(
            DashboardPort, HttpStatusCode.Unauthorized, "GET /", "GET /status", "GET /buckets", "GET /blobs", "GET /metrics",
            "GET /METRICS/", "POST /_blazor/negotiate", "GET /v1/network/status", "PUT /v1/blobs", "GET /dev/v1/s3");

        // The dashboard link that the server prints contains a token, which signs the client in.
        string link = (await _server.RunAsync($"cat {Data}/dashboard-link")).Trim();
        Assert.StartsWith($"http://{_server.Address}:{DashboardPort}/sign-in#", link, StringComparison.Ordinal);
        string signIn = $"curl -fsS -c cookies -d token={link.Split('#')[1]} http://server:{DashboardPort}/sign-in";
        Assert.Contains("walrus_", await _client.RunAsync($"{signIn}; curl -fsS -b cookies http://server:{DashboardPort}/metrics"));
        Assert.DoesNotContain("without a token", await PrintStatusAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_certificate_another_host_reaches_nothing()
    {
        HostService server = await ServeAsync(["/mnt/disk1", .. Ports]);

        Assert.Empty(await FindOpenPortsAsync());
        Assert.True(server.HasPrinted("--self-signed NAME opens S3 and the dashboard"), string.Join('\n', server.Log));
    }

    [Fact]
    public async Task A_gateway_that_is_opened_without_tokens_is_reported_at_the_start_and_in_the_status()
    {
        const string Warning = "The gateway on port 21415 takes uploads without a token";
        HostService server = _server.Start(
            [.. HostCluster.Server, "--bind", "0.0.0.0", "--open-gateway", "true", "--nodes", "1", "--shards", "4", .. Ports]);
        await server.WaitForLineAsync(static line => line == "ready");

        Assert.True(server.HasPrinted(Warning));
        string status = await PrintStatusAsync($"--url http://127.0.0.1:{GatewayPort}");
        Assert.Contains($"Warning: {Warning}", status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Folders_that_share_a_device_are_named_at_the_start()
    {
        await _server.RunAsync("mkdir /mnt/disk1/{a,b}");
        HostService server = await ServeAsync(["/mnt/disk1/{a,b}", "/mnt/disk{2,3}", .. Ports]);

        await server.WaitForLineAsync(static line => line.EndsWith("as one disk: /mnt/disk1/a, /mnt/disk1/b.", StringComparison.Ordinal));
        Assert.Single(server.Log, static line => line.Text.Contains("on one device", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_server_is_not_founded_on_an_unused_mount_point()
    {
        await _server.RunAsync("umount /mnt/disk3");
        ShellResult refusal = await _server.TryRunAsync($"timeout 60 dotnet {Command} serve /mnt/disk{{1...4}} {string.Join(' ', Ports)}");

        Assert.Equal(2, refusal.ExitCode);
        Assert.StartsWith("No disk is mounted for /mnt/disk3.", refusal.Errors, StringComparison.Ordinal);
        Assert.Equal("", await _server.RunAsync(FindFiles));
    }

    [Fact]
    [Needs(Tool.Systemd)]
    public async Task Systemd_accepts_the_unit_of_a_disk_with_an_awkward_path()
    {
        const string Disk = "/mnt/my disk, 100% \"fü-ll\"";
        await _server.RunAsync($"mkdir '{Disk}'; mount -t tmpfs tmpfs '{Disk}'; mkdir '{Disk}/walrus'");
        await WalrusAsync($"serve /mnt/disk1 '{Disk}/walrus' {string.Join(' ', Ports)} --print-unit > walrus.service");

        // If systemd cannot parse a setting, it prints a warning but still exits with 0. Therefore also check that the output is empty.
        Assert.Equal(new ShellResult(0, "", ""), await _server.TryRunAsync("systemd-analyze verify ./walrus.service"));
        // The parsed unit is written in blocks, so the log on standard error could land inside one of its lines.
        string parsed = await _server.RunAsync("SYSTEMD_LOG_LEVEL=debug systemd-analyze verify ./walrus.service 2>/dev/null");
        string mount = (await _server.RunAsync($"systemd-escape --path --suffix=mount '{Disk}'")).Trim();
        Assert.Contains($"After: {mount} ", parsed, StringComparison.Ordinal);
        Assert.Equal("", await _server.RunAsync(FindFiles));
    }

    private async Task<HostService> ServeAsync(string[] arguments)
    {
        HostService service = _server.Start(["dotnet", Command, "serve", .. arguments]);
        await service.WaitForLineAsync(static line => line == "ready");
        return service;
    }

    private Task<string> WalrusAsync(string arguments) => _server.RunAsync($"dotnet {Command} {arguments}");

    /// <summary>Prints the status. The exit code 3 means that the server is degraded, and any other failure fails the test.</summary>
    private Task<string> PrintStatusAsync(string options = "") => WalrusAsync($"status {options} || [ $? = 3 ]");

    /// <summary>Creates a bucket and a key for it. Returns the start of a curl command that signs with that key.</summary>
    private async Task<string> CreateApplicationAsync(string trust)
    {
        await WalrusAsync("s3 bucket create photos");
        JsonElement key = JsonElement.Parse(await WalrusAsync("s3 key create --bucket photos --json"));
        return $"curl -fsS {trust} --aws-sigv4 aws:amz:us-east-1:s3 -H x-amz-content-sha256:UNSIGNED-PAYLOAD "
            + $"-u '{key.GetProperty("accessKey")}:{key.GetProperty("secretKey")}'";
    }

    /// <summary>
    /// Connects from the client to every listening port of the server's host. Returns the ports that accept the connection.
    /// </summary>
    private async Task<List<int>> FindOpenPortsAsync()
    {
        Assert.Equal("", await _server.RunAsync("ss --no-header --listening --udp --numeric"));
        string listening = await _server.RunAsync("ss --no-header --listening --tcp --numeric | awk '{ sub(/.*:/, \"\", $4); print $4 }'");
        int[] ports = [.. listening.Trim().Split('\n').Select(static port => int.Parse(port, CultureInfo.InvariantCulture)).Order()];
        Assert.Contains(GatewayPort, ports);

        List<int> open = [];
        foreach (int port in ports)
        {
            Exception? failure = await Record.ExceptionAsync(async () => (await _client.ConnectAsync("server", port)).Dispose());
            if (failure is not SocketException { SocketErrorCode: SocketError.ConnectionRefused })
                open.Add(port);
        }

        return open;
    }

    private async Task AssertAnswersAsync(int port, HttpStatusCode expected, params string[] requests)
    {
        using HttpClient http = _client.CreateClient(new Uri($"http://server:{port}"));
        foreach (string line in requests)
        {
            using HttpRequestMessage request = new(HttpMethod.Parse(line.Split(' ')[0]), line.Split(' ')[1]);
            using HttpResponseMessage response = await http.SendAsync(request);
            string body = await response.Content.ReadAsStringAsync();
            Assert.True(response.StatusCode == expected, $"{line} on port {port}: {response.StatusCode} {body}");
            Assert.All(["/mnt/", Data, Content], secret => Assert.DoesNotContain(secret, body, StringComparison.Ordinal));
            Assert.True(line.Contains("photos") || !body.Contains("photos"), $"{line} names a private bucket: {body}");
        }
    }
}
