using System.Diagnostics;
using System.Net.Http.Json;
using Walrus.Client.Json;

namespace Walrus.Server.Tests.Disks.Simulation;

/// <summary>The failure scenarios that the simulation applies to a server.</summary>
public enum Accident
{
    Outage, Errors, Hang, Full, ReadOnly, Unplug, ToleratedLoss, Swap, Clone, Replace,
    Blank, OlderCopy, AllBlank, AllOlder, Kill, Backup, Time,

    /// <summary>A full and a compact bucket swap their encodings. A simulation with this scenario stores both from the start.</summary>
    Convert,

    /// <summary>All disks are lost, which ends the simulation.</summary>
    TotalLoss,
}

/// <summary>
/// Applies a series of failures to a real server under load, and follows the manual's recovery procedure after each one. It checks that
/// every acknowledged object is readable once the disks are back, and that a stable status never overstates how many disks can fail. The
/// seed determines the layout, the affected disks and the requests, but not thread timing.
/// </summary>
internal sealed class DiskSimulation : IAsyncDisposable
{
    private const string ReplacedFlag = "--disks-were-replaced";

    // The status may take a minute to reflect a fault. It counts as stable once it has been accurate for a while.
    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(90), SettlingTime = TimeSpan.FromSeconds(2);

    private readonly List<string> _story = [];
    private readonly Random _random;
    private readonly SimulatedSite _site;
    private readonly Workload _users;

    // The number of disks that can fail, according to the last stable status.
    private int _tolerance;
    private bool _hasBackup;

    private DiskSimulation(int seed, bool usesBothEncodings)
    {
        _random = new Random(seed);

        // S3 does not store compact blobs on two disks, because they would not survive the loss of either.
        _site = new SimulatedSite(disks: usesBothEncodings ? Pick(4, 4, 6) : Pick(4, 4, 2, 6));
        _users = new Workload(_site, seed, usesBothEncodings);
        _story.Add($"Seed {seed}, with {_site.Listed.Count} disks");
    }

