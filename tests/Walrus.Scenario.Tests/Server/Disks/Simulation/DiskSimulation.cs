using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Json;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Disks.Simulation;

/// <summary>
/// Applies a series of failures to a real server under load, and follows the manual's recovery procedure after each one. The
/// <see cref="Auditor"/> checks the outcome. The seed determines the affected disks and the requests, but not thread timing.
/// </summary>
internal sealed partial class DiskSimulation : IAsyncDisposable
{
    private const string ReplacedFlag = "--disks-were-replaced";

    // The total size of all disks. Simulations that fill the disks use the smaller size.
    private const long CrowdedBytes = 256 << 20, SpaciousBytes = 4L << 30;

    // While a disk is dead, the simulated users stop uploading if the server reports less free space than this. That leaves room for
    // uploads after the disk is replaced.
    private const ulong MinRoom = 2 << 20;

    private readonly Story _story;
    private readonly SimulatedSite _site;
    private readonly Workload _users;
    private readonly Auditor _auditor;
    private bool _hasBackup;

    private DiskSimulation(int seed, Layout layout, Accident[] accidents)
    {
        _story = new Story(seed);
        _story.Tell($"{layout}");
        _site = new SimulatedSite(layout, (accidents.Contains(Accident.Crowding) ? CrowdedBytes : SpaciousBytes) / layout.Disks)
        {
            HasSmallJournal = accidents.Contains(Accident.Pruning),
        };
        _users = new Workload(_site, seed, usesAllEncodings: accidents.Contains(Accident.Convert));
        _auditor = new Auditor(_site, _users, _story);
    }

