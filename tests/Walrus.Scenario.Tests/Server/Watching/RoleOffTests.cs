using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Watching;

public sealed class RoleOffTests
{
    [Fact]
    public async Task A_server_with_a_missing_buckets_key_reports_degraded_health()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        string[] options = ["--nodes", "4", "--shards", "10", "--s3-port", $"{FreePorts.Take()}"];
        await using (HostedServer first = await HostedServer.StartAsync(ports, data.Path, options))
            await first.StopAsync();
        Directory.CreateDirectory(Path.Combine(data.Path, "s3"));
        File.Delete(Path.Combine(data.Path, "keys", "buckets.key"));

        await using HostedServer server = await HostedServer.StartAsync(ports, data.Path, options);
        string health = await server.Gateway.GetStringAsync(new Uri("/health", UriKind.Relative), TestContext.Current.CancellationToken);
        Assert.Matches("^Degraded\ns3_off: .*buckets.key' is missing", health);
    }
}
