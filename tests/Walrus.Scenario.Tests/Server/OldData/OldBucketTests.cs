using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Backups;
using Walrus.Network.Support.Server;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Tests that S3 data from earlier releases stays usable: objects, versions, locks, permissions and settings, in every kind of database.
/// </summary>
public sealed class OldBucketTests(PostgresServer postgres)
{
    [Theory]
    [InlineData(OldObjects.FirstVersion, OldNetwork.Buckets, false)]
    [InlineData(OldObjects.FirstVersion, OldNetwork.Buckets, true)]
    [InlineData("v3", OldNetwork.Buckets, false)]
    [InlineData("v3", OldNetwork.Buckets, true)]
    [InlineData("v3", OldNetwork.BucketsInPostgres, false, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v4", OldNetwork.Buckets, false)]
    [InlineData("v4", OldNetwork.Buckets, true)]
    [InlineData("v4", OldNetwork.BucketsInPostgres, false, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v5", OldNetwork.Buckets, false)]
    [InlineData("v5", OldNetwork.Buckets, true)]
    [InlineData("v5", OldNetwork.BucketsInPostgres, false, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v6", OldNetwork.Buckets, false)]
    [InlineData("v6", OldNetwork.Buckets, true)]
    [InlineData("v6", OldNetwork.BucketsInPostgres, false, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v7", OldNetwork.Buckets, false)]
    [InlineData("v7", OldNetwork.Buckets, true)]
    [InlineData("v7", OldNetwork.BucketsInPostgres, false, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v8", OldNetwork.Buckets, false)]
    [InlineData("v8", OldNetwork.Buckets, true)]
    [InlineData("v8", OldNetwork.BucketsInPostgres, false, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v9", OldNetwork.Buckets, false)]
    [InlineData("v9", OldNetwork.Buckets, true)]
    [InlineData("v9", OldNetwork.BucketsInPostgres, false, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v10", OldNetwork.Buckets, false)]
    [InlineData("v10", OldNetwork.Buckets, true)]
    [InlineData("v10", OldNetwork.BucketsInPostgres, false, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    public async Task The_buckets_of_an_earlier_version_are_unchanged_after_an_upgrade(string version, string name, bool fromSnapshots)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, name);
        if (fromSnapshots)
            LoseNames(network);
        await using HostedServer server = await StartAsync(network, version);
        if (fromSnapshots)
            await new S3Probe(network.Data).CallAsync("POST /_walrus/restore");
        await OldBuckets.AssertAsync(network, server.Gateway, version);
        await server.StopAsync();
    }

    [Theory]
    [InlineData("v4")]
    [InlineData("v5")]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task A_backup_of_an_earlier_version_restores_its_blobs_and_buckets(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.BackedUp);
        string[] arguments = [.. ServerProcessHandle.Arguments(ServerPorts.Find(), network.Data, OldBuckets.ServerOptions())];
        using StringWriter said = new();
        BackupCommands commands = new(said, said, static () => new ConfigurationBuilder());
        Assert.True(await commands.InvokeAsync(["restore", network.Backup, .. arguments]) == 0, said.ToString());

        await using HostedServer server = await HostedServer.StartAsync(arguments, environment: null);
        await OldBlobs.AssertReadsAsync(network, server.Gateway);
        await OldBuckets.AssertAsync(network, server.Gateway, version);
        await server.StopAsync();
    }

    [Theory]
    [InlineData("v4")]
    [InlineData("v5")]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task Locked_versions_are_restored_from_their_records_and_an_old_receipt_verifies(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Buckets);
        LoseNames(network);
        await using HostedServer server = await StartAsync(network, version);
        S3Probe root = new(network.Data);
        await root.CallAsync("POST /_walrus/restore-locked", """{"discardsSnapshot":true}""");
        await OldLocks.AssertCompliantAsync(root);
        await server.StopAsync();

        CommandRun receipt = await HostedCommand.RunAsync(
            "verify", "receipt", Path.Combine(network.Root, OldLocks.ReceiptFile), "--genesis", Path.Combine(network.Root, "genesis.json"));
        Assert.True(receipt.ExitCode == 0, receipt.Error);
    }

    private static void LoseNames(OldNetwork network) => Directory.Delete(Path.Combine(network.Data, "s3"), recursive: true);

    private async Task<HostedServer> StartAsync(OldNetwork network, string version)
    {
        if (network.Name != OldNetwork.BucketsInPostgres)
            return await HostedServer.StartAsync(ServerPorts.Find(), network.Data, OldBuckets.ServerOptions());

        string database = await postgres.CreateDatabaseAsync($"old_buckets_{version}");
        await postgres.LoadAsync(database, network.Dump);
        return await HostedServer.StartAsync(
            ServerProcessHandle.Arguments(ServerPorts.Find(), network.Data, [.. OldBuckets.ServerOptions(), "--journal", "postgres"]),
            new Dictionary<string, string> { ["ConnectionStrings__walrusdb"] = database });
    }
}