    /// <summary>
    /// Simulates the accidents in order, and returns a log of the steps taken. If a step fails, the exception's message includes the log so
    /// far.
    /// </summary>
    public static async Task<string> RunAsync(int seed, Layout layout, Accident[] accidents)
    {
        await using DiskSimulation simulation = new(seed, layout, accidents);
        try
        {
            await simulation.RunAsync(accidents);
            return $"{simulation._story}";
        }
        catch (Exception exception)
        {
            string log = string.Join('\n', simulation._site.Log.TakeLast(20));
            throw new InvalidOperationException($"{simulation._story}\n{exception.Message}\nThe server's last warnings:\n{log}", exception);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _site.DisposeAsync();
        _users.Dispose();
    }

    private async Task RunAsync(IEnumerable<Accident> accidents)
    {
        await _site.RestartAsync();
        await _users.CreateBucketAsync();
        await _users.RunAsync();
        await _auditor.CheckRecoveryAsync();
        foreach (Accident accident in accidents)
        {
            _story.Begin(accident);
            await SufferAsync(accident);
            if (accident == Accident.TotalLoss)
                return;
            await _auditor.CheckRecoveryAsync();
        }
    }

    private Task SufferAsync(Accident accident) => accident switch
    {
        Accident.Outage => FailAsync(_site.Listed, DiskCalls.Reads | DiskCalls.Writes),
        Accident.Errors => FailAsync(PickDisks(), _story.Pick(DiskCalls.Reads, DiskCalls.Writes, DiskCalls.Opens, DiskCalls.All)),
        Accident.Hang => HangAsync(PickDisks(), _story.Pick(DiskCalls.Writes, DiskCalls.All)),
        Accident.Full => DisturbAsync(PickDisks(), static disk => disk.Fill(), static disk => disk.Unfill()),
        Accident.ReadOnly => DisturbAsync(PickDisks(), static disk => disk.IsReadOnly = true, static disk => disk.IsReadOnly = false),
        Accident.Unplug => DisturbAsync(PickDisks(), static disk => disk.Unplug(), static disk => disk.PlugIn()),
        Accident.ToleratedLoss => StartWithoutAsync(PickDisks(_auditor.Tolerance)),
        Accident.Swap => SwapAsync(PickDisks(2)),
        Accident.Clone => CloneAsync(PickDisks()),
        Accident.Replace => ReplaceWorkingDiskAsync(PickDisks(1)[0]),
        Accident.Blank => LoseAsync(PickDisks(_story.PickBetween(1, _auditor.Tolerance)), hasOlderCopies: false),
        Accident.OlderCopy => LoseAsync(PickDisks(_story.PickBetween(1, _auditor.Tolerance)), hasOlderCopies: true),
        Accident.AllBlank => MountWrongDisksAsync(areOlderCopies: false),
        Accident.AllOlder => MountWrongDisksAsync(areOlderCopies: true),
        Accident.Kill => KillAsync(),
        Accident.TotalLoss => LoseEverythingAsync(),
        Accident.Backup => _hasBackup ? RestoreAnyBackupAsync() : BackUpAsync(),
        Accident.BadSectors => SpoilAsync(PickDisks(1)[0]),
        Accident.DeadForDays => DieAsync(PickDisks(1)[0], epochs: 4),
        Accident.DeadForWeeks => DieAsync(PickDisks(1)[0], epochs: _story.Pick(10, 20, 40, 60)),
        Accident.DataFolderLost => LoseDataFolderAsync(),
        Accident.OldDataFolderReturns => BringBackOldDataFolderAsync(),
        Accident.DataFolderDeleted => DeleteDataFolderAsync(),
        Accident.DatabaseWentBack => RollBackDatabaseAsync(),
        Accident.SlowDisk => SlowDownAsync(PickDisks(1)[0]),
        Accident.DiskReturns => ReturnAsync(PickDisks(1)[0]),
        Accident.Stream => StreamAsync(PickDisks(1)[0]),
        Accident.ClockLeaps => LeapAsync(PickDisks(1)[0]),
        Accident.Pruning => PruneAsync(PickDisks(1)[0]),
        Accident.Convert => ConvertAsync(),
        Accident.Crowding => CrowdAsync(percent: _story.Pick(60, 85, 90)),
        _ => PassTimeAsync(),
    };

    private Task FailAsync(List<SimulatedDisk> disks, DiskCalls calls)
    {
        _story.Tell($"{calls} fail");
        return DisturbAsync(disks, disk => disk.Failing = calls, static disk => disk.Failing = DiskCalls.None);
    }

    /// <summary>
    /// Injects a fault and then removes it. The server may be restarted during the fault, and is always restarted afterwards.
    /// </summary>
    private async Task DisturbAsync(List<SimulatedDisk> disks, Action<SimulatedDisk> begin, Action<SimulatedDisk> end)
    {
        await StrikeAsync(disks, begin);
        if (_story.Pick(true, false) && await TryRestartAsync())
        {
            await _users.RunThroughAsync(static () => Task.CompletedTask);
            await _auditor.CheckTruthAsync();
        }

        await _site.StopAsync();
        disks.ForEach(end);
        await _site.RestartAsync();
    }

    /// <summary>Injects a fault under load, and waits until the status shows it.</summary>
    private async Task StrikeAsync(List<SimulatedDisk> disks, Action<SimulatedDisk> fault)
    {
        // Let user requests hit the fault before the server's own checks detect it.
        disks.ForEach(static disk => disk.IsProbeCached = true);
        await _users.RunThroughAsync(() =>
        {
            disks.ForEach(fault);
            return _users.FindUnreadableAsync(isPatient: false);
        });
        disks.ForEach(static disk => disk.IsProbeCached = false);
        await _auditor.CheckTruthAsync();
    }

    /// <summary>
    /// Adds bad sectors to a disk, and reads the objects in ranges. Then replaces the disk, either while it still works or after it dies.
    /// </summary>
    private async Task SpoilAsync(SimulatedDisk disk)
    {
        await _users.PutVideoAsync();
        foreach (string segment in disk.ListSegments())
        {
            int size = (int)new FileInfo(segment).Length;
            for (int stretches = _story.Pick(1, 1, 3); stretches > 0; stretches--)
            {
                // Keep the damage within the file's current length. Bytes that are appended later must be readable, because a real disk
                // remaps a bad sector when writing to it.
                int start = _story.PickBetween(0, size);
                disk.Sectors.Spoil(segment, start, length: Math.Min(_story.Pick(4096, size / 20, size / 4), size - start));
            }
        }

        await _users.ReadInRangesAsync();
        _story.Tell(disk.Sectors.WereMet ? "reads meet the damage" : "reads miss the damage");
        await _auditor.CheckTruthAsync();
        await (_story.Pick(true, false) ? ReplaceWorkingDiskAsync(disk) : DieAsync(disk, epochs: 0));
    }

    /// <summary>
    /// Kills a disk permanently, and replaces it after the given number of epochs. If the remaining disks do not form a quorum, epochs
    /// cannot advance, so the disk is replaced without waiting.
    /// </summary>
    private async Task DieAsync(SimulatedDisk disk, int epochs)
    {
        await RestoreAnyBackupAsync();
        bool vanishes = _story.Pick(true, false);
        _story.Tell(vanishes ? "it vanishes" : "all calls fail");
        await StrikeAsync([disk], vanishes ? static dying => dying.Unplug() : static dying => dying.Failing = DiskCalls.All);
        if (epochs > 0 && _site.Layout.WriteMargin > 0)
            await CarryOnAsync(epochs);
        await _auditor.CheckReadsAsync();
        await ReplaceDeadDiskAsync(disk);
    }

    /// <summary>
    /// Advances several epochs while a disk is dead, and sometimes restarts the server. Uploads must succeed as long as the server has
    /// space.
    /// </summary>
    private async Task CarryOnAsync(int epochs)
    {
        _story.Tell($"for {epochs} epochs");
        int restartIn = _story.PickBetween(1, 2 * epochs);
        for (int epoch = 1; epoch <= epochs; epoch++)
        {
            if (epoch == restartIn)
                Assert.True(await TryRestartAsync(), "The server refuses to start with a dead disk.");
            await _site.AdvanceEpochAsync();
            if (epoch % 10 != 1 && epoch != epochs)
                continue;
            bool hasRoom = (ulong)(await _site.GetStatusAsync()).Room!.FullBytes >= MinRoom;
            _story.Tell($"{(hasRoom ? "uploads" : "no room")} after {epoch}");
            if (hasRoom)
                await _users.RunAsync(isDiskDead: true);
        }

        await _auditor.CheckTruthAsync();
    }

    /// <summary>Mounts a blank disk at the path of a dead one, either while the server runs or during a restart.</summary>
    private async Task ReplaceDeadDiskAsync(SimulatedDisk dead)
    {
        await _site.Gateway.WaitForAsync("the status names the dead disk", status => !status.Disk(dead.Folder).IsInUse());
        bool restarts = _story.Pick(true, false);
        _story.Tell(restarts ? "replaced during a restart" : "replaced while the server runs");
        if (restarts)
            await _site.StopAsync();
        await Until("the dead disk can be unmounted", () => dead.ListOpenFiles() is [], () => string.Join(' ', dead.ListOpenFiles()));
        _site.Exchange([dead], [_site.CreateSpare()]);
        if (restarts)
            await _site.RestartAsync();
    }

    /// <summary>Makes disks hang temporarily, and resumes them without restarting the server.</summary>
    private async Task HangAsync(List<SimulatedDisk> disks, DiskCalls calls)
    {
        _story.Tell($"{calls} hang");
        await _users.RunThroughAsync(() => Task.Run(() => disks.ForEach(disk => disk.Hang(calls))));
        await _auditor.CheckTruthAsync(unreadable: calls == DiskCalls.All ? disks : []);
        _site.Hardware.ResumeAll();
    }

    /// <summary>Starts the server without the given disks, and asserts that every object is still readable.</summary>
    private async Task StartWithoutAsync(List<SimulatedDisk> disks)
    {
        await _site.StopAsync();
        disks.ForEach(static disk => disk.Unplug());
        await _site.RestartAsync();
        await _auditor.CheckReadsAsync();
        await _site.StopAsync();
        disks.ForEach(static disk => disk.PlugIn());
        await _site.RestartAsync();
    }

    private async Task SwapAsync(List<SimulatedDisk> pair)
    {
        await _site.StopAsync();
        (string first, string second) = (pair[0].Folder, pair[1].Folder);
        pair.ForEach(static disk => disk.Unplug());
        pair[0].PlugIn(second);
        pair[1].PlugIn(first);
        await _site.RestartAsync();
    }

    private async Task CloneAsync(List<SimulatedDisk> disks)
    {
        await _site.StopAsync();
        _site.Exchange(disks, disks.ConvertAll(disk => _site.CreateSpare(disk)));
        await _site.RestartAsync();
    }

    private async Task ReplaceWorkingDiskAsync(SimulatedDisk old)
    {
        _site.Listed[_site.Listed.IndexOf(old)] = _site.AddDisk();
        await _site.RestartAsync();
        await _users.RunAsync();
        await _site.Gateway.WaitForAsync("the old disk may be unmounted", MayBeUnmounted);
        await _site.RestartAsync();
        await _site.StopAsync();
        old.Unplug();
        await _site.RestartAsync();

        // If the disk has bad sectors, the server cannot verify that it is empty. Wait instead for the server's status report to advise
        // unmounting the disk.
        bool MayBeUnmounted(NetworkStatusBody status) => status.Disk(old.Folder).State == DiskBody.Empty
            || (old.Sectors.WereMet && status.ListProblems().Any(AdvisesUnmounting));

        static bool AdvisesUnmounting((string Where, string What) problem) => problem.What.Contains("unmount it", StringComparison.Ordinal);
    }

    /// <summary>
    /// Permanently fails some disks, up to the number that reads can tolerate, and replaces them with blank disks or older copies.
    /// </summary>
    private async Task LoseAsync(List<SimulatedDisk> disks, bool hasOlderCopies)
    {
        _site.Exchange(disks, await PrepareSparesAsync(disks, hasOlderCopies));
        await _site.RestartAsync();
    }

    /// <summary>Temporarily mounts the wrong disks at all paths.</summary>
    private async Task MountWrongDisksAsync(bool areOlderCopies)
    {
        List<SimulatedDisk> right = [.. _site.Listed], wrong = await PrepareSparesAsync(right, areOlderCopies);
        _site.Exchange(right, wrong);

        // The server may refuse to start with the wrong disks. If it does start, every write that it acknowledges must still be readable
        // once the right disks are back.
        if (await TryRestartAsync())
        {
            await _users.RunThroughAsync(static () => Task.CompletedTask);
            await _auditor.CheckTruthAsync();
        }

        await _site.StopAsync();
        _site.Exchange(wrong, right);
        await _site.RestartAsync();
    }

    /// <summary>Simulates the loss of all disks. The status must then report that blobs are lost.</summary>
    private async Task LoseEverythingAsync()
    {
        _site.Exchange([.. _site.Listed], await PrepareSparesAsync(_site.Listed, areOlderCopies: _story.Pick(true, false)));
        await _site.RestartAsync(ReplacedFlag);
        await _auditor.CheckTruthAsync();
    }

    private async Task KillAsync()
    {
        await using (ServerProcessHandle process = await _site.StartProcessAsync())
        {
            await _users.RunAsync();
            await _users.RunThroughAsync(process.KillAsync);
        }

        await _site.RestartAsync();
    }

    /// <summary>
    /// Crashes or stops the server, moves its data folder away, and rebuilds the folder. Returns the old folder's new path.
    /// </summary>
    private async Task<string> LoseDataFolderAsync()
    {
        await WaitUntilRecoverableAsync();
        if (_story.Pick(true, false))
        {
            _story.Tell("in a crash");
            await _site.Services.WaitForCopiesAsync(WantedCopies);
            _site.Listed.ForEach(static disk => disk.Failing = DiskCalls.Writes);
        }

        await _site.StopAsync();
        _site.Listed.ForEach(static disk => disk.Failing = DiskCalls.None);
        string old = _site.ExchangeDataFolder();
        if (_site.Layout.WriteMargin > 0 && _story.Pick(true, false))
            _site.Exchange(PickDisks(1), [_site.CreateSpare()]);

        Assert.Contains("walrus restore --from-disks", await _site.TryRestartAsync(), StringComparison.Ordinal);
        await _site.RestoreFromDisksAsync();
        await _site.RestartAsync();
        return old;
    }

    private async Task BringBackOldDataFolderAsync()
    {
        string old = await LoseDataFolderAsync();
        await _auditor.CheckRecoveryAsync();
        await _site.StopAsync();
        string rebuilt = _site.ExchangeDataFolder(old);
        Assert.False(await TryRestartAsync(), "The server has started with its old data folder.");
        _site.ExchangeDataFolder(rebuilt);
        await _site.RestartAsync();
    }

    private async Task DeleteDataFolderAsync()
    {
        await WaitUntilRecoverableAsync();
        await _site.Services.WaitForCopiesAsync(WantedCopies);
        CancellationToken stopping = _site.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        await _users.RunThroughAsync(async () =>
        {
            _site.ExchangeDataFolder();
            await Until("the server stops by itself", () => stopping.IsCancellationRequested);
            await _site.StopAsync();
        });
        await _site.RestoreFromDisksAsync("--replace");
        await _site.RestartAsync();
    }

    private async Task RollBackDatabaseAsync()
    {
        string names = Path.Combine(_site.Data, "s3"), older = $"{_site.Data}-names";
        await _site.StopAsync();
        TemporaryFolder.Copy(names, older);
        await _site.RestartAsync();
        await _auditor.CheckRecoveryAsync();
        await _users.RunAsync();
        await WaitUntilRecoverableAsync();
        await _site.Services.WaitForCopiesAsync(WantedCopies);
        await _site.StopAsync();
        Directory.Delete(names, recursive: true);
        Directory.Move(older, names);

        Assert.Contains("S3's database lacks changes", await _site.TryRestartAsync(), StringComparison.Ordinal);
        await _site.RestoreFromDisksAsync("--replace");
        await _site.RestartAsync();
    }

    private async Task WaitUntilRecoverableAsync() => await _site.Gateway.WaitForAsync(
        "every disk has the new blobs and the keys",
        status => status.IsSettled() && status.Processes[0].Recovery?.KeyShares == _site.Layout.Disks);

    private async Task BackUpAsync()
    {
        _users.RecordBackup();
        await _site.BackUpAsync();
        _hasBackup = true;
    }

    /// <summary>
    /// Starts converting the buckets to the other encoding. Returns without waiting, so that later scenarios interrupt the conversion.
    /// </summary>
    private async Task ConvertAsync()
    {
        // Restore any earlier backup now, because the conversion deletes the backup's blobs.
        await RestoreAnyBackupAsync();
        await _users.RotateEncodingsAsync();
    }

    private async Task CrowdAsync(int percent)
    {
        await RestoreAnyBackupAsync();
        _story.Tell($"to {percent} %");
        await _users.FillAsync(percent);
    }

    /// <summary>
    /// Tests the pending backup, if there is one, by restoring it. Call this before any scenario that deletes the backup's blobs.
    /// </summary>
    private async Task RestoreAnyBackupAsync()
    {
        if (!_hasBackup)
            return;
        _story.Tell("restored");
        await _site.StopAsync();
        await _site.RestoreAsync();
        _users.RecordRestore();
        _hasBackup = false;
        await _site.RestartAsync();
    }

    /// <summary>Advances the clock, so that blobs expire and S3 runs its maintenance: packing, merging, converting and deleting.</summary>
    private async Task PassTimeAsync()
    {
        await RestoreAnyBackupAsync();
        await _site.AdvanceClockAsync(seconds: 3600);
        await _site.AdvanceEpochAsync();
        await _users.WaitForConversionsAsync();
    }

    /// <summary>
    /// Prepares replacement disks, and leaves the server stopped. If <c>areOlderCopies</c> is true, the replacements are outdated copies of
    /// the current disks. To make them outdated, the server stores more data after the disks are copied.
    /// </summary>
    private async Task<List<SimulatedDisk>> PrepareSparesAsync(List<SimulatedDisk> disks, bool areOlderCopies)
    {
        await _site.StopAsync();
        List<SimulatedDisk> spares = disks.ConvertAll(disk => _site.CreateSpare(areOlderCopies ? disk : null));
        if (!areOlderCopies)
            return spares;
        await _site.RestartAsync();
        await _auditor.CheckRecoveryAsync();
        await _site.Gateway.WaitForAsync("every node has the new blobs", static status => status.IsSettled());
        await _site.StopAsync();
        return spares;
    }

    private async Task<bool> TryRestartAsync(params string[] options)
    {
        string? refusal = await _site.TryRestartAsync(options);
        _story.Tell($"{string.Join(' ', ["restart", .. options])} ({refusal ?? "it runs"})");
        return refusal is null;
    }

    private List<SimulatedDisk> PickDisks(int? count = null) => _story.PickDisks(_site.Listed, count);
}
