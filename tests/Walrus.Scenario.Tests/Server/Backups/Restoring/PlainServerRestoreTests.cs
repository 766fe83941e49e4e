using Walrus.Client.Json;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Backups.Restoring;

/// <summary>Tests <c>walrus restore --from</c> for a <c>Walrus.Server</c> that keeps everything in its data folder.</summary>
public sealed class PlainServerRestoreTests
{
    [Fact]
    public async Task A_key_that_can_only_read_the_bucket_of_a_second_server_is_enough()
    {
        await using BackupNetwork vault = new(), server = new();
        await Task.WhenAll(vault.StartAsync(), server.StartAsync());
        await vault.CreateBucketsAsync();
        await server.CreateBucketsAsync();
        Dictionary<string, byte[]> objects = new() { ["/private/a"] = Bytes.Random(1, 300_000), ["/public/b"] = Bytes.Random(2, 300_000) };
        foreach ((string path, byte[] bytes) in objects)
            await server.PutAsync(path, bytes);
        Dictionary<string, string> variables = new S3Probe(vault.Data).Variables;
        TargetOperator commands = new("s3://private/backups", vault.PathOf("backup.key")) { Settings = variables };
        await commands.BackUpAsync([.. server.Arguments]);
        await server.StopAsync();
        Directory.Delete(server.Data, recursive: true);

        const string Policy = """{"Statement": {"Effect": "Allow", "Action": ["s3:GetObject", "s3:ListBucket"], "Resource": "*"}}""";
        S3KeyBody reader = await vault.Management.CreateKeyAsync(new("reader", Policy: Policy), CancellationToken.None);
        (variables["AWS_ACCESS_KEY_ID"], variables["AWS_SECRET_ACCESS_KEY"]) = (reader.AccessKey, reader.SecretKey!);
        await commands.RestoreAsync([.. server.Arguments]);

        await server.StartAsync();
        await server.AssertReadsAsync(objects);
    }

    [Fact]
    public async Task A_blob_that_the_backup_has_left_out_on_purpose_is_listed_and_troubles_no_node()
    {
        await using BackupNetwork server = new();
        string blocklist = server.PathOf("blocklist");
        await File.WriteAllTextAsync(blocklist, "");
        server.Options.AddRange("--blocklist", blocklist);
        await server.StartAsync();
        await server.CreateBucketsAsync();
        BlobId blocked = (await new WalrusTestClient(server.Gateway).StoreAsync(Bytes.Random(1, 1000), epochs: 10)).BlobId;
        await File.WriteAllTextAsync(blocklist, $"{blocked}");
        TargetOperator commands = new(server.PathOf("target"), server.PathOf("backup.key"));
        await commands.BackUpAsync([.. server.Arguments]);
        await server.StopAsync();
        Directory.Delete(server.Data, recursive: true);

        CommandRun run = await commands.RestoreAsync([.. server.Arguments, "--take-over"]);

        Assert.Contains($"absent       {blocked}", run.Out, StringComparison.Ordinal);
        await server.StartAsync();
        await DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 2);
        await server.Gateway.WaitForAsync(
            "every node is well", static status => status is { Status: NetworkStatusBody.Healthy, LastChallenge.Passed: 4 });
        Assert.Equal(0, (await commands.TryPruneAsync([.. server.Arguments])).ExitCode);
    }
}
