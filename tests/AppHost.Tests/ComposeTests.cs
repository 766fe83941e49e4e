using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Support.Servers;
using YamlDotNet.Serialization;

namespace Walrus.AppHost.Tests;

/// <summary>Tests the published Compose deployment without a container engine.</summary>
[Needs(Tool.Compose)]
public sealed class ComposeTests : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly PostgresServer _postgres = new();
    private readonly List<ServerProcessHandle> _servers = [];

    public async ValueTask DisposeAsync()
    {
        foreach (ServerProcessHandle server in _servers)
            await server.DisposeAsync();
        await _postgres.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Every_service_has_a_volume_a_health_check_and_no_key_file()
    {
        JsonNode compose = await PublishAsync();

        JsonObject services = compose["services"]!.AsObject();
        Assert.Equal(["gateway", "node-0", "node-1", "node-2", "node-3", "postgres"], services.Select(service => service.Key).Order());
        foreach ((string name, JsonNode? service) in services)
        {
            string[] volume = Assert.Single(Texts(service!["volumes"])).Split(':');
            Assert.Equal(name, volume[0]);
            Assert.NotNull(service["healthcheck"]);
            Assert.Equal(name == "gateway", service["ports"] is not null);
            Assert.All(Texts(service["command"]).Where(Path.IsPathRooted), path =>
                Assert.StartsWith(volume[1] + "/", path, StringComparison.Ordinal));
            Assert.Null(service["secrets"]);
            Assert.Null(service["environment"]!["Walrus__JwtDecodeSecret"]);
        }

        string variables = await File.ReadAllTextAsync(In(".env")), file = await File.ReadAllTextAsync(In("docker-compose.yaml"));
        Assert.Matches("^CLUSTER_SECRET=[0-9A-F]{64}\nPOSTGRES_PASSWORD=[0-9A-F]+\n$", variables);
        Assert.All(ReadVariables().Values, secret => Assert.DoesNotContain(secret, file, StringComparison.Ordinal));
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(In(".env")));

        await PublishAsync();
        Assert.Equal(variables, await File.ReadAllTextAsync(In(".env")));
    }

    [Fact]
    public async Task The_URL_for_messages_stays_out_of_the_published_file()
    {
        await File.WriteAllTextAsync(In(".env"), "NOTIFY_URL=http://127.0.0.1:1/swordfish\n");

        JsonNode compose = await PublishAsync("--Walrus:NotifyUrl=http://127.0.0.1:1/swordfish");

        string variable = $"{compose["services"]!["gateway"]!["environment"]!["Walrus__NotifyUrl"]}";
        Assert.StartsWith("${NOTIFY_URL:", variable, StringComparison.Ordinal);
        Assert.DoesNotContain("swordfish", compose.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Republishing_an_old_folder_keeps_its_variables_and_gives_each_service_only_its_own_keys()
    {
        await File.WriteAllTextAsync(In(".env"), "POSTGRES_PASSWORD=ours\nTABLES=ours\nBLOBS=ours");
        Directory.CreateDirectory(In("secrets/keys"));
        foreach (string key in (string[])["node-0.account", "node-1.account", "gateway.account", "treasury.account", "buckets"])
            await File.WriteAllTextAsync(In($"secrets/keys/{key}.key"), "");
        JsonNode services = (await PublishAsync("--Walrus:Topology=azure"))["services"]!;

        Assert.Matches(
            "^CLUSTER_SECRET=[0-9A-F]+\nPOSTGRES_PASSWORD=ours\nTABLES=ours\nBLOBS=ours$", await File.ReadAllTextAsync(In(".env")));
        Assert.Equal(["/home/app/keys/node-0.account.key"], KeysOf("node-0"));
        Assert.Equal(["/home/app/keys/buckets.key", "/home/app/keys/gateway.account.key"], KeysOf("gateway"));
        Assert.All(["node-0", "gateway"], name =>
            Assert.StartsWith("Host=postgres;", $"{services[name]!["environment"]!["ConnectionStrings__s3db"]}", StringComparison.Ordinal));

        IEnumerable<string> KeysOf(string service) => services[service]!["secrets"]!.AsArray().Select(secret => $"{secret!["target"]}");
    }

    [Fact]
    public async Task The_override_file_of_the_manual_declares_a_key_at_the_gateway()
    {
        await PublishAsync();
        string example = Repository.Read("docs/run/containers.md").Split("```yaml\n")
            .Single(text => text.StartsWith("services:", StringComparison.Ordinal));
        await File.WriteAllTextAsync(In("docker-compose.override.yaml"), example.Split("```")[0]);
        await File.AppendAllTextAsync(In(".env"), "GALLERY_SECRET=a-long-secret\n");

        (_, string merged) = await RunAsync(["docker-compose", "config"]);

        JsonNode services = JsonSerializer.SerializeToNode(new Deserializer().Deserialize(merged))!["services"]!;
        Assert.Equal("a-long-secret", (string?)services["gateway"]!["environment"]!["Walrus__S3Keys__gallery__SecretKey"]);
        Assert.NotNull(services["gateway"]!["environment"]!["Walrus__ClusterSecret"]);
    }

    [Fact]
    [Needs(Tool.Shell)]
    public async Task The_single_service_becomes_healthy_with_an_empty_volume()
    {
        File.Copy(Path.Combine(Repository.Root, "deploy", "compose.yaml"), In("docker-compose.yaml"));
        await RequireAsync(["docker-compose", "config", "--quiet"]);
        JsonNode service = JsonSerializer.SerializeToNode(
            new Deserializer().Deserialize(await File.ReadAllTextAsync(In("docker-compose.yaml"))))!["services"]!["walrus"]!;
        int port = FreePorts.Take(7);
        string[] check = [.. Texts(service["healthcheck"]!["test"])[1..].Select(word => word.Replace("31415", $"{port}"))];
        Assert.NotEqual(0, (await RunAsync(check)).ExitCode);

        string disk = Path.GetRelativePath(Environment.CurrentDirectory, In("objects"));
        string[] command =
        [
            .. Texts(service["command"]).Select(word => word == "./objects" ? disk : word), "--data", In("data"), "--bind", "127.0.0.1",
            "--gateway-port", $"{port}", "--dashboard-port", $"{port + 1}", "--s3-port", $"{port + 2}", "--node-base-port", $"{port + 3}",
        ];
        _servers.Add(await ServerProcessHandle.StartAsync(command, new Dictionary<string, string>()));

        await RequireAsync(check);
        await new S3Probe(In("data")).SendAsync(HttpMethod.Put, "/photos");
        Assert.NotEmpty(Directory.GetDirectories(In("objects")));
    }

    [Fact]
    [Suite(Suite.Deployments)]
    [Needs(Tool.Postgres, Tool.Shell)]
    public async Task The_published_commands_and_health_checks_work_with_empty_volumes()
    {
        int port = FreePorts.Take(5);
        JsonNode compose = await PublishAsync(
            "--Walrus:Nodes=2", "--Walrus:Shards=10", "--Walrus:Bind=127.0.0.1",
            $"--Walrus:NodeBasePort={port}", $"--Walrus:GatewayPort={port + 2}",
            $"--Walrus:DashboardPort={port + 3}", $"--Walrus:S3Port={port + 4}");

        await Task.WhenAll(StartAsync(compose, "node-0"), StartAsync(compose, "node-1"));
        await StartAsync(compose, "gateway");

        using WalrusClient walrus = new(new Uri($"http://127.0.0.1:{port + 2}"));
        WalrusBlob blob = await walrus.StoreAsync(new MemoryStream("composed"u8.ToArray()));
        using StreamReader copy = new(await walrus.OpenReadAsync(blob.BlobId));
        Assert.Equal("composed", await copy.ReadToEndAsync());

        S3Probe s3 = new(In("gateway/home/app/gateway"));
        await s3.SendAsync(HttpMethod.Put, "/photos");
        await s3.SendAsync(HttpMethod.Put, "/photos/large", new byte[70_000]);
        Assert.Equal($"http://127.0.0.1:{port + 4}", s3.Variables["AWS_ENDPOINT_URL"]);
        Assert.Contains($"${{S3_BIND:-127.0.0.1}}:{port + 4}:{port + 4}", Texts(compose["services"]!["gateway"]!["ports"]));
        Assert.Empty(Directory.GetFiles(_folder.Path, "*.key", SearchOption.AllDirectories));
    }

    /// <summary>Publishes the Compose file, validates it with Compose, and returns its contents.</summary>
    private async Task<JsonNode> PublishAsync(params string[] settings)
    {
        await RequireAsync(["dotnet", typeof(Projects.AppHost).Assembly.Location, "--operation",
            "publish", "--step", "publish", "--output-path", _folder.Path, .. settings]);
        await RequireAsync(["docker-compose", "config", "--quiet"]);
        return JsonSerializer.SerializeToNode(new Deserializer().Deserialize(await File.ReadAllTextAsync(In("docker-compose.yaml"))))!;
    }

    /// <summary>Starts a service in a folder that contains only the files that its container would have.</summary>
    private async Task StartAsync(JsonNode compose, string name)
    {
        JsonNode service = compose["services"]![name]!;
        Dictionary<string, string> environment = service["environment"].Deserialize<Dictionary<string, string>>()!;
        environment["ConnectionStrings__walrusdb"] = await _postgres.GetConnectionStringAsync();
        Assert.StartsWith("${CLUSTER_SECRET:", environment["Walrus__ClusterSecret"], StringComparison.Ordinal);
        environment["Walrus__ClusterSecret"] = ReadVariables()["CLUSTER_SECRET"];
        environment["Orleans__Endpoints__SiloPort"] = $"{FreePorts.Take()}";
        environment["Orleans__Endpoints__GatewayPort"] = $"{FreePorts.Take()}";
        string[] check = Texts(service["healthcheck"]!["test"])[1..];
        Assert.NotEqual(0, (await RunAsync(check)).ExitCode);
        ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            Texts(service["command"]).Select(text => Path.IsPathRooted(text) ? In(name + text) : text), environment);
        lock (_servers)
            _servers.Add(server);
        await Until($"{name} is healthy", async () => (await RunAsync(check)).ExitCode == 0);
    }

    private async Task RequireAsync(string[] command)
    {
        (int exitCode, string output) = await RunAsync(command);
        Assert.True(exitCode == 0, output);
    }

    private async Task<(int ExitCode, string Output)> RunAsync(string[] command)
    {
        using Process process = Process.Start(new ProcessStartInfo(
            command[0], command[1..])
        { WorkingDirectory = _folder.Path, RedirectStandardOutput = true, RedirectStandardError = true })!;
        string[] output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return (process.ExitCode, string.Concat(output));
    }

    private Dictionary<string, string> ReadVariables() =>
        File.ReadLines(In(".env")).Select(static line => line.Split('=', 2)).ToDictionary(static pair => pair[0], static pair => pair[1]);

    private string In(string name) => Path.Combine(_folder.Path, name);

    private static string[] Texts(JsonNode? list) => list.Deserialize<string[]>()!;
}