    /// <summary>Runs the scenarios in order. A failure message lists all steps up to that point.</summary>
    public static async Task RunAsync(int seed, Accident[] accidents)
    {
        await using DiskSimulation simulation = new(seed, usesBothEncodings: accidents.Contains(Accident.Convert));
        try
        {
            await simulation.RunAsync(accidents);
        }
        catch (Exception failure)
        {
            string story = string.Join("\n  ", simulation._story), log = string.Join('\n', simulation._site.Log.TakeLast(20));
            throw new InvalidOperationException($"{story}\n{failure.Message}\nThe server's last warnings:\n{log}", failure);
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
        await CheckRecoveryAsync();
        foreach (Accident accident in accidents)
        {
            _story.Add($"{accident}");
            await SufferAsync(accident);
            if (accident == Accident.TotalLoss)
                return;
            await CheckRecoveryAsync();
        }
    }

    private Task SufferAsync(Accident accident) => accident switch
    {
        Accident.Outage => FailAsync(_site.Listed, DiskCalls.Reads | DiskCalls.Writes),
        Accident.Errors => FailAsync(PickDisks(), Pick(DiskCalls.Reads, DiskCalls.Writes, DiskCalls.Opens, DiskCalls.All)),
        Accident.Hang => HangAsync(PickDisks(), Pick(DiskCalls.Writes, DiskCalls.All)),
        Accident.Full => DisturbAsync(PickDisks(), static disk => disk.Fill(), static disk => disk.Unfill()),
        Accident.ReadOnly => DisturbAsync(PickDisks(), static disk => disk.IsReadOnly = true, static disk => disk.IsReadOnly = false),
        Accident.Unplug => DisturbAsync(PickDisks(), static disk => disk.Unplug(), static disk => disk.PlugIn()),
        Accident.ToleratedLoss => StartWithoutAsync(PickDisks(_tolerance)),
        Accident.Swap => SwapAsync(PickDisks(2)),
        Accident.Clone => CloneAsync(PickDisks()),
        Accident.Replace => ReplaceWorkingDiskAsync(PickDisks(1)[0]),
        Accident.Blank => LoseAsync(PickDisks(_random.Next(1, _tolerance + 1)), hasOlderCopies: false),
        Accident.OlderCopy => LoseAsync(PickDisks(_random.Next(1, _tolerance + 1)), hasOlderCopies: true),
        Accident.AllBlank => MountWrongDisksAsync(areOlderCopies: false),
        Accident.AllOlder => MountWrongDisksAsync(areOlderCopies: true),
        Accident.Kill => KillAsync(),
        Accident.TotalLoss => LoseEverythingAsync(),
        Accident.Backup => _hasBackup ? RestoreAsync() : BackUpAsync(),
        Accident.Convert => ConvertAsync(),
        _ => PassTimeAsync(),
    };

    private Task FailAsync(List<SimulatedDisk> disks, DiskCalls calls)
    {
        Tell($"{calls} fail");
        return DisturbAsync(disks, disk => disk.Failing = calls, static disk => disk.Failing = DiskCalls.None);
    }

    /// <summary>
    /// Injects a fault and then removes it. The server may be restarted during the fault, and is always restarted afterwards.
    /// </summary>
    private async Task DisturbAsync(List<SimulatedDisk> disks, Action<SimulatedDisk> begin, Action<SimulatedDisk> end)
    {
        // Let user requests hit the fault before the server's own checks detect it.
        disks.ForEach(static disk => disk.IsProbeCached = true);
        await _users.RunThroughAsync(() =>
        {
            disks.ForEach(begin);
            return _users.FindUnreadableAsync(isPatient: false);
        });
        disks.ForEach(static disk => disk.IsProbeCached = false);
        await CheckTruthAsync();
        if (Pick(true, false) && await TryRestartAsync())
        {
            await _users.RunThroughAsync(static () => Task.CompletedTask);
            await CheckTruthAsync();
        }

        await _site.StopAsync();
        disks.ForEach(end);
        await _site.RestartAsync();
    }

    /// <summary>Makes disks hang temporarily, and resumes them without restarting the server.</summary>
    private async Task HangAsync(List<SimulatedDisk> disks, DiskCalls calls)
    {
        Tell($"{calls} hang");
        await _users.RunThroughAsync(() => Task.Run(() => disks.ForEach(disk => disk.Hang(calls))));
        await CheckTruthAsync(unreadable: calls == DiskCalls.All ? disks : []);
        _site.Hardware.ResumeAll();
    }

    /// <summary>Starts the server without the given disks, and asserts that every object is still readable.</summary>
    private async Task StartWithoutAsync(List<SimulatedDisk> disks)
    {
        await _site.StopAsync();
        disks.ForEach(static disk => disk.Unplug());
        await _site.RestartAsync();
        Assert.Empty(await _users.FindUnreadableAsync());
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
        Exchange(disks, disks.ConvertAll(disk => CreateSpare(disk)));
        await _site.RestartAsync();
    }

    private async Task ReplaceWorkingDiskAsync(SimulatedDisk old)
    {
        _site.Listed[_site.Listed.IndexOf(old)] = _site.AddDisk();
        await _site.RestartAsync();
        await _users.RunAsync();
        await _site.Gateway.WaitForAsync("the old disk is empty", status => status.Disk(old.Folder).State == DiskBody.Empty);
        await _site.RestartAsync();
        await _site.StopAsync();
        old.Unplug();
        await _site.RestartAsync();
    }

    /// <summary>
    /// Permanently fails some disks, up to the number that reads can tolerate, and replaces them with blank disks or older copies.
    /// </summary>
    private async Task LoseAsync(List<SimulatedDisk> disks, bool hasOlderCopies)
    {
        Exchange(disks, await PrepareSparesAsync(disks, hasOlderCopies));
        await _site.RestartAsync();
    }

    /// <summary>Temporarily mounts the wrong disks at all paths.</summary>
    private async Task MountWrongDisksAsync(bool areOlderCopies)
    {
        List<SimulatedDisk> right = [.. _site.Listed], wrong = await PrepareSparesAsync(right, areOlderCopies);
        Exchange(right, wrong);

        // The server was not told that its disks were replaced, so any write that it acknowledges now must survive the removal of the wrong
        // disks.
        if (await TryRestartAsync())
        {
            await _users.RunThroughAsync(static () => Task.CompletedTask);
            await CheckTruthAsync();
        }

        await _site.StopAsync();
        Exchange(wrong, right);
        await _site.RestartAsync();
    }

    /// <summary>Simulates the loss of all disks. The status must then report that blobs are lost.</summary>
    private async Task LoseEverythingAsync()
    {
        Exchange([.. _site.Listed], await PrepareSparesAsync(_site.Listed, areOlderCopies: Pick(true, false)));
        await _site.RestartAsync(ReplacedFlag);
        await CheckTruthAsync();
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

    private async Task BackUpAsync()
    {
        _users.RecordBackup();
        await _site.BackUpAsync();
        _hasBackup = true;
    }

    /// <summary>Starts conversions, which the next scenarios interrupt. An earlier backup would no longer cover the buckets.</summary>
    private async Task ConvertAsync()
    {
        if (_hasBackup)
            await RestoreAsync();
        await _users.SwapEncodingsAsync();
    }

    private async Task RestoreAsync()
    {
        Tell("restored");
        await _site.StopAsync();
        await _site.RestoreAsync();
        _users.RecordRestore();
        _hasBackup = false;
        await _site.RestartAsync();
    }

    /// <summary>
    /// Advances the clock, so that S3 packs, converts and deletes files and blobs expire. A waiting backup is restored first, because it
    /// would then refer to deleted blobs.
    /// </summary>
    private async Task PassTimeAsync()
    {
        if (_hasBackup)
            await RestoreAsync();
        using HttpResponseMessage moved = await _site.Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { seconds = 3600 });
        Assert.True(moved.IsSuccessStatusCode, await moved.Content.ReadAsStringAsync());
        await DevelopmentControls.AdvanceAsync(_site.Gateway, epochs: 1);
        await _users.WaitForConversionsAsync();
    }

    /// <summary>
    /// Checks that, once all disks work again, the server becomes healthy without intervention and its status is accurate.
    /// </summary>
    private async Task CheckRecoveryAsync()
    {
        // Check the status first, because reads trigger the repair of missing data.
        _tolerance = await WaitForVerdictAsync(_site.Listed, isRecovering: true);
        Assert.InRange(_tolerance, 1, 2);
        Assert.Empty(await _users.FindUnreadableAsync());
        await _users.RunAsync();
    }

    /// <summary>Checks that, during a fault, the status does not report more redundancy than the readable disks provide.</summary>
    private Task<int> CheckTruthAsync(List<SimulatedDisk>? unreadable = null) => WaitForVerdictAsync(
        [.. _site.Listed.Except(unreadable ?? []).Where(static disk => disk.IsPluggedIn && !disk.Failing.HasFlag(DiskCalls.Reads))],
        isRecovering: false);

    /// <summary>
    /// Compares the status with the disks until it is stable, and returns the reported number of disks that can fail. The status may be
    /// slow to show a fault, but it must be accurate as soon as it consistently reports recovery.
    /// </summary>
    private async Task<int> WaitForVerdictAsync(List<SimulatedDisk> readable, bool isRecovering)
    {
        Verdict? verdict = null;
        long changedAt = 0;
        await Until("the status has settled and is true", HasSettledAsync, () => $"{verdict}", MaxLag);
        return verdict!.Claim;

        async Task<bool> HasSettledAsync()
        {
            Verdict? before = verdict;
            NetworkStatusBody status = await _site.Gateway.WaitForAsync("the status responds", static _ => true);
            bool isHealthy = status.IsSettled() && status.Status == NetworkStatusBody.Healthy;
            bool counts = isHealthy || !isRecovering;
            verdict = new Verdict(status, counts ? await DiskInspection.FindToleranceAsync(readable, _site.ListCertifiedBlobs()) : null);
            if (before is null || before.IsTrue != verdict.IsTrue)
                changedAt = Stopwatch.GetTimestamp();
            bool isSteady = Stopwatch.GetElapsedTime(changedAt) >= SettlingTime;
            Assert.False(isRecovering && isSteady && verdict.IsTrue == false, $"The status is false. {verdict}");
            return verdict.IsTrue == true && (isSteady || isRecovering);
        }
    }

    /// <summary>
    /// Prepares replacement disks and stops the server. If the replacements are older copies, the server stores more data after they are
    /// taken.
    /// </summary>
    private async Task<List<SimulatedDisk>> PrepareSparesAsync(List<SimulatedDisk> disks, bool areOlderCopies)
    {
        await _site.StopAsync();
        List<SimulatedDisk> spares = disks.ConvertAll(disk => CreateSpare(areOlderCopies ? disk : null));
        if (!areOlderCopies)
            return spares;
        await _site.RestartAsync();
        await CheckRecoveryAsync();
        await _site.Gateway.WaitForAsync("every node has the new blobs", static status => status.IsSettled());
        await _site.StopAsync();
        return spares;
    }

    private SimulatedDisk CreateSpare(SimulatedDisk? original)
    {
        SimulatedDisk spare = _site.AddDisk();
        spare.Unplug();
        if (original is not null)
            spare.CopyFrom(original);
        return spare;
    }

    private void Exchange(List<SimulatedDisk> present, List<SimulatedDisk> replacements)
    {
        foreach ((SimulatedDisk old, SimulatedDisk replacement) in present.Zip(replacements))
        {
            old.Unplug();
            replacement.PlugIn(old.Folder);
            _site.Listed[_site.Listed.IndexOf(old)] = replacement;
        }
    }

    private async Task<bool> TryRestartAsync(params string[] options)
    {
        string? refusal = await _site.TryRestartAsync(options);
        Tell($"{string.Join(' ', ["restart", .. options])} ({refusal ?? "it runs"})");
        return refusal is null;
    }

    /// <summary>Picks the given number of disks. By default, it picks one, two or all of them.</summary>
    private List<SimulatedDisk> PickDisks(int? count = null)
    {
        SimulatedDisk[] shuffled = [.. _site.Listed];
        _random.Shuffle(shuffled);
        List<SimulatedDisk> picked = [.. shuffled.Take(count ?? Pick(1, 2, shuffled.Length))];
        Tell(string.Join(" and ", picked.Select(static disk => Path.GetFileName(disk.Folder))));
        return picked;
    }

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private void Tell(string detail) => _story[^1] += $", {detail}";

    /// <summary>
    /// A status report, and the number of disks that could actually fail at that time, which is null if the disks were not inspected.
    /// </summary>
    private sealed record Verdict(NetworkStatusBody Status, int? Truth)
    {
        public int Claim => (Status.DiskTolerance ?? Status.Tolerance).Reads;

        public bool? IsTrue => Truth is null ? null : Claim <= Truth && (Truth >= 0 || Status.Status != NetworkStatusBody.Healthy);

        public override string ToString()
        {
            string nodes = string.Join(", ", Status.Nodes.Select(static node => $"{node.DescribeState()} with {node.Repairs} repairs"));
            string problems = string.Join(' ', Status.ListProblems().Select(static problem => problem.What));
            string really = Truth is null ? "It has not recovered." : $"Reads really survive {Truth}.";
            return $"It says {Status.Status}, and that reads survive {Claim}. {really} Nodes: {nodes}. {problems}";
        }
    }
}
