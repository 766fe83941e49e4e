using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Core.Bcs;
using Walrus.Ledger.Networks;
using Walrus.Server.Tests;
using Walrus.Servers;
using YamlDotNet.Serialization;

namespace Walrus.AppHost.Tests;

/// <summary>The published Compose deployment, without a container engine.</summary>
public sealed class ComposeTests : IAsyncDisposable
{
    private readonly DataFolder _folder = new();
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
    public async Task Every_service_has_a_volume_a_health_check_and_only_its_own_keys()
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
            Assert.All(Texts(service["command"]).Where(Path.IsPathRooted), path => Assert.StartsWith(volume[1] + "/", path, StringComparison.Ordinal));
            Assert.All(service["secrets"]?.AsArray() ?? [], secret => Assert.Matches($@"^(genesis|{(name == "gateway" ? "gateway|buckets" : name)})\.", $"{secret!["source"]}"));
        }

        string variables = await File.ReadAllTextAsync(In(".env"));
        Assert.DoesNotContain(variables.Split('=')[1].Trim(), await File.ReadAllTextAsync(In("docker-compose.yaml")), StringComparison.Ordinal);
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(In("secrets")) | File.GetUnixFileMode(In(".env")));

        byte[] genesis = await File.ReadAllBytesAsync(In("secrets/genesis.bin"));
        await PublishAsync();
        Assert.Equal(genesis, await File.ReadAllBytesAsync(In("secrets/genesis.bin")));
        Assert.Equal(variables, await File.ReadAllTextAsync(In(".env")));
    }

    [Fact]
    public async Task On_Azure_only_the_gateway_needs_PostgreSQL_and_existing_variables_stay()
    {
        await File.WriteAllTextAsync(In(".env"), "TABLES=ours\nBLOBS=ours");
        JsonNode services = (await PublishAsync("--Walrus:Topology=azure"))["services"]!;

        Assert.Matches("^POSTGRES_PASSWORD=[0-9A-F]+\nTABLES=ours\nBLOBS=ours$", await File.ReadAllTextAsync(In(".env")));
        Assert.StartsWith("Host=postgres;", $"{services["gateway"]!["environment"]!["ConnectionStrings__s3db"]}", StringComparison.Ordinal);
        Assert.NotNull(services["gateway"]!["depends_on"]!["postgres"]);
        Assert.DoesNotContain("postgres", services["node-0"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Cluster")]
    public async Task The_commands_and_health_checks_run_as_processes()
    {
        int port = ServerPorts.FindRow(5);
        JsonNode compose = await PublishAsync(
            "--Walrus:Nodes=2", "--Walrus:Shards=10", "--Walrus:Bind=127.0.0.1", $"--Walrus:NodeBasePort={port}", $"--Walrus:GatewayPort={port + 2}",
            $"--Walrus:DashboardPort={port + 3}", $"--Walrus:S3Port={port + 4}");
        // Compose resolves the names of services; here they are all this machine.
        Genesis genesis = BcsFormat.FromBytes<Genesis>(await File.ReadAllBytesAsync(In("secrets/genesis.bin")));
        Assert.Equal([$"http://node-0:{port}", $"http://node-1:{port + 1}"], genesis.Nodes.Select(node => node.Url));
        genesis = genesis with { Nodes = [.. genesis.Nodes.Select(node => node with { Url = node.Url.Replace(node.Name, "127.0.0.1", StringComparison.Ordinal) })] };
        await File.WriteAllBytesAsync(In("secrets/genesis.bin"), BcsFormat.ToBytes(genesis));

        await Task.WhenAll(StartAsync(compose, "node-0"), StartAsync(compose, "node-1"));
        await StartAsync(compose, "gateway");

        using WalrusClient walrus = new(new Uri($"http://127.0.0.1:{port + 2}"), new() { TrustedGenesis = BcsFormat.ToBytes(genesis) });
        WalrusBlob blob = await walrus.StoreAsync(new MemoryStream("composed"u8.ToArray()));
        using StreamReader copy = new(await walrus.OpenReadAsync(blob.BlobId));
        Assert.Equal("composed", await copy.ReadToEndAsync());

        S3Probe s3 = new(In("gateway/home/app/gateway"));
        await s3.SendAsync(HttpMethod.Put, "/photos");
        Assert.Equal($"http://127.0.0.1:{port + 4}", s3.Variables["AWS_ENDPOINT_URL"]);
        Assert.Contains($"${{S3_BIND:-127.0.0.1}}:{port + 4}:{port + 4}", Texts(compose["services"]!["gateway"]!["ports"]));
        Assert.Equal(await File.ReadAllTextAsync(In("secrets/keys/buckets.key")), await File.ReadAllTextAsync(In("gateway/home/app/keys/buckets.key")));
    }

    /// <summary>Publishes, has Compose check the file against its schema, and returns the file.</summary>
    private async Task<JsonNode> PublishAsync(params string[] settings)
    {
        await RequireAsync(["dotnet", typeof(Projects.AppHost).Assembly.Location, "--operation", "publish", "--step", "publish", "--output-path", _folder.Path, .. settings]);
        await RequireAsync(["docker-compose", "config", "--quiet"]);
        return JsonSerializer.SerializeToNode(new Deserializer().Deserialize(await File.ReadAllTextAsync(In("docker-compose.yaml"))))!;
    }

    /// <summary>Starts a service in a folder that has only what its container would have.</summary>
    private async Task StartAsync(JsonNode compose, string name)
    {
        JsonNode service = compose["services"]![name]!;
        foreach (JsonNode? secret in service["secrets"]!.AsArray())
        {
            string target = In($"{name}{secret!["target"]}");
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(In($"{compose["secrets"]![$"{secret["source"]}"]!["file"]}"), target);
        }

        Dictionary<string, string> environment = service["environment"].Deserialize<Dictionary<string, string>>()!;
        environment["ConnectionStrings__walrusdb"] = await _postgres.GetConnectionStringAsync();
        environment["Orleans__Endpoints__SiloPort"] = $"{ServerPorts.FindRow(1)}";
        environment["Orleans__Endpoints__GatewayPort"] = $"{ServerPorts.FindRow(1)}";
        string[] check = Texts(service["healthcheck"]!["test"])[1..];
        Assert.NotEqual(0, (await RunAsync(check)).ExitCode);
        ServerProcessHandle server = await ServerProcessHandle.StartAsync(Texts(service["command"]).Select(text => Path.IsPathRooted(text) ? In(name + text) : text), environment);
        lock (_servers)
            _servers.Add(server);
        for (Stopwatch waited = Stopwatch.StartNew(); (await RunAsync(check)).ExitCode != 0;)
            Assert.True(waited.Elapsed < TimeSpan.FromMinutes(1), $"{name} did not become healthy:\n{string.Join('\n', server.Output)}");
    }

    private async Task RequireAsync(string[] command)
    {
        (int exitCode, string output) = await RunAsync(command);
        Assert.True(exitCode == 0, output);
    }

    private async Task<(int ExitCode, string Output)> RunAsync(string[] command)
    {
        using Process process = Process.Start(new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = _folder.Path, RedirectStandardOutput = true, RedirectStandardError = true })!;
        string[] output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return (process.ExitCode, string.Concat(output));
    }

    private string In(string name) => Path.Combine(_folder.Path, name);

    private static string[] Texts(JsonNode? list) => list.Deserialize<string[]>()!;
}
