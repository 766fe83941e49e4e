using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Recovery.Copies;
using Walrus.S3;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Storage.Commits;
using Walrus.Storage.Devices;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests that a change is acknowledged only when enough disks have it.</summary>
[LinuxOnly]
public sealed class CommitLogTests : IAsyncDisposable
{
    private readonly RecoverySite _site = new();

    // A request that waits when it should not then fails its test, and a busy machine cannot end the waiting.
    public CommitLogTests() => _site.Limits = _site.Limits with { CommitWait = TimeSpan.FromHours(1) };

    private CommitLog Commits => _site.Services.GetRequiredService<CommitLog>();

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Changes_that_no_mark_has_survive_the_data_folder_and_half_of_the_disks(bool takesSnapshot)
    {
        await FoundWithoutMarksAsync();
        await _site.Users.PutBothSizesAsync("second");
        if (takesSnapshot)
            await _site.Services.GetRequiredService<CatalogSnapshots>().TakeAsync(CancellationToken.None);
        await _site.Users.ChangeSettingsAsync();
        await _site.Users.DeleteAsync("first-large");
        await _site.Users.PutAsync("last", S3Users.Small);

        await _site.CrashAsync();
        _site.LoseDataFolder();
        _site.ReplaceWithBlank(0);
        _site.ReplaceWithBlank(1);

        await _site.RecoverAsync();
    }

    [Fact]
    public async Task A_blob_that_the_gateway_has_stored_survives_the_data_folder()
    {
        await FoundWithoutMarksAsync();
        byte[] content = Bytes.Random(1, 5000);
        using HttpResponseMessage stored = await _site.Gateway.PutAsync("/v1/blobs?epochs=2", new ByteArrayContent(content));
        var answer = JsonElement.Parse(await stored.EnsureSuccessStatusCode().Content.ReadAsStringAsync());

        await _site.CrashAsync();
        _site.LoseDataFolder();
        await _site.RecoverAsync();

        string id = answer.GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!;
        Assert.Equal(content, await _site.Gateway.GetByteArrayAsync($"/v1/blobs/{id}"));
    }

    [Fact]
    public async Task A_hung_disk_delays_no_put_and_catches_up_afterwards()
    {
        await FoundWithoutMarksAsync();
        HangCopies(0);
        for (int put = 0; put < 20; put++)
            await _site.Users.PutAsync($"without-the-first-{put}", S3Users.Small).WaitAsync(TimeSpan.FromMinutes(1));

        _site.Hardware.Repair();
        HangCopies(1);
        await _site.Users.PutAsync("without-the-second", S3Users.Small).WaitAsync(TimeSpan.FromMinutes(1));

        await _site.CrashAsync();
        _site.LoseDataFolder();
        _site.ReplaceWithBlank(2);
        _site.ReplaceWithBlank(3);
        await _site.RecoverAsync();
    }

    [Fact]
    public async Task Responses_and_events_wait_until_enough_disks_have_the_change()
    {
        using WebhookTarget hook = await WebhookTarget.StartAsync();
        await _site.RestartAsync("--s3-webhooks", $"hook={hook.Url}", "--s3-buckets", $"{S3Users.Bucket}+notify=hook");
        await Until("the bucket exists", async () => await Record.ExceptionAsync(() => _site.Users.PutAsync("first", 1)) is null);
        await hook.WaitForAsync(1);
        await _site.Services.WaitForCopiesAsync(4);
        HangCopies(0, 1);

        Task[] requests =
        [
            _site.Users.PutAsync("second", S3Users.Small),
            _site.Users.Management.CreateKeyAsync(new("reader"), CancellationToken.None),
        ];
        await Until("the object is committed", async () => await _site.Users.FindAsync("second") == HttpStatusCode.OK);
        for (int marks = 0; marks < 2; marks++)
            await _site.Services.WaitForCopiesAsync(2);

        Assert.DoesNotContain(requests, static request => request.IsCompleted);
        Assert.Equal(1, hook.Requests);
        _site.Hardware.Repair();
        await Task.WhenAll([.. requests, hook.WaitForAsync(2)]);
    }

