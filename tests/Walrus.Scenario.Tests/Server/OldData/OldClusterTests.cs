using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using Walrus.Network.Support.Server;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Tests that the database and the hosts of an earlier release's cluster still work together.</summary>
[Needs(Tool.Postgres)]
public sealed class OldClusterTests(PostgresServer postgres)
{
    private const int Hosts = 3, Gateway = 2;
    private const string SecretFile = "secret.txt", ReportFile = "report.json";
    private const string Large = "/photos/large", Small = "/photos/small", Deleted = "/photos/deleted";
    private const string Lost = "/photos/lost", Granted = "/photos/granted";

    [Theory]
    [InlineData("v9")]
    [InlineData("v10")]
    public Task A_cluster_starts_on_the_database_of_an_earlier_version(string version) =>
        UseAsync(version, OldNetwork.Cluster, static (network, _) => AssertServesAsync(DataOf(network, Gateway)));

    [Theory]
    [InlineData("v10")]
    public Task A_recovered_cluster_keeps_its_objects_and_the_report_of_its_loss(string version) =>
        UseAsync(version, OldNetwork.Recovered, static async (network, database) =>
        {
            await AssertServesAsync(DataOf(network, Gateway));
            await new S3Probe(DataOf(network, Gateway)).CallAsync($"GET {Lost}", expected: HttpStatusCode.NotFound);

            // The recorded gateway had another name and never answers. The command therefore fails, after it has shown the last report.
            CommandRun again = await CommandRun.OfAsync(CredentialsOf(network, database), "cluster", "recover");
            var (from, until, commits) = LossOf(await File.ReadAllTextAsync(Path.Combine(network.Root, ReportFile)));
            Assert.Contains($"S3 has lost {commits} commits made between {from:u} and {until:u}", again.Error, StringComparison.Ordinal);
        });

    [Theory]
    [InlineData("v10")]
    public Task A_private_bucket_still_serves_the_object_that_its_ACL_made_public(string version) =>
        UseAsync(version, OldNetwork.Recovered, static async (network, _) =>
        {
            using S3Users users = new(DataOf(network, Gateway));
            await users.VerifyAsync();
            await AssertOnlyGrantedIsPublicAsync(new S3Probe(DataOf(network, Gateway)));
        });

    internal static async Task RecordAsync(ReleasedPrograms release, string output)
    {
        await RecordAsync(release, OldNetwork.Cluster, output, static (network, _, _) => FillAsync(new S3Probe(DataOf(network, Gateway))));
        await RecordAsync(release, OldNetwork.Recovered, output, FillAndRecoverAsync);

        // The database goes back to before the last snapshot, which therefore replaces its names. The write after that snapshot is lost.
        async Task FillAndRecoverAsync(OldNetwork network, PostgresServer postgres, string database)
        {
            S3Probe root = new(DataOf(network, Gateway));
            await root.CallAsync("PUT /photos");
            string older = await postgres.CopyDatabaseAsync(database);
            await FillBeforeSnapshotAsync(root);
            await root.CallAsync($"PUT {Lost}", new string('l', S3Users.Large));
            await postgres.SwapDatabasesAsync(database, older);

            using S3Users users = new(DataOf(network, Gateway));
            await Until("S3 has noticed the loss", async () => await users.FindAsync("any") == HttpStatusCode.ServiceUnavailable);
            string report = await release.RunAsync(CredentialsOf(network, database), "cluster", "recover", "--json");
            await File.WriteAllTextAsync(Path.Combine(network.Root, ReportFile), report);
            await users.VerifyAsync();
            await FillAfterSnapshotAsync(root);
            await root.CallAsync("DELETE /photos?publicAccessBlock", expected: HttpStatusCode.NoContent);
            await root.CallAsync($"PUT {Granted}", ContentOf(Granted), new() { ["x-amz-acl"] = "public-read" });
            await AssertOnlyGrantedIsPublicAsync(root);
        }
    }

    private static async Task RecordAsync(
        ReleasedPrograms release, string name, string output, Func<OldNetwork, PostgresServer, string, Task> fill)
    {
        using OldNetwork network = OldNetwork.Create(name);
        await File.WriteAllTextAsync(Path.Combine(network.Root, SecretFile), Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)));
        await using PostgresServer postgres = new();
        string database = await postgres.CreateDatabaseAsync("walrus");
        ServerProcessHandle[] hosts = await Task.WhenAll(Enumerable.Range(0, Hosts).Select(StartAsync));
        try
        {
            await fill(network, postgres, database);
            foreach (ServerProcessHandle host in hosts.Reverse())
                Assert.Equal(0, await host.TerminateAsync());
        }
        finally
        {
            await Task.WhenAll(hosts.Select(static host => host.DisposeAsync().AsTask()));
        }

        await File.WriteAllTextAsync(network.Dump, await PostgresServer.DumpDatabaseAsync(database));
        await network.PackAsync(output);

        Task<ServerProcessHandle> StartAsync(int host)
        {
            int port = FreePorts.Take();
            return release.StartAsync(ArgumentsOf(network, host, port), port, SettingsOf(network, database));
        }
    }

    private async Task UseAsync(string version, string name, Func<OldNetwork, string, Task> use)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, name);
        string database = await postgres.CreateDatabaseAsync($"old_cluster_{Guid.NewGuid():N}");
        await postgres.LoadAsync(database, network.Dump);

        HostedServer[] hosts = await Task.WhenAll(Enumerable.Range(0, Hosts).Select(
            host => HostedServer.StartAsync(ArgumentsOf(network, host, FreePorts.Take()), SettingsOf(network, database))));
        try
        {
            await use(network, database);
        }
        finally
        {
            await Task.WhenAll(hosts.Select(static host => host.DisposeAsync().AsTask()));
        }
    }

    private static async Task FillAsync(S3Probe root)
    {
        await root.CallAsync("PUT /photos");
        await FillBeforeSnapshotAsync(root);
        await FillAfterSnapshotAsync(root);
    }

    private static async Task FillBeforeSnapshotAsync(S3Probe root)
    {
        await root.CallAsync($"PUT {Large}", ContentOf(Large));
        await root.CallAsync($"PUT {Deleted}", ContentOf(Deleted));
        await root.CallAsync("POST /_walrus/snapshot");
    }

    private static async Task FillAfterSnapshotAsync(S3Probe root)
    {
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

    private static async Task AssertOnlyGrantedIsPublicAsync(S3Probe root)
    {
        Assert.Equal(ContentOf(Granted), await root.ReadAnonymouslyAsync(Granted));
        Assert.Null(await root.ReadAnonymouslyAsync(Small));
    }

    private static (DateTimeOffset From, DateTimeOffset Until, long Commits) LossOf(string report)
    {
        JsonElement s3 = JsonElement.Parse(report).GetProperty("s3");
        return (
            s3.GetProperty("lostFrom").GetDateTimeOffset(), s3.GetProperty("lostUntil").GetDateTimeOffset(),
            s3.GetProperty("lostCommits").GetInt64());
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

    private static Dictionary<string, string> CredentialsOf(OldNetwork network, string database) => new()
    {
        ["Walrus__ClusterSecret"] = File.ReadAllText(Path.Combine(network.Root, SecretFile)),
        ["ConnectionStrings__walrusdb"] = database,
    };

    private static Dictionary<string, string> SettingsOf(OldNetwork network, string database) =>
        new(CredentialsOf(network, database)) { ["Orleans__Endpoints__SiloPort"] = $"{FreePorts.Take()}" };

    private static string ContentOf(string path) => string.Concat(Enumerable.Repeat(path, path is Large ? 6000 : 10));
}
