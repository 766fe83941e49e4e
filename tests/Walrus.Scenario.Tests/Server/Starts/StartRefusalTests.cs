using System.Net;
using System.Net.Sockets;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Starts;

/// <summary>Tests that a server that cannot start prints one line that names the option or file at fault.</summary>
public sealed class StartRefusalTests : IDisposable
{
    private static readonly string[] Size = ["--nodes", "4", "--shards", "10"];

    private readonly TemporaryFolder _data = new();
    private readonly ServerPorts _ports = ServerPorts.Find();

    public void Dispose() => _data.Dispose();

    [Fact]
    public async Task A_data_path_that_is_a_file_is_rejected()
    {
        string file = Path.Combine(_data.Path, "file");
        await File.WriteAllTextAsync(file, "");
        await AssertRefusedAsync($"--data {file}: this is a file.", "--data", file);
    }

    [Fact]
    public async Task A_missing_or_invalid_genesis_file_is_rejected()
    {
        string genesis = Path.Combine(_data.Path, "genesis");
        await AssertRefusedAsync($"--genesis {genesis}: there is no such file.", "--data", _data.Path, "--genesis", genesis);
        foreach (string text in (string[])["hello", """{"error":"not found"}""", """{"genesis":"?"}"""])
        {
            await File.WriteAllTextAsync(genesis, text);
            await AssertRefusedAsync($"--genesis {genesis}: this is not a genesis", "--data", _data.Path, "--genesis", genesis);
        }
    }

    [Fact]
    public async Task A_gateway_only_process_does_not_start_without_a_network() =>
        await AssertRefusedAsync("--roles gateway: there is no network yet", "--data", _data.Path, "--roles", "gateway");

    [Fact]
    public async Task A_drain_of_more_than_an_hour_is_rejected() =>
        await AssertRefusedAsync("--drain: 1h at most.", "--data", _data.Path, "--drain", "61m");

    [Fact]
    public async Task A_port_that_is_in_use_is_rejected()
    {
        using TcpListener gateway = new(IPAddress.Loopback, _ports.Gateway), node = new(IPAddress.Loopback, _ports.NodeBase);
        gateway.Start();
        string[] arguments = [.. ServerProcessHandle.Arguments(_ports, _data.Path, Size)];
        await AssertRefusedAsync($"--gateway-port {_ports.Gateway}: cannot listen", arguments);
        gateway.Stop();
        node.Start();
        await AssertRefusedAsync($"--node-base-port {_ports.NodeBase}: cannot listen", arguments);
    }

    [Fact]
    public async Task An_unknown_Orleans_provider_is_rejected()
    {
        string refusal = await HostedServer.RefusalAsync(
            [.. ServerProcessHandle.Arguments(_ports, _data.Path, Size)],
            new Dictionary<string, string> { ["Orleans__GrainStorage__Default__ProviderType"] = "Tape" });
        Assert.Contains("'Tape'", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_or_damaged_key_file_prevents_startup()
    {
        string[] arguments = [.. ServerProcessHandle.Arguments(_ports, _data.Path, Size)];
        await using (HostedServer server = await HostedServer.StartAsync(arguments, environment: null))
            await server.StopAsync();
        foreach (string name in new[] { "gateway.account.key", "node-1.protocol.key" })
        {
            string key = Path.Combine(_data.Path, "keys", name);
            string text = await File.ReadAllTextAsync(key);
            File.Delete(key);
            await AssertRefusedAsync($"'{key}' is missing", arguments);
            Assert.False(File.Exists(key));
            await File.WriteAllTextAsync(key, "noise");
            await AssertRefusedAsync($"'{key}' is not", arguments);
            await File.WriteAllTextAsync(key, text);
        }
    }

    [Fact]
    [Suite(Suite.Crashes)]
    public async Task A_second_server_on_the_same_folder_is_rejected_even_if_file_locking_is_disabled()
    {
        Dictionary<string, string> unlocked = new() { ["DOTNET_SYSTEM_IO_DISABLEFILELOCKING"] = "1" };
        await using ServerProcessHandle server =
            await ServerProcessHandle.StartAsync(ServerProcessHandle.Arguments(_ports, _data.Path, Size), unlocked);
        (int exitCode, string output) =
            await ServerProcessHandle.RunToEndAsync([.. ServerProcessHandle.Arguments(ServerPorts.Find(), _data.Path)], unlocked);
        Assert.Equal(2, exitCode);
        Assert.Contains(_data.Path, output, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', output);
        Assert.Equal(0, await server.TerminateAsync());
    }

    private static async Task AssertRefusedAsync(string said, params string[] arguments) =>
        Assert.StartsWith(said, await HostedServer.RefusalAsync(arguments), StringComparison.Ordinal);
}
