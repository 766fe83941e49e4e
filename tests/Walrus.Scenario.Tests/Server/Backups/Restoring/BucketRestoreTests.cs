using Walrus.Client.S3;

namespace Walrus.Scenario.Tests.Server.Backups.Restoring;

/// <summary>Tests the restore of a plain <c>Walrus.Server</c> from a bucket of a second server.</summary>
public sealed class BucketRestoreTests
{
    [Fact]
    public async Task A_key_that_can_only_read_is_enough()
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
}
