using System.Net;
using Walrus.Client.S3;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Backups;

/// <summary>Tests <c>walrus backup --hold</c>, which writes a small archive and leaves the files on the nodes.</summary>
public sealed class HeldBackupTests(PostgresServer postgres, ITestOutputHelper output) : IAsyncDisposable
{
    private readonly BackupNetwork _network = new();
    private readonly Random _random = new(1);
    private readonly Dictionary<string, byte[]> _files = [];

    [Fact]
    public Task A_held_backup_restores_repacked_files_after_29_days() => RunMonthAsync(files: 60, fileBytes: 60_000, epoch: "14d");

    [Fact]
    [Suite(Suite.Backups)]
    public Task A_held_backup_of_300_MB_of_photos_is_under_one_percent_of_their_size()
    {
        _network.Options[^1] = "100";
        return RunMonthAsync(files: 120, fileBytes: 2_500_000, epoch: "1d");
    }

    [Fact]
    public async Task Restoring_an_older_catalog_keeps_the_holds_of_later_backups()
    {
        await FillAsync(files: 6, fileBytes: 1000);
        await _network.RunAsync("backup", "older");
        await DeleteMostAsync(keptOfEachQuilt: 2);
        await _network.RunAsync("backup", "later", "--hold", "30d");

        // The hold is first recovered from the replaced database, and then from the last snapshot.
        await RestoreAsync("older", "--only", "names");
        await PassHoursAsync();
        await RestoreLostNamesAsync("older");

        Assert.True(Assert.Single(await ListHoldsAsync()).RetainedBytes > 0);
        await RestoreAsync("later", "--only", "names");
        Assert.Contains("Later backups have holds", (await RestoreAsync("older")).Error, StringComparison.Ordinal);
        Assert.Single(await ListHoldsAsync());
    }

