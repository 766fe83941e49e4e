using System.Net;
using System.Security.Cryptography;
using Walrus.Server.Tests.Recovery;
using Walrus.Support.Servers;

namespace Walrus.Server.Tests;

/// <summary>Tests that the database and the hosts of an earlier release's cluster still work together.</summary>
[Needs(Tool.Postgres)]
public sealed class OldClusterTests(PostgresServer postgres)
{
    private const int Hosts = 3, Gateway = 2;
    private const string SecretFile = "secret.txt";
    private const string Large = "/photos/large", Small = "/photos/small", Deleted = "/photos/deleted";

    [Theory]
    [InlineData("v9")]
    public async Task A_cluster_starts_on_the_database_of_an_earlier_version(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Cluster);
        string database = await postgres.CreateDatabaseAsync($"old_cluster_{version}");
        await postgres.LoadAsync(database, network.Dump);

        HostedServer[] hosts = await Task.WhenAll(Enumerable.Range(0, Hosts).Select(
            host => HostedServer.StartAsync(ArgumentsOf(network, host, FreePorts.Take()), SettingsOf(network, database))));
        try
        {
            await AssertServesAsync(DataOf(network, Gateway));
        }
        finally
        {
            await Task.WhenAll(hosts.Select(static host => host.DisposeAsync().AsTask()));
        }
    }

    internal static async Task RecordAsync(ReleasedPrograms release, string output)
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Cluster);
        await File.WriteAllTextAsync(Path.Combine(network.Root, SecretFile), Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)));
        await using PostgresServer postgres = new();
        string database = await postgres.GetConnectionStringAsync();
        ServerProcessHandle[] hosts = await Task.WhenAll(Enumerable.Range(0, Hosts).Select(StartAsync));
        try
        {
            await FillAsync(new S3Probe(DataOf(network, Gateway)));
            foreach (ServerProcessHandle host in hosts.Reverse())
                Assert.Equal(0, await host.TerminateAsync());
        }
        finally
        {
            await Task.WhenAll(hosts.Select(static host => host.DisposeAsync().AsTask()));
        }

        await File.WriteAllTextAsync(network.Dump, await postgres.DumpAllAsync());
        await network.PackAsync(output);

        Task<ServerProcessHandle> StartAsync(int host)
        {
            int port = FreePorts.Take();
            return release.StartAsync(ArgumentsOf(network, host, port), port, SettingsOf(network, database));
        }
    }

    private static async Task FillAsync(S3Probe root)
    {
        await root.CallAsync("PUT /photos");
        await root.CallAsync($"PUT {Large}", ContentOf(Large));
        await root.CallAsync($"PUT {Deleted}", ContentOf(Deleted));
        await root.CallAsync("POST /_walrus/snapshot");
        await root.CallAsync($"PUT {Small}", ContentOf(Small));
        await root.DeleteAsync(Deleted);
    }

    private static async Task AssertServesAsync(string data)
    {
        using S3Users users = new(data);
        await users.VerifyAsync();
        S3Probe root = new(data);
        Assert.Equal(ContentOf(Large), await root.CallAsync($"GET {Large}"));
        Assert.Equal(ContentOf(Small), await root.CallAsync($"GET {Small}"));
        await root.CallAsync($"GET {Deleted}", expected: HttpStatusCode.NotFound);

        await users.CreateBucketAsync();
        await users.PutBothSizesAsync("new");
        await users.VerifyAsync();
    }

    private static string DataOf(OldNetwork network, int host) => Path.Combine(network.Root, $"host-{host}");

    private static string[] ArgumentsOf(OldNetwork network, int host, int port)
    {
        string[] role = host == Gateway
            ? ["--roles", "gateway,s3", "--gateway-port", $"{port}", "--s3-port", $"{FreePorts.Take()}"]
            : ["--roles", "node", "--node-port", $"{port}"];
        string[] founding = ["--nodes", "2", "--shards", "10", "--epoch", OldNetwork.Epoch];
        return ["--data", DataOf(network, host), "--bind", "127.0.0.1", .. founding, .. role];
    }

    private static Dictionary<string, string> SettingsOf(OldNetwork network, string database) => new()
    {
        ["Walrus__ClusterSecret"] = File.ReadAllText(Path.Combine(network.Root, SecretFile)),
        ["ConnectionStrings__walrusdb"] = database,
        ["Orleans__Endpoints__SiloPort"] = $"{FreePorts.Take()}",
    };

    private static string ContentOf(string path) => string.Concat(Enumerable.Repeat(path, path is Large ? 6000 : 10));
}
