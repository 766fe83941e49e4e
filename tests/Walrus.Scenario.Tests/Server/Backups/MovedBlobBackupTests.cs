using System.Globalization;
using Walrus.Client.S3;
using Walrus.Scenario.Tests.Server.Watching;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Backups;

/// <summary>Tests restores after the blobs of a backup have been converted, merged or deleted.</summary>
public sealed class MovedBlobBackupTests(PostgresServer postgres) : IAsyncDisposable
{
    private readonly BackupNetwork _network = new();
    private readonly Dictionary<string, byte[]> _files = [];

    [Fact]
    public Task A_backup_with_a_hold_survives_conversion_and_merging() => RunAsync(["--hold", "30d"], ["--only", "ledger"]);

    [Theory]
    [Suite(Suite.Backups)]
    [InlineData("--hold 30d", "--only names")]
    [InlineData("--hold 30d", "")]
    [InlineData("", "--only names")]
    [InlineData("", "--only ledger")]
    [InlineData("", "")]
    public Task Every_kind_of_restore_survives_conversion_and_merging(string backup, string restore) =>
        RunAsync(backup.Split(' ', StringSplitOptions.RemoveEmptyEntries), restore.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    [Fact]
    [Suite(Suite.Backups)]
    public Task A_backup_copies_large_extents_that_are_about_to_be_converted()
    {
        _network.Options[^1] = "301";
        return RunAsync([], [], largeBytes: 26_000_000);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_backup_with_a_hold_is_complete_after_an_earlier_backup_was_restored(bool losesDatabase)
    {
        _network.Options.AddRange(["--epoch", "14d", "--s3-buckets", "photos"]);
        await _network.StartAsync();
        await PutAsync("photos", 200_000, 1000);
        await _network.Management.SetEncodingAsync("photos", "compact", CancellationToken.None);
        await _network.RunAsync("backup", "monday");
        await _network.AdvanceAsync(TimeSpan.FromHours(1));
        await PutAsync("photos", 200_001);
        await _network.RunAsync("backup", "tuesday", "--hold", "30d");

        foreach (string archive in (string[])["monday", "tuesday"])
        {
            await _network.StopAsync();
            if (losesDatabase)
                Directory.Delete(Path.Combine(_network.Data, "s3"), recursive: true);
            await _network.RunAsync("restore", archive, "--only", "names", "--replace");
            await _network.StartAsync();
            for (int step = 0; step < 3; step++)
                await _network.AdvanceAsync(TimeSpan.FromMinutes(35));
        }

        await _network.AssertReadsAsync(_files);
    }

    [Fact]
    public async Task A_server_that_is_two_thirds_full_takes_uploads_right_after_a_restore_of_copied_files()
    {
        _network.Options.AddRange(["--epoch", "14d", "--capacity", "6MiB", "--s3-buckets", "photos+encoding=compact"]);
        await _network.StartAsync();
        await PutAsync("photos", [.. Enumerable.Range(60_000, 160)]);
        await _network.AdvanceAsync(TimeSpan.FromMinutes(6));
        await _network.RunAsync("backup", "archive");
        await _network.StopAsync();

        await _network.RunAsync("restore", "archive", "--only", "names", "--replace");
        await _network.StartAsync();
        await _network.AdvanceAsync(TimeSpan.FromMinutes(1));

        await PutAsync("photos", 1_500_000);
        S3StatusBody status = await _network.Management.GetStatusAsync(CancellationToken.None);
        Assert.NotNull(status.LastSnapshot);
        await _network.AssertReadsAsync(_files);
    }

    [Fact]
    public Task Copied_files_return_to_their_blobs_if_the_nodes_still_have_those() =>
        OwnProcess.RunAsync(() => RestoreCopiedFilesAsync(losesSlivers: false));

    [Fact]
    public Task Copied_files_are_packed_again_if_the_nodes_have_lost_their_blobs() =>
        OwnProcess.RunAsync(() => RestoreCopiedFilesAsync(losesSlivers: true));

    [Fact]
    [Needs(Tool.Postgres)]
    public Task Copied_files_return_to_their_blobs_on_PostgreSQL() => OwnProcess.RunAsync(async () =>
    {
        _network.Environment["ConnectionStrings__s3db"] = await postgres.CreateDatabaseAsync($"copied_{Guid.NewGuid():N}");
        await RestoreCopiedFilesAsync(losesSlivers: false);
    });

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    private async Task RunAsync(string[] backup, string[] restore, int largeBytes = 300_000)
    {
        _network.Options.AddRange(["--epoch", "14d", "--s3-buckets", "merged,converted,packed+encoding=compact"]);
        await _network.StartAsync();
        await PutAsync("converted", largeBytes, 1000, 1001);
        for (int size = 100; size < 103; size++)
        {
            await PutAsync("merged", size);
            await PutAsync("packed", size, 2 * size);
            await _network.AdvanceAsync(TimeSpan.FromMinutes(5));
        }

        await _network.Management.SetEncodingAsync("converted", "compact", CancellationToken.None);
        await _network.RunAsync("backup", "archive", backup);
        for (int step = 0; step < 3; step++)
            await _network.AdvanceAsync(TimeSpan.FromHours(2));
        S3BucketBody[] buckets = (await _network.Management.GetStatusAsync(CancellationToken.None)).Buckets;
        Assert.Equal([2, 1, 1], buckets.Select(static bucket => bucket.Blobs));
        Assert.All(buckets, static bucket => Assert.True(bucket.Space is { ConvertingBytes: 0, FreeingBytes: 0 }));

        await _network.StopAsync();
        await _network.RunAsync("restore", "archive", [.. restore, "--replace"]);
        await _network.StartAsync();

        await _network.AssertReadsAsync(_files);
        await _network.AdvanceAsync(TimeSpan.FromHours(8));
        await _network.AssertReadsAsync(_files);
        Assert.Empty(await _network.VerifyAsync());
    }

    private async Task PutAsync(string bucket, params int[] sizes)
    {
        foreach (int size in sizes)
        {
            byte[] bytes = _files[$"/{bucket}/{size}"] = new byte[size];
            new Random(size).NextBytes(bytes);
            await _network.PutAsync($"/{bucket}/{size}", bytes);
        }
    }

    private async Task RestoreCopiedFilesAsync(bool losesSlivers)
    {
        _network.Options.AddRange(["--epoch", "14d", "--s3-buckets", "quilts,packs+encoding=compact"]);
        await _network.StartAsync();
        await PutAsync("quilts", 1000, 1001);
        await PutAsync("packs", 2000, 2001, 60_000);
        await _network.AdvanceAsync(TimeSpan.FromMinutes(6));
        await _network.RunAsync("backup", "archive");
        await _network.StopAsync();
        if (losesSlivers)
            Directory.Delete(Path.Combine(_network.Data, "slivers"), recursive: true);

        await _network.RunAsync("restore", "archive", "--replace");
        await _network.StartAsync();
        await _network.AdvanceAsync(TimeSpan.FromMinutes(6));

        long packed = (await Scrape.TakeAsync(_network.Gateway)).Values
            .Where(static series => series.Key.Contains("chore=\"pack\"", StringComparison.Ordinal))
            .Sum(static series => long.Parse(series.Value, CultureInfo.InvariantCulture));
        Assert.Equal(losesSlivers ? _files.Count : 0, packed);
        S3StatusBody status = await _network.Management.GetStatusAsync(CancellationToken.None);
        Assert.All(status.Buckets, static bucket => Assert.Equal(0, bucket.WaitingFiles));
        await _network.AdvanceAsync(TimeSpan.FromHours(2));
        await _network.AssertReadsAsync(_files);
    }
}
