using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.Network.Support.Server;
using Walrus.S3;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Backups;

/// <summary>Tests how backup and restore affect access keys, both those in the configuration and those in the database.</summary>
public sealed class KeyRestoreTests(PostgresServer postgres) : IAsyncDisposable
{
    private const string Declared = "Walrus__S3Keys__gallery__";

    private readonly BackupNetwork _network = new();
    private readonly SocketsHttpHandler _connections = new();

    public ValueTask DisposeAsync()
    {
        _connections.Dispose();
        return _network.DisposeAsync();
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_restore_brings_back_stored_keys_with_their_limits_and_no_declared_key(Database database)
    {
        await UseEmptyStorageAsync(database, "first");
        Declare("gallery-id");
        await _network.StartAsync();
        await _network.CreateBucketsAsync();
        await _network.Management.CreateBucketAsync("other", isPublic: false, default);
        string policy = Keys.Policy(Keys.Statement("Allow", "ListBucket", "arn:aws:s3:::private"));
        await _network.Management.CreateKeyAsync(new("stored", "stored-id", "stored-secret", Policy: policy), default);
        Assert.Equal((null, "AccessDenied"), (await ListAsync("gallery", "private"), await ListAsync("gallery", "other")));
        S3ClientException kept =
            await Assert.ThrowsAsync<S3ClientException>(() => _network.Management.DeleteKeyAsync("gallery-id", default));
        Assert.Contains("is declared", kept.Message, StringComparison.Ordinal);
        await _network.StopAsync();
        await _network.RunAsync("backup", "archive");

        _network.Environment.Clear();
        await UseEmptyStorageAsync(database, "second");
        await _network.RunAsync("restore", "archive");
        await _network.StartAsync();

        Assert.Equal((null, "AccessDenied"), (await ListAsync("stored", "private"), await ListAsync("stored", "other")));
        Assert.Equal("InvalidAccessKeyId", await ListAsync("gallery", "private"));
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_deleted_key_stays_dead_after_the_restore_of_a_snapshot_and_of_a_backup(Database database)
    {
        await UseEmptyStorageAsync(database, "revoked");
        await _network.StartAsync();
        await _network.CreateBucketsAsync();
        foreach (string name in new[] { "leaked", "kept" })
            await _network.Management.CreateKeyAsync(new(name, $"{name}-id", $"{name}-secret"), default);
        await _network.Management.TakeSnapshotAsync(default);
        await _network.RunAsync("backup", "old");

        await _network.Management.DeleteKeyAsync("leaked-id", default);
        await LoseDatabaseAsync(database, "revoked_again");
        Assert.Equal(("InvalidAccessKeyId", null), (await ListAsync("leaked", "private"), await ListAsync("kept", "private")));

        await _network.StopAsync();
        await _network.RunAsync("restore", "old", "--replace");
        await _network.StartAsync();
        Assert.Equal(("InvalidAccessKeyId", null), (await ListAsync("leaked", "private"), await ListAsync("kept", "private")));
    }

    [Fact]
    public async Task A_replaced_root_key_stays_dead_without_the_variables_and_after_the_restore_of_an_older_backup()
    {
        await _network.StartAsync();
        await _network.CreateBucketsAsync();
        S3Client leaked = _network.Management;
        await _network.RunAsync("backup", "old");
        await _network.StopAsync();
        (_network.Environment["Walrus__S3AccessKey"], _network.Environment["Walrus__S3SecretKey"]) = ("root-id", "root-secret");
        await _network.StartAsync();
        Assert.Null(await ListAsync("root", "private"));
        await _network.StopAsync();
        _network.Environment.Clear();

        await AssertDeadAsync();
        await _network.RunAsync("restore", "old", "--replace");
        await AssertDeadAsync();

        async Task AssertDeadAsync()
        {
            await _network.StartAsync();
            S3ClientException refusal = await Assert.ThrowsAsync<S3ClientException>(() => leaked.ListKeysAsync(default));
            Assert.Contains("The root key was replaced", refusal.Message, StringComparison.Ordinal);
            Assert.Contains("s3_root_key_missing", await _network.Gateway.GetTextAsync("/health"), StringComparison.Ordinal);
            await _network.StopAsync();
        }
    }

    [Fact]
    public async Task A_replaced_root_key_cannot_restore_an_outdated_database()
    {
        await _network.StartAsync();
        await _network.CreateBucketsAsync();
        S3Client leaked = _network.Management;
        await _network.StopAsync();
        (_network.Environment["Walrus__S3AccessKey"], _network.Environment["Walrus__S3SecretKey"]) = ("root-id", "root-secret");
        await _network.StartAsync();
        Assert.Null(await ListAsync("root", "private"));
        await _network.StopAsync();
        string names = Path.Combine(_network.Data, "s3"), outdated = Directory.CreateDirectory(_network.PathOf("outdated")).FullName;
        foreach (string file in Directory.GetFiles(names))
            File.Copy(file, Path.Combine(outdated, Path.GetFileName(file)));
        await _network.StartAsync();
        await _network.PutAsync("/private/newer", [1]);
        await _network.StopAsync();

        Directory.Delete(names, recursive: true);
        Directory.Move(outdated, names);
        _network.Environment.Clear();
        await _network.StartAsync();

        S3ClientException refusal = await Assert.ThrowsAsync<S3ClientException>(() => leaked.RestoreAsync(default));
        Assert.Contains("The root key was replaced", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_declared_key_with_the_id_of_the_root_key_stops_the_start()
    {
        (_network.Environment["Walrus__S3AccessKey"], _network.Environment["Walrus__S3SecretKey"]) = ("root-id", "root-secret");
        Declare("root-id");

        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(_network.StartAsync);

        Assert.Equal("Walrus__S3Keys__gallery: the root key has the same AccessKey.", refusal.Message);
    }

    [Fact]
    public async Task The_start_warns_of_the_parts_of_a_declared_policy_that_have_no_effect()
    {
        Declare("gallery-id");
        string file = _network.Environment[$"{Declared}PolicyFile"] = _network.PathOf("policy.json");
        await File.WriteAllTextAsync(file, Keys.Policy("""{"Effect": "Allow", "Action": "kms:*"}"""));
        string[] options = ["--nodes", "1", "--shards", "10", "--roles", "node,gateway,s3", "--s3-port", $"{FreePorts.Take()}"];

        await using HostedServer server =
            await HostedServer.StartAsync(ServerProcessHandle.Arguments(_network.Ports, _network.Data, options), _network.Environment);

        Assert.Matches("'gallery' .* Statement 1 grants nothing with kms:", string.Join('\n', server.Log));
    }

    private void Declare(string id)
    {
        _network.Environment[$"{Declared}AccessKey"] = id;
        _network.Environment[$"{Declared}SecretKey"] = "gallery-secret";
        _network.Environment[$"{Declared}Buckets"] = "private";
    }

    /// <summary>Loses the database without the snapshot of a clean stop, and restores the last snapshot.</summary>
    private async Task LoseDatabaseAsync(Database database, string name)
    {
        _network.Services.GetRequiredService<S3Setup>().SavesAtStop = false;
        await _network.StopAsync();
        if (database == Database.Postgres)
            _network.Environment["ConnectionStrings__s3db"] = await postgres.CreateDatabaseAsync($"keys_{name}");
        else
            Directory.Delete(Path.Combine(_network.Data, "s3"), recursive: true);
        await _network.StartAsync();
        await _network.Management.RestoreAsync(default);
    }

    /// <summary>Switches the server to an empty data folder and, on PostgreSQL, to an empty catalog database.</summary>
    private async Task UseEmptyStorageAsync(Database database, string name)
    {
        _network.DataName = name;
        if (database == Database.Postgres)
            _network.Environment["ConnectionStrings__s3db"] = await postgres.CreateDatabaseAsync($"keys_{name}");
    }

    /// <summary>Uses the given access key to list a bucket. Returns the error code if the request fails.</summary>
    private async Task<string?> ListAsync(string key, string bucket)
    {
        S3Client client = new(_connections, _network.S3Url, $"{key}-id", $"{key}-secret", TimeProvider.System);
        Exception? failure = await Record.ExceptionAsync(() => client.CallAsync(new(HttpMethod.Get, bucket), default));
        return failure is null ? null : Assert.IsType<S3ClientException>(failure).Code ?? failure.Message;
    }
}
