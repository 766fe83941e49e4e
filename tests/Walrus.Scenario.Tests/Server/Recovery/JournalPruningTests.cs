using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Hosting.Files;
using Walrus.Hosting.Health;
using Walrus.Hosting.Journals;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Blocks;
using Walrus.Node.Healing;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests a server whose journal is above its limit. An epoch has three days, so three of them outlast every wait.</summary>
[LinuxOnly]
public sealed class JournalPruningTests : IAsyncDisposable
{
    private static readonly string[] Small = ["--epoch", "3d", "--journal-size", "16KiB"];

    private readonly RecoverySite _site = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private DataFolder Data => new(_site.Data);

    private IEnumerable<string> Copies => _site.Disks.Select(static disk => RecoverySite.FolderOn(disk).Copy);

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task An_absent_disk_holds_the_journal_for_a_week_and_is_compared_and_used_when_it_returns()
    {
        await FoundAsync(Small);
        await AdvanceAsync();
        Assert.Contains("for seven days", (await AdvanceAsync()).WaitsFor, StringComparison.Ordinal);
        await _site.StopAsync();
        SimulatedDisk absent = _site.Disks[0];
        string store = Directory.GetDirectories(Path.Combine(absent.Contents, "slivers"))[0];
        BlockHeader bookmark = BcsFormat.FromBytes<BlockHeader>((await new LocalLedgerBookmark(store).ReadAsync(Cancel))!.Value.Span);
        absent.Unplug();
        await _site.RestartAsync(Small);
        await _site.Services.SettleJournalAsync();

        // The journal may begin at the disk's last epoch, but at no later one.
        await AdvanceAsync();
        await _site.Services.PruneAsync();
        JournalBody held = await AdvanceAsync();
        Assert.Equal("a disk", held.WaitsFor);
        Assert.InRange(held.FirstBlock, 2ul, bookmark.Height);
        await AdvanceAsync();
        ulong first = await _site.Services.PruneAsync(beyond: bookmark.Height);
        await AssertReportsAsync(first);

        await _site.StopAsync();
        absent.PlugIn();
        await new LocalLedgerBookmark(store).WriteAsync(BcsFormat.ToBytes(bookmark with { TimestampMs = 1 }), Cancel);
        Assert.Contains($"has a different block {bookmark.Height}", await _site.RefusalAsync(Small), StringComparison.Ordinal);
        await new LocalLedgerBookmark(store).WriteAsync(BcsFormat.ToBytes(bookmark), Cancel);
        await _site.RestartAsync(Small);
        await _site.Services.WaitForCopiesAsync(4);
        await PruningChecks.WaitForPrunedCopiesAsync(_site.Data, Copies);
        await _site.Gateway.WaitForAsync("the disk has healed", static status => status.IsSettled());
        await _site.Users.VerifyAsync();

        await _site.StopAsync();
        _site.LoseDataFolder();
        foreach (string copy in Copies.Skip(1))
            PruningChecks.DamageNewest(copy, "*.beginning");
        await _site.RecoverAsync();
    }

    [Fact]
    public async Task Nothing_is_dropped_without_a_limit_or_with_a_damaged_snapshot_and_a_forged_beginning_is_refused()
    {
        string[] unlimited = ["--epoch", "3d", "--journal-size", "unlimited"];
        await FoundAsync(unlimited);
        await AdvanceAsync();
        await AdvanceAsync();
        Assert.True(await AdvanceAsync() is { LimitBytes: null, FirstBlock: 1, WaitsFor: null });

        await _site.StopAsync();
        PruningChecks.DamageNewest(Data.EpochSnapshots, "snapshot-*");
        await _site.RestartAsync(Small);
        await Until("the trial fails", async () =>
        {
            await _site.Services.SettleJournalAsync();
            NetworkStatusBody status = await _site.Gateway.WaitForAsync("the status responds", static _ => true);
            return status.Processes[0].Jobs!.Any(static job => job is { Name: "journal_pruning", FailuresInARow: > 0 });
        });
        Assert.Equal(ILedgerJournal.Whole, await _site.Services.GetRequiredService<ILedgerJournal>().GetFirstAsync(Cancel));

        await AdvanceAsync();
        await AdvanceAsync();
        await _site.Services.PruneAsync();
        Assert.Equal(_site.Ledger.Read(static machine => machine.Epoch), (await StartFromJournalAloneAsync(altered: null)).Epoch);
        foreach (BeginningPart part in (BeginningPart[])[BeginningPart.Certificate, BeginningPart.Handovers, BeginningPart.Snapshot])
            await Assert.ThrowsAsync<JournalCorruptedException>(() => StartFromJournalAloneAsync(part));
    }