    [Fact]
    public async Task With_all_but_one_disk_hung_the_server_goes_on_and_is_degraded_until_they_have_caught_up()
    {
        _site.Limits = new RecoveryLimits(Scrub: null);
        await _site.FoundAsync();
        await _site.Services.WaitForCopiesAsync(4);
        await Until("requests wait for the disks", () => Commits.IsCurrent);
        HangCopies(0, 1, 2);

        long started = Stopwatch.GetTimestamp();
        await _site.Users.PutAsync("second", S3Users.Small);
        Assert.True(Commits.WaitAsync().IsCompleted);
        await _site.Gateway.WaitForAsync("the server is degraded", static status => status.Has("recovery_window"));
        Timing.Report("Degraded with three of four disks hung", Stopwatch.GetElapsedTime(started), TimeSpan.FromSeconds(10));

        _site.Hardware.Repair();
        await _site.Gateway.WaitForAsync("the disks have caught up", static status => !status.Has("recovery_window"));
    }

    [Fact]
    public async Task A_disk_whose_log_cannot_be_written_counts_through_its_marks()
    {
        await _site.FoundAsync();
        _site.Hardware.FailWrites(static path => path.Contains("commits-", StringComparison.Ordinal));

        await _site.Users.PutBothSizesAsync("second");

        Assert.Contains("commit log", _site.Services.GetRequiredService<RecoveryCopies>().ExplainTrouble(), StringComparison.Ordinal);
        await _site.CrashAsync();
        _site.LoseDataFolder();
        await _site.RecoverAsync();
    }