    [Fact]
    public async Task A_quilt_emptied_by_a_restore_is_kept_for_a_hold_recorded_only_in_a_snapshot()
    {
        await FillAsync(files: 6, fileBytes: 1000);
        await PassHoursAsync();
        await _network.RunAsync("backup", "older");
        await _network.RunAsync("backup", "later", "--hold", "30d");

        await RestoreLostNamesAsync("older");

        await RestoreAsync("later", "--only", "names");
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task A_backup_from_PostgreSQL_copies_public_files_and_holds_private_files()
    {
        _network.Environment["ConnectionStrings__s3db"] = await postgres.CreateDatabaseAsync($"held_{Guid.NewGuid():N}");
        await FillAsync(files: 6, fileBytes: 1000);
        await StoreAsync("public", files: 5, fileBytes: 1000);

        Assert.Matches("(?s)packed files: 5.*held files: 6", (await _network.RunAsync("backup", "one", "--hold", "30d")).Out);

        await DeleteMostAsync(keptOfEachQuilt: 1);
        await RestoreAsync("one", "--only", "ledger");
        await RestoreAsync("one");
    }

    [Fact]
    public async Task A_backup_that_fails_leaves_neither_an_archive_nor_a_hold()
    {
        await FillAsync(files: 2, fileBytes: 1000);
        foreach (string duration in (string[])["30", "0d", "1m", "11y"])
            await AssertFailsAsync(2, "from 1h to 10y", "--hold", duration);
        await AssertFailsAsync(1, "There are no keys", "--hold", "1d", "--keys", _network.PathOf("empty"));
        Assert.Empty(await ListHoldsAsync());

        await _network.StopAsync();
        await AssertFailsAsync(1, "needs the server to be running", "--hold", "1d");

        async Task AssertFailsAsync(int exitCode, string cause, params string[] options)
        {
            CommandRun run = await _network.TryAsync("backup", "one", options);
            Assert.Contains(cause, run.Error, StringComparison.Ordinal);
            Assert.Equal((exitCode, false), (run.ExitCode, File.Exists(_network.PathOf("one"))));
        }
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    private async Task RunMonthAsync(int files, int fileBytes, string epoch)
    {
        _network.Options.AddRange("--epoch", epoch);
        await FillAsync(files, fileBytes);
        CommandRun backup = await _network.RunAsync("backup", "one", "--hold", "30d");
        output.WriteLine(backup.Out);
        Assert.Contains("needs the nodes' disks", backup.Error, StringComparison.Ordinal);
        Assert.InRange(new FileInfo(_network.PathOf("one")).Length, 1, files * fileBytes / 100);

        string[] emptied = await DeleteMostAsync(keptOfEachQuilt: 1);
        await _network.AdvanceAsync(TimeSpan.FromDays(29));
        output.WriteLine($"{_files.Count} files left, {emptied.Length} quilts repacked: {Assert.Single(await ListHoldsAsync())}");
        foreach (string[] only in (string[][])[["--only", "ledger"], ["--only", "names"], []])
            Assert.DoesNotContain("Warning", (await RestoreAsync("one", only)).Error, StringComparison.Ordinal);

        // The restore has brought back the deleted objects, and reset the development clock to the time of the backup.
        foreach (string path in Enumerable.Range(0, files).Select(static file => $"/private/{file}").Except(_files.Keys))
            await _network.DeleteAsync(path);
        await PassHoursAsync();
        Assert.True(Assert.Single(await ListHoldsAsync()).RetainedBytes > 0);
        await _network.AdvanceAsync(TimeSpan.FromDays(30));
        await PassHoursAsync();
        Assert.Empty(await ListHoldsAsync());
        foreach (string quilt in emptied)
        {
            using HttpResponseMessage gone = await _network.Gateway.GetAsync(new Uri($"/v1/blobs/{quilt}", UriKind.Relative));
            Assert.Equal(HttpStatusCode.NotFound, gone.StatusCode);
        }

        await _network.AssertReadsAsync(_files);
        await _network.StopAsync();
        Assert.Contains("may be lost", (await _network.RunAsync("restore", "one", "--replace")).Error, StringComparison.Ordinal);
    }

    private async Task FillAsync(int files, int fileBytes)
    {
        await _network.StartAsync();
        await _network.CreateBucketsAsync();
        await StoreAsync("private", files, fileBytes);
    }

    /// <summary>Uploads ten files at a time, like <c>aws s3 sync</c>.</summary>
    private async Task StoreAsync(string bucket, int files, int fileBytes)
    {
        string[] paths = [.. Enumerable.Range(0, files).Select(file => $"/{bucket}/{file}")];
        foreach (string path in paths)
            _random.NextBytes(_files[path] = new byte[fileBytes]);
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = 10 };
        await Parallel.ForEachAsync(paths, parallel, async (path, _) => await _network.PutAsync(path, _files[path]));
        await _network.AdvanceAsync(TimeSpan.FromMinutes(10));
    }

    /// <summary>Deletes most files, waits until the others are repacked, and returns the quilts that became empty.</summary>
    private async Task<string[]> DeleteMostAsync(int keptOfEachQuilt)
    {
        ILookup<string, string> before = await GroupByBlobAsync();
        foreach (string path in before.SelectMany(quilt => quilt.Skip(keptOfEachQuilt)))
        {
            await _network.DeleteAsync(path);
            _files.Remove(path);
        }

        await PassHoursAsync();
        ILookup<string, string> after = await GroupByBlobAsync();
        string[] emptied = [.. before.Select(static quilt => quilt.Key).Where(quilt => !after.Contains(quilt))];
        Assert.NotEmpty(emptied);
        return emptied;
    }

    private async Task<ILookup<string, string>> GroupByBlobAsync()
    {
        Dictionary<string, string> blobs = [];
        foreach (string path in _files.Keys)
        {
            string[] parts = path.Split('/');
            blobs[path] = (await _network.Management.GetPlacementAsync(parts[1], parts[2], CancellationToken.None)).BlobIds[0];
        }

        return blobs.ToLookup(static file => file.Value, static file => file.Key);
    }

    private async Task RestoreLostNamesAsync(string archive)
    {
        await _network.StopAsync();
        Directory.Delete(Path.Combine(_network.Data, "s3"), recursive: true);
        await _network.RunAsync("restore", archive, "--only", "names");
        await _network.StartAsync();
        await PassHoursAsync();
    }

    private async Task PassHoursAsync()
    {
        for (int hour = 0; hour < 3; hour++)
            await _network.AdvanceAsync(TimeSpan.FromHours(1));
    }

    private async Task<S3HoldBody[]> ListHoldsAsync() => (await _network.Management.GetStatusAsync(CancellationToken.None)).Holds!;

    private async Task<CommandRun> RestoreAsync(string archive, params string[] options)
    {
        await _network.StopAsync();
        CommandRun run = await _network.RunAsync("restore", archive, [.. options, "--replace"]);
        await _network.StartAsync();
        await _network.AssertReadsAsync(_files);
        return run;
    }
}