    [Fact]
    public async Task A_full_data_folder_is_reported_at_once_and_the_copies_on_full_disks_are_pruned()
    {
        await FoundAsync(["--epoch", "3d", "--journal-size", "unlimited"]);
        for (int epoch = 0; epoch < 3; epoch++)
            await AdvanceAsync();

        SimulatedDisks hardware = new(_site.PathOf("other"));
        DataFolder full = new(hardware.Add("full", size: 0).Folder);
        await File.WriteAllBytesAsync(Path.Combine(Directory.CreateDirectory(full.State).FullName, "file"), [1], Cancel);
        IJournalHolds[] holds = [new JournalBrake(), new RoomHold(full, hardware)];
        JournalPruner held = ActivatorUtilities.CreateInstance<JournalPruner>(_site.Services, new JournalLimit(1), holds);
        Assert.Contains("waits for free space", (await held.StepAsync(Cancel)).Failure, StringComparison.Ordinal);

        // This leaves the reserve, and less than 1% of each disk beside it.
        _site.Disks.ForEach(static disk => disk.Fill(leaving: 55 << 20));
        await _site.RestartAsync(Small);
        await _site.Services.PruneAsync();
        await PruningChecks.WaitForPrunedCopiesAsync(_site.Data, Copies);
    }

    [Fact]
    public async Task A_damaged_beginning_is_reported_and_a_restore_from_the_disks_repairs_it()
    {
        await FoundAsync(Small);
        for (int epoch = 0; epoch < 3; epoch++)
            await AdvanceAsync();
        await _site.Services.PruneAsync();
        await PruningChecks.WaitForPrunedCopiesAsync(_site.Data, Copies);
        await AssertCopiesRefuseForgedBeginningAsync();

        PruningChecks.DamageNewest(Data.Ledger, "*.beginning");
        Assert.True(await FindsDamageAsync());
        await _site.StopAsync();
        await _site.RecoverAsync("--replace");
        Assert.False(await FindsDamageAsync());

        async Task<bool> FindsDamageAsync()
        {
            await Until("the server orders", () => _site.Ledger.IsLed);
            HealthRegistry health = _site.Services.GetRequiredService<HealthRegistry>();
            await new LedgerScrub(
                _site.Services.GetRequiredService<ILedgerJournal>(), _site.Ledger, new ScrubPlan(1 << 30), TimeProvider.System, health,
                NullLogger<LedgerScrub>.Instance).StepAsync(Cancel);
            return health.Check().Any(static problem => problem.Reason.Contains(BeginningFile.Suffix, StringComparison.Ordinal));
        }
    }

    private async Task AssertCopiesRefuseForgedBeginningAsync()
    {
        CopySource real = _site.Services.GetRequiredService<CopySource>();
        long first = await real.Journal.GetFirstAsync(Cancel);
        JournalRecord record = await real.VerifyBeginningAsync(first, Cancel);
        List<byte[]> frames = await real.Journal.ReadBeginningAsync(first, Cancel).Select(static it => it.ToArray()).ToListAsync(Cancel);
        frames[^1][^1] ^= 1;

        LedgerFounding founding = _site.Services.GetRequiredService<LedgerFounding>();
        await using MemoryLedgerJournal forged = new();
        await founding.FoundAsync(forged, Cancel);
        await forged.BeginAtAsync(record, frames.Select(static frame => (ReadOnlyMemory<byte>)frame).ToAsyncEnumerable(), Cancel);
        CopySource source = new(_site.Data, forged, founding, real.Checkpoints, real.Limits, real.Time);
        await Assert.ThrowsAnyAsync<ProtocolException>(() => source.VerifyBeginningAsync(first, Cancel));
    }

