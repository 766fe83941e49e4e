using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Runtime.Replication;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Serving;

/// <summary>Tests which files between 64 and 256 KiB <c>walrus serve</c> acknowledges before they have a blob.</summary>
[LinuxOnly]
public sealed class LoneFileTests : IAsyncDisposable
{
    private const int Medium = 200_000;

    private readonly ServedSite _site = new(disks: 4);
    private readonly S3Users _users;

    public LoneFileTests()
    {
        _users = new S3Users(_site.Folder.Root);
        _site.Replace = static services => services.AddSingleton(new RecoveryLimits(Scrub: null) { CommitWait = TimeSpan.FromHours(1) });
    }

    public ValueTask DisposeAsync()
    {
        _users.Dispose();
        return _site.DisposeAsync();
    }

    [Fact]
    public async Task Only_a_private_file_without_a_lock_waits_in_the_database()
    {
        await StartAsync();
        await _site.Root.SendAsync(HttpMethod.Put, "/public", headers: new() { ["x-amz-acl"] = "public-read" });
        await _site.Root.SendAsync(HttpMethod.Put, "/vault", headers: new() { ["x-amz-bucket-object-lock-enabled"] = "true" });
        Dictionary<string, string> locked = new()
        {
            ["x-amz-object-lock-mode"] = "COMPLIANCE",
            ["x-amz-object-lock-retain-until-date"] = $"{DateTime.UtcNow.AddDays(2):s}Z",
        };

        Assert.True(await WaitsAsync(S3Users.Bucket, 256 << 10));
        Assert.False(await WaitsAsync(S3Users.Bucket, (256 << 10) + 1));
        Assert.False(await WaitsAsync("public", Medium));
        Assert.False(await WaitsAsync("vault", Medium, locked));
    }

    [Fact]
    public async Task A_larger_file_takes_one_transaction()
    {
        await StartAsync();
        await _site.Root.SendAsync(HttpMethod.Put, "/balanced");
        BlobAccount account = _site.Server.Services.GetRequiredService<BlobAccount>();

        // A snapshot can add transactions to any one put.
        await Until("a put takes one transaction", async () =>
        {
            ulong nonce = account.Nonce;
            return !await WaitsAsync("balanced", 300_000) && account.Nonce == nonce + 1;
        });
    }

    [Fact]
    public async Task A_file_does_not_wait_beside_another_or_if_the_operator_has_set_a_limit()
    {
        await StartAsync();
        StorePlan plan = new(StorePurpose.Upload) { IsEncrypted = true };
        using (await _site.Server.Services.GetRequiredService<StoreBudget>().AdmitAsync(Medium, plan, isBucketPublic: false))
            Assert.False(await WaitsAsync(S3Users.Bucket, Medium));
        Assert.True(await WaitsAsync(S3Users.Bucket, Medium));

        _site.Options["s3-inline"] = "64KiB";
        await _site.RestartAsync();
        await _site.Server.Services.WaitForCopiesAsync(4);

        Assert.False(await WaitsAsync(S3Users.Bucket, Medium));
    }

    [Theory]
    [InlineData("true", "64KiB", true)]
    [InlineData("true", "0", false)]
    [InlineData("false", null, false)]
    public async Task The_option_overrides_the_default(string option, string? limit, bool waits)
    {
        _site.Options["s3-lone-files"] = option;
        if (limit is not null)
            _site.Options["s3-inline"] = limit;
        await StartAsync();

        Assert.Equal(waits, await WaitsAsync(S3Users.Bucket, Medium));
    }

    [Fact]
    public async Task A_file_does_not_wait_while_the_commit_log_is_behind()
    {
        _site.Replace = null;
        await StartAsync();
        foreach (SimulatedDisk disk in _site.Disks.All)
            Directory.Move(new RecoveryFolder(disk.Folder).Root, _site.PathOf(disk.Id + "-recovery"));
        foreach (SimulatedDisk disk in _site.Disks.All)
            await File.WriteAllTextAsync(new RecoveryFolder(disk.Folder).Root, "This file is in the way.");
        await Until("no copy counts", () => !_site.Server.Services.GetRequiredService<ICommitLog>().IsCurrent);

        Assert.False(await WaitsAsync(S3Users.Bucket, Medium));
    }

    [Fact]
    public async Task A_stream_of_lone_files_is_packed_at_once_and_survives_the_data_folder()
    {
        await StartAsync();
        await _site.Server.Services.Job("s3_maintenance").StopAsync(CancellationToken.None);

        for (int file = 0; file < 80; file++)
            await _users.PutAsync($"{file}", Medium);
        await Until("the oldest file has a blob", async () => !await IsWaitingAsync(S3Users.Bucket, "0"));

        Assert.True(await IsWaitingAsync(S3Users.Bucket, "79"));
        Array.ForEach([.. _site.Disks.All], static disk => disk.Failing = DiskCalls.Writes);
        await _site.StopAsync();
        Array.ForEach([.. _site.Disks.All], static disk => disk.Failing = DiskCalls.None);
        Directory.Delete(_site.Folder.Root, recursive: true);
        (await RecoveryChecks.RunAsync(["restore", "--from-disks", "--data", _site.Folder.Root, .. SimulatedDisks.Option(_site.Disks.All)]))
            .Succeeded();
        await _site.RestartAsync();
        await _users.VerifyAsync();
    }

    private async Task StartAsync()
    {
        await _site.RestartAsync();
        await _users.CreateBucketAsync();
        await _site.Server.Gateway.WaitForAsync("the keys are on the disks", static status => status.Processes[0].Recovery?.KeyShares == 4);
        await _site.Server.Services.WaitForCopiesAsync(4);
    }

    private async Task<bool> WaitsAsync(string bucket, int length, Dictionary<string, string>? headers = null)
    {
        await _site.Root.SendAsync(HttpMethod.Put, $"/{bucket}/file", Bytes.Random(1, length), headers: headers);
        return await IsWaitingAsync(bucket, "file");
    }

    private async Task<bool> IsWaitingAsync(string bucket, string key) =>
        (await _users.Management.GetPlacementAsync(bucket, key, CancellationToken.None)).BlobIds is [];
}
