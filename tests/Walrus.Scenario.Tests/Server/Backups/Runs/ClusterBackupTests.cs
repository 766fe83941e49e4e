using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Backups.Runs;
using Walrus.Hosting.Backups.Targets;
using Walrus.S3;
using Walrus.S3.Maintenance;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Support.Servers;
using static Walrus.Scenario.Tests.Server.Backups.Runs.BackedUpNetwork;

namespace Walrus.Scenario.Tests.Server.Backups.Runs;

[Needs(Tool.Postgres)]
public sealed class ClusterBackupTests(PostgresServer postgres)
{
    private const int Gateway = HostedCluster.Nodes;

    [Fact]
    public async Task A_host_without_a_server_backs_up_the_cluster_with_its_secret_once_no_process_is_older()
    {
        using TemporaryFolder folder = new();
        await using HostedCluster cluster = new(await postgres.CreateDatabaseAsync($"backup_{Guid.NewGuid():N}"), gateways: 1);
        await cluster.StartAllAsync();
        using S3Users users = new(cluster.DataOf(Gateway));
        await users.CreateBucketAsync();
        await users.PutBothSizesAsync("photo");
        BackupKey.Generate(folder.Of("key"));
        Dictionary<string, string?> variables = cluster.SettingsOf(Gateway).ToDictionary(pair => pair.Key, string? (pair) => pair.Value);
        string[] arguments =
        [
            "backup", "--to", folder.Of("target"), BackupKey.Option, folder.Of("key"), "--init", "--keep", "30d", "--json",
            "--data", Directory.CreateDirectory(folder.Of("empty")).FullName,
            "--via", new S3Probe(cluster.DataOf(Gateway)).Variables["AWS_ENDPOINT_URL"],
        ];

        RunResult run = Parse<RunResult>(await InvokeAsync(variables, arguments));

        Assert.InRange(run.CopiedBytes, S3Users.Large, 2 * S3Users.Large);
        using BackupTarget target =
            await BackupTarget.OpenAsync(new FolderStore(folder.Of("target")), BackupKey.Read(folder.Of("key")), default);
        using BackupArchive archive = await target.OpenArchiveAsync(run.Backup.Number, default);
        Assert.Equal(variables["Walrus:ClusterSecret"], archive.FindClusterSecret());
        Assert.Equal(2, archive.Manifest.Names!.Objects);

        IServiceProvider services = cluster[Gateway].Services;
        UpgradeGate mixed = new OlderPeers().CreateGate(services);
        S3Exception refusal = await Assert.ThrowsAsync<S3Exception>(
            () => ActivatorUtilities.CreateInstance<BackupRuns>(services, mixed).BeginAsync("usb", TimeSpan.FromMinutes(1), true, default));
        Assert.Equal("UpgradeIncomplete", refusal.Code);
    }
}