    private async Task FoundAsync(string[] options)
    {
        await _site.RestartAsync(options);
        await _site.Users.CreateBucketAsync();
        _site.HasControls = true;
        await _site.RestartAsync(options);
        await _site.Services.SettleJournalAsync();
    }

    private async Task<JournalBody> AdvanceAsync()
    {
        for (int i = 0; i < 4; i++)
            await _site.Users.PutBothSizesAsync($"{_site.Users.Count}");
        await DevelopmentControls.AdvanceAsync(_site.Gateway, epochs: 1);
        await _site.Services.WaitForSignedSnapshotAsync();
        await _site.Services.WaitForCopiesAsync(_site.Disks.Count(static disk => disk.IsPluggedIn));
        return await _site.Services.SettleJournalAsync();
    }

    private async Task AssertReportsAsync(ulong first)
    {
        NetworkStatusBody status = await _site.Gateway.WaitForAsync(
            "the status has the journal", status => status.Processes[0].Journal?.FirstBlock == first);
        Assert.Contains($"from block {first} on", status.DescribeJournal(), StringComparison.Ordinal);
        string metrics = await _site.Gateway.GetStringAsync(new Uri("/metrics", UriKind.Relative), Cancel);
        Assert.Contains("walrus_journal_size_bytes", metrics, StringComparison.Ordinal);

        LedgerClient ledger = new(_site.Gateway);
        Assert.Equal(first, (await ledger.GetBlockAsync(first, Cancel)).Header.Height);
        LedgerApiException refusal = await Assert.ThrowsAsync<LedgerApiException>(() => ledger.GetBlockAsync(first - 1, Cancel));
        Assert.Equal(HttpStatusCode.NotFound, refusal.Code);
        Assert.Contains("begins at a snapshot", refusal.Message, StringComparison.Ordinal);
        await _site.RestartAsync(Small);
        Assert.Equal(1u, (await ActivatorUtilities.CreateInstance<EpochArchive>(_site.Services).FindAsync(1, Cancel))?.Epoch);
    }

    /// <summary>Copies the journal, flips the last bit of each frame in one part, and loads a ledger that has nothing else.</summary>
    private async Task<LedgerPlace> StartFromJournalAloneAsync(BeginningPart? altered)
    {
        ILedgerJournal original = _site.Services.GetRequiredService<ILedgerJournal>();
        long first = await original.GetFirstAsync(Cancel);
        await using MemoryLedgerJournal journal = new();
        await journal.AcquireWriterAsync(Cancel);
        await new KeptJournal(original.ReadKeptAsync(Cancel), first, original.ReadBeginningAsync(first, Cancel).Select(Alter))
            .AppendToAsync(journal, static _ => { }, Cancel);
        await using MemoryCheckpointStore checkpoints = new();
        using LedgerReplica replica = new(
            journal, _site.Services.GetRequiredService<LedgerFounding>(), new NetworkClock(TimeProvider.System),
            new MemoryLedgerSnapshots(), options: null, checkpoints);
        await replica.TakeTurnAsync(Cancel);
        Assert.NotEmpty(checkpoints.ListHandovers());
        return LedgerPlace.Of(replica);

        ReadOnlyMemory<byte> Alter(ReadOnlyMemory<byte> frame) =>
            frame.Span[0] == (byte?)altered ? (byte[])[.. frame.Span[..^1], (byte)(frame.Span[^1] ^ 1)] : frame;
    }
}
