using Walrus.Core.Signatures;
using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Hosts;

namespace Walrus.System.Tests.Cluster.Security;

/// <summary>Checks that a cluster with a secret rejects unauthorized processes on its network.</summary>
[Suite(Suite.Hosts)]
[Needs(Tool.Hosts, Tool.Postgres)]
public sealed class StrangerTests(ITestOutputHelper output)
{
    private const int LooksAtStranger = 30;

    [Fact]
    public async Task A_process_without_the_secret_cannot_join_and_a_node_with_the_wrong_key_is_rejected()
    {
        await using HostCluster cluster = await HostCluster.CreateAsync(SecretCluster.Plan);
        await cluster.StartWithSecretAsync(SecretCluster.NewSecret(), cluster.Database.ConnectionString);
        TestHost stranger = await cluster.Network.AddHostAsync("stranger");

        await AssertCannotJoinAsync(cluster, stranger);
        Assert.All(cluster.Members, host => Assert.Empty(cluster[host].Exits));

        await ReplaceByImpostorAsync(cluster, cluster.Nodes[3]);
        await cluster.RunAsync(cluster.Client, $"echo hello | curl -fsS -T - {cluster.UrlOf(cluster.Gateways[0])}v1/blobs");
        string refusal = $"Refused the storage node at {cluster.Nodes[3].Address}:{HostCluster.NodeBasePort}: it shows the network key";
        await cluster[cluster.Gateways[0]].WaitForLineAsync(line => line.StartsWith(refusal, StringComparison.Ordinal));
        string health = await cluster.RunAsync(cluster.Client, "walrus health");
        output.WriteLine(health);
        Assert.Contains(refusal, health);
    }

    /// <summary>Checks that a process cannot join, even though it knows the database password and can therefore find the members.</summary>
    private async Task AssertCannotJoinAsync(HostCluster cluster, TestHost stranger)
    {
        string[] command =
            [.. HostCluster.Server, "--roles", "gateway", "--gateway-port", $"{HostCluster.GatewayPort}", "--account", "stranger"];
        HostService process = stranger.Start(command, cluster.EnvironmentOf(stranger));
        string query = $"SELECT status FROM silo WHERE address = '{stranger.Address}'";
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(3));
        using PeriodicTimer poll = new(TimeSpan.FromSeconds(1));
        for (int looks = 0; looks < LooksAtStranger; await poll.WaitForNextTickAsync(limit.Token))
        {
            List<int> states = await cluster.Database.QueryAsync<int>(query);
            Assert.DoesNotContain((int)SiloStatus.Active, states);
            Assert.False(process.HasPrinted("ready") || process.Exits.Contains(2), string.Join('\n', process.Log));
            looks += states.Count > 0 ? 1 : 0;
        }

        await process.KillAsync();
        output.WriteLine(string.Join('\n', process.Log));
    }

    /// <summary>Replaces a node with a TLS server that listens on the same port but has a different key.</summary>
    private static async Task ReplaceByImpostorAsync(HostCluster cluster, TestHost host)
    {
        await cluster[host].StopAsync();
        NetworkKey key = NetworkKey.FromSeed(new byte[32]);
        string certificate = key.CreateCertificate($"{host.Address}").TargetCertificate.ExportCertificatePem();
        await File.WriteAllTextAsync(Path.Combine(host.Folder, "impostor.pem"), $"{certificate}\n{key.ToPem()}\n");
        HostService impostor = host.Start(
            ["openssl", "s_server", "-www", "-cert", "impostor.pem", "-accept", $"{host.Address}:{HostCluster.NodeBasePort}"]);
        await impostor.WaitForLineAsync(static line => line.StartsWith("ACCEPT", StringComparison.Ordinal));
    }
}
