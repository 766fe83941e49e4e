using Walrus.Client.S3;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Backups;

/// <summary>Tests the restore of a ledger that is older than a lock.</summary>
public sealed class LockedBackupTests : IAsyncDisposable
{
    private const string Key = "deed";

    private readonly BackupNetwork _network = new();

    [Fact]
    public async Task A_balanced_object_is_locked_again_in_the_blob_that_the_archive_knows()
    {
        _network.Options.AddRange(["--epoch", "14d", "--s3-buckets", $"{S3Users.Bucket}+encoding=balanced"]);
        await _network.StartAsync();
        using S3Users users = new(_network.Data);
        await users.EnableLocksAsync();
        await users.PutAsync(Key, S3Users.Large);
        await _network.RunAsync("backup", "archive");
        await users.LockAsync(Key);
        S3ReceiptBody before = await GetReceiptAsync();

        await _network.StopAsync();
        await _network.RunAsync("restore", "archive", "--only", "ledger", "--replace");
        await _network.StartAsync();
        await _network.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal(before.Blobs, (await GetReceiptAsync()).Blobs);
        await users.VerifyAsync();
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    private Task<S3ReceiptBody> GetReceiptAsync() =>
        _network.Management.GetReceiptAsync(S3Users.Bucket, Key, version: null, CancellationToken.None);
}
