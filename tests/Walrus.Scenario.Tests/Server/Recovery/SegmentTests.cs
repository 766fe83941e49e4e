using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Node.Healing;
using Walrus.S3;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Storage.Devices;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests the recovery copies' segments, which keep large changes so that no mark has to copy them.</summary>
[LinuxOnly]
public sealed class SegmentTests : IAsyncDisposable
{
    private const int Medium = 200_000;

    private readonly RecoverySite _site = new();

    public SegmentTests() => _site.Limits = _site.Limits with { CommitWait = TimeSpan.FromHours(1) };

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task A_stream_writes_each_byte_once_to_each_copy_and_survives_half_of_the_disks()
    {
        const int Puts = 20;
        await FoundAsync();
        await _site.Services.Job("recovery_copies").StopAsync(CancellationToken.None);
        long before = _site.Hardware.WrittenBytes;

        for (int put = 0; put < Puts; put++)
        {
            await _site.Users.PutAsync($"medium-{put}", Medium);
            if (put % 5 == 0)
                await _site.Users.PutAsync($"small-{put}", S3Users.Small);
        }

        await MoveMarksAsync();

        // One disk need not have the last record when its mark moves, and the small records' files grow once.
        Assert.InRange((_site.Hardware.WrittenBytes - before) / (4.0 * Puts * Medium), 1, 1.4);
        await _site.Users.PutAsync("beyond-the-mark", Medium);
        await CrashAndRecoverAsync(lostDisks: 2);
    }

    [Fact]
    public async Task Segments_are_reused_once_a_new_log_has_replaced_theirs()
    {
        await FoundAsync();
        for (int round = 0; round < 6; round++)
        {
            for (int put = 0; put < 3; put++)
                await _site.Users.PutAsync($"{put}", Medium);
            await _site.Services.GetRequiredService<CatalogSnapshots>().TakeAsync(CancellationToken.None);
            await _site.Users.PutAsync($"round-{round}", Medium);
            await _site.Services.WaitForCopiesAsync(4);
        }

        Assert.All(_site.Disks, static disk => Assert.InRange(ListSegments(disk).Length, 1, 4));
        await CrashAndRecoverAsync(lostDisks: 2);
    }

    [Fact]
    public async Task A_copy_that_fails_frees_its_spare_segments()
    {
        await FoundWithSegmentsAsync();
        await _site.Services.GetRequiredService<CatalogSnapshots>().TakeAsync(CancellationToken.None);
        await _site.Services.WaitForCopiesAsync(4);
        Assert.NotEmpty(ListSegments(_site.Disks[0]));

        _site.Hardware.FailWrites(path => path.StartsWith(_site.Disks[0].Folder, StringComparison.Ordinal), DeviceFaultKind.NoSpace);
        await _site.Users.PutAsync("small", S3Users.Small);

        await Until("the spares are gone", () => ListSegments(_site.Disks[0]) is []);
    }

    [Fact]
    public async Task A_restart_deletes_the_segments_only_when_its_own_mark_has_their_names()
    {
        await FoundWithSegmentsAsync();
        await _site.CrashAsync();

        await _site.RestartAsync();
        await Until("the segments are gone", () => _site.Disks.TrueForAll(static disk => ListSegments(disk) is []));

        await CrashAndRecoverAsync(lostDisks: 2);
    }

    [Fact]
    public async Task A_start_that_cannot_read_the_names_keeps_their_segments()
    {
        await FoundWithSegmentsAsync();
        await _site.Services.Job("recovery_copies").StopAsync(CancellationToken.None);
        await _site.Users.PutAsync("beyond-the-mark", Medium);
        await _site.CrashAsync();
        Directory.Delete(Path.Combine(_site.Data, "s3"), recursive: true);
        Guid generation = (await ReadMarkAsync(_site.Disks[0])).Stamp.Generation;

        await _site.RestartAsync();
        foreach (SimulatedDisk disk in _site.Disks)
            await Until("the copy has a new mark", async () => (await ReadMarkAsync(disk)).Stamp.Generation != generation);

        await CrashAndRecoverAsync(lostDisks: 0);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_scrub_finds_a_damaged_or_missing_segment_and_the_copy_is_written_again(bool isMissing)
    {
        _site.Limits = _site.Limits with { Scrub = ScrubPlan.Default with { Pause = TimeSpan.Zero }, Patience = TimeSpan.FromSeconds(3) };
        await FoundWithSegmentsAsync();

        if (isMissing)
            Array.ForEach(ListSegments(_site.Disks[3]), File.Delete);
        else
            RecoverySite.Damage(_site.Disks[3], "segment-*");

        await Until("the damage is found", () => _site.Log.Any(static line => line.Contains("is written again", StringComparison.Ordinal)));
        await _site.Services.WaitForCopiesAsync(4);
        await _site.CrashAsync();
        _site.Disks[..3].ForEach(static disk => Directory.Delete(RecoverySite.FolderOn(disk).Copy, recursive: true));
        _site.LoseDataFolder();
        await _site.RecoverAsync();
    }

    private static string[] ListSegments(SimulatedDisk disk) => Directory.GetFiles(RecoverySite.FolderOn(disk).Copy, "segment-*");

    private static async Task<CopyMark> ReadMarkAsync(SimulatedDisk disk) =>
        (await CopyMark.ReadAsync(new LocalDevice(RecoverySite.FolderOn(disk).Copy), CancellationToken.None))!;

    private async Task FoundAsync()
    {
        await _site.RestartAsync("--s3-inline", "256KiB");
        await _site.Users.CreateBucketAsync();
        await _site.Services.GetRequiredService<CatalogSnapshots>().TakeAsync(CancellationToken.None);
        await _site.Services.Job("s3_maintenance").StopAsync(CancellationToken.None);
        await _site.Services.WaitForCopiesAsync(4);
        _site.Services.GetRequiredService<S3Setup>().SavesAtStop = false;
    }

    private async Task FoundWithSegmentsAsync()
    {
        await FoundAsync();
        await Until("every mark lists a segment", async () =>
        {
            await _site.Users.PutAsync($"{_site.Users.Count}", Medium);
            await _site.Services.WaitForCopiesAsync(4);
            return Array.TrueForAll(await Task.WhenAll(_site.Disks.Select(ReadMarkAsync)), static mark => mark.Format == 2);
        });
    }

    private async Task MoveMarksAsync()
    {
        Task current = _site.Services.WaitForCopiesAsync(4);
        await _site.Services.Job("recovery_copies").SettleAsync(CancellationToken.None);
        await current;
    }

    private async Task CrashAndRecoverAsync(int lostDisks)
    {
        _site.Services.GetRequiredService<S3Setup>().SavesAtStop = false;
        await _site.CrashAsync();
        _site.LoseDataFolder();
        for (int disk = 0; disk < lostDisks; disk++)
            _site.ReplaceWithBlank(disk);
        await _site.RecoverAsync();
    }
}