    [Fact]
    public async Task A_database_that_lacks_a_change_of_the_log_is_refused()
    {
        await FoundWithoutMarksAsync();
        await _site.Services.Job("s3_maintenance").StopAsync(CancellationToken.None);
        await _site.Services.GetRequiredService<CatalogSnapshots>().TakeAsync(CancellationToken.None);
        string names = Path.Combine(_site.Data, "s3");
        TemporaryFolder.Copy(names, _site.PathOf("older"));
        await _site.Users.DeleteAsync("first-small");

        await _site.CrashAsync();
        Directory.Delete(names, recursive: true);
        Directory.Move(_site.PathOf("older"), names);

        Assert.Contains("S3's database lacks changes of the recovery copy", await _site.RefusalAsync(), StringComparison.Ordinal);
        await _site.RecoverAsync("--replace");
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_start_that_cannot_read_the_names_keeps_those_of_the_log(bool isAfterRestore, bool takesSnapshot)
    {
        await FoundWithoutMarksAsync();
        if (takesSnapshot)
            await _site.Services.GetRequiredService<CatalogSnapshots>().TakeAsync(CancellationToken.None);
        await _site.Users.PutAsync("second", S3Users.Small);
        await _site.Users.DeleteAsync("first-small");
        await _site.CrashAsync();
        string names = Path.Combine(_site.Data, "s3");
        Directory.Delete(isAfterRestore ? _site.Data : names, recursive: true);
        if (isAfterRestore)
        {
            (await _site.RunAsync("restore", "--from-disks")).Succeeded();
            await File.WriteAllTextAsync(Path.Combine(names, "recovered-names"), "This keeps the start from loading the names.");
        }

        CopyMark?[] before = await ReadMarksAsync();
        await _site.RestartAsync();
        await Until("every copy has a new mark", async () =>
            (await ReadMarksAsync()).Zip(before).All(static marks => marks.First?.Stamp.Generation != marks.Second!.Stamp.Generation));
        await _site.CrashAsync();
        _site.LoseDataFolder();

        await _site.RecoverAsync();

        Task<CopyMark?[]> ReadMarksAsync() => Task.WhenAll(
            _site.Disks.Select(static disk => CopyMark.ReadAsync(new LocalDevice(RecoverySite.FolderOn(disk).Copy), default)));
    }

    [Theory]
    [InlineData("names-*", S3Users.Small)]
    [InlineData("*.journal", S3Users.Large)]
    public async Task A_restore_gives_up_a_change_that_only_damaged_copies_have_only_if_told_to(string damagedFiles, int length)
    {
        await FoundWithoutMarksAsync();
        await _site.Services.Job("s3_maintenance").StopAsync(CancellationToken.None);
        string lagging = RecoverySite.FolderOn(_site.Disks[0]).Copy;
        TemporaryFolder.Copy(lagging, _site.PathOf("older"));
        await _site.Users.PutAsync("second", length);
        await _site.CrashAsync();
        _site.LoseDataFolder();
        Directory.Delete(lagging, recursive: true);
        TemporaryFolder.Copy(_site.PathOf("older"), lagging);
        _site.Disks[1..].ForEach(disk => RecoverySite.Damage(disk, damagedFiles));

        (await _site.RunAsync("restore", "--from-disks")).WasRefused("There is damage in");
        (await _site.RunAsync("restore", "--from-disks", "--discard-newer")).Succeeded();

        await _site.RestartAsync();
        await Until("the names are loaded", async () => await _site.Users.FindAsync("first-small") == HttpStatusCode.OK);
        await _site.Services.WaitForCopiesAsync(4);
        Assert.Equal(HttpStatusCode.NotFound, await _site.Users.FindAsync("second"));
        Assert.Contains(_site.Disks, static disk => Directory.GetDirectories(RecoverySite.FolderOn(disk).Root, "replaced_*") is [_]);
    }

    [Fact]
    public async Task A_restore_warns_of_a_damaged_log_and_does_not_promise_every_change()
    {
        const string Promise = "has every change";
        await FoundWithoutMarksAsync();
        await _site.Users.PutBothSizesAsync("second");
        await _site.CrashAsync();
        _site.LoseDataFolder();
        CommandRun intact = await _site.RunAsync("restore", "--from-disks", "--dry-run");
        foreach (SimulatedDisk disk in _site.Disks)
            await DamageFirstNeededRecordAsync(RecoverySite.FolderOn(disk).Copy);

        CommandRun damaged = await _site.RunAsync("restore", "--from-disks", "--dry-run");

        Assert.Contains(Promise, intact.Out + intact.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(Promise, damaged.Out + damaged.Error, StringComparison.Ordinal);
        Assert.Contains("the changes after it cannot be used", damaged.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stalls_that_repeat_are_a_problem_although_the_disks_catch_up_each_time()
    {
        _site.Limits = _site.Limits with { CommitWait = TimeSpan.FromMilliseconds(200) };
        await _site.FoundAsync();

        await Until("the window is reported while the log is current", async () =>
        {
            HangCopies(0, 1);
            await _site.Users.PutAsync("stalled", S3Users.Small);
            _site.Hardware.Repair();
            await Until("the disks have caught up", () => Commits.IsCurrent);
            return Commits.HasWindow && Commits.IsCurrent;
        });
    }

    private static async Task DamageFirstNeededRecordAsync(string copy)
    {
        CommitStamp first = (await CopyMark.ReadAsync(new LocalDevice(copy), default))!.Stamp.Next() with { Run = 0 };
        foreach (string file in Directory.GetFiles(copy, "commits-*"))
        {
            byte[] bytes = await File.ReadAllBytesAsync(file);
            for (int page = 0; page < bytes.Length; page += CommitRecord.PageBytes)
            {
                if (CommitRecord.ReadHeader(bytes.AsSpan(page))?.Stamp == first)
                    bytes[page] ^= 1;
            }

            await File.WriteAllBytesAsync(file, bytes);
        }
    }

    private void HangCopies(params int[] disks) =>
        _site.Hardware.HangWrites(path => disks.Any(disk => path.StartsWith(_site.Disks[disk].Folder, StringComparison.Ordinal)));

    private async Task FoundWithoutMarksAsync()
    {
        await _site.FoundAsync();
        await _site.Services.WaitForCopiesAsync(4);
        await _site.Services.Job("recovery_copies").StopAsync(CancellationToken.None);
        _site.Services.GetRequiredService<S3Setup>().SavesAtStop = false;
    }
}
