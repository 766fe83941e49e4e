namespace Walrus.Server.Tests.Watching;

public sealed class RoleOffTests
{
    [Fact]
    public async Task A_server_that_has_lost_the_key_of_its_buckets_is_degraded()
    {
        using DataFolder data = new();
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
