using System.Diagnostics;
using System.Net.Http.Json;
using Walrus.Client.Json;

namespace Walrus.Server.Tests.Disks.Simulation;

/// <summary>What can happen to a server.</summary>
public enum Accident
{
    Outage, Errors, Hang, Full, ReadOnly, Unplug, ToleratedLoss, Swap, Clone, Replace,
    Blank, OlderCopy, AllBlank, AllOlder, Kill, Backup, Time,

    /// <summary>The operator gives up all disks, which ends the simulation.</summary>
    TotalLoss,
}

/// <summary>
/// An operator's bad years: a real server suffers one accident after another under load, and the operator then does what the manual says.
/// It checks durability (every acknowledged object reads once the disks are back) and truth (the status never settles on more than the
/// disks hold). The seed decides the layout, the victims and the requests, but not the timing of threads.
/// </summary>
internal sealed class DiskSimulation : IAsyncDisposable
{
    private const string ReplacedFlag = "--disks-were-replaced";

    // The status may lag behind a fault by a minute. It has settled once it has been true for a while.
    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(90), SettlingTime = TimeSpan.FromSeconds(2);

    private readonly List<string> _story = [];
    private readonly Random _random;
    private readonly SimulatedSite _site;
    private readonly Workload _users;

    // How many disks may fail, according to the last settled status.
    private int _tolerance;
    private bool _hasBackup;

    private DiskSimulation(int seed)
    {
        _random = new Random(seed);
        _site = new SimulatedSite(disks: Pick(4, 4, 2, 6));
        _users = new Workload(_site, seed);
        _story.Add($"Seed {seed}, with {_site.Listed.Count} disks");
    }

    /// <summary>Runs the accidents in order. A failure tells the story up to there.</summary>
    public static async Task RunAsync(int seed, IEnumerable<Accident> accidents)
    {
        await using DiskSimulation simulation = new(seed);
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
        _ => PassTimeAsync(),
    };

    private Task FailAsync(List<SimulatedDisk> disks, DiskCalls calls)
    {
        Tell($"{calls} fail");
        return DisturbAsync(disks, disk => disk.Failing = calls, static disk => disk.Failing = DiskCalls.None);
    }

    /// <summary>A fault comes and goes. The operator may restart the server in between, and does so afterwards.</summary>
    private async Task DisturbAsync(List<SimulatedDisk> disks, Action<SimulatedDisk> begin, Action<SimulatedDisk> end)
    {
        // The users meet the fault before the server's own checks do.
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

    /// <summary>A disk that hangs needs no restart.</summary>
    private async Task HangAsync(List<SimulatedDisk> disks, DiskCalls calls)
    {
        Tell($"{calls} hang");
        await _users.RunThroughAsync(() => Task.Run(() => disks.ForEach(disk => disk.Hang(calls))));
        await CheckTruthAsync(unreadable: calls == DiskCalls.All ? disks : []);
        _site.Hardware.ResumeAll();
    }

    /// <summary>Takes the status at its word.</summary>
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

    /// <summary>Disks die for good, no more than reads survive. Blank disks or older copies take their places.</summary>
    private async Task LoseAsync(List<SimulatedDisk> disks, bool hasOlderCopies)
    {
        Exchange(disks, await PrepareSparesAsync(disks, hasOlderCopies));
        await _site.RestartAsync();
    }

    /// <summary>The wrong disks are mounted at all paths, until the operator notices.</summary>
    private async Task MountWrongDisksAsync(bool areOlderCopies)
    {
        List<SimulatedDisk> right = [.. _site.Listed], wrong = await PrepareSparesAsync(right, areOlderCopies);
        Exchange(right, wrong);

        // Nobody has told the server that its disks are gone, so nothing that it acknowledges now may vanish with the wrong ones.
        if (await TryRestartAsync())
        {
            await _users.RunThroughAsync(static () => Task.CompletedTask);
            await CheckTruthAsync();
        }

        await _site.StopAsync();
        Exchange(wrong, right);
        await _site.RestartAsync();
    }

    /// <summary>The operator gives up all disks. The status must then admit that blobs are lost.</summary>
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

    private async Task RestoreAsync()
    {
        Tell("restored");
        await _site.StopAsync();
        await _site.RestoreAsync();
        _users.RecordRestore();
        _hasBackup = false;
        await _site.RestartAsync();
    }

    /// <summary>S3 packs and deletes, and blobs expire. Not while a backup waits, which would then list blobs that are gone.</summary>
    private async Task PassTimeAsync()
    {
        if (_hasBackup)
            await RestoreAsync();
        using HttpResponseMessage moved = await _site.Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { seconds = 3600 });
        Assert.True(moved.IsSuccessStatusCode, await moved.Content.ReadAsStringAsync());
        await DevelopmentControls.AdvanceAsync(_site.Gateway, epochs: 1);
    }

    /// <summary>All disks work again. The server must become healthy by itself, and then be right about that.</summary>
    private async Task CheckRecoveryAsync()
    {
        // Reads heal what they find missing, so the status is checked first.
        _tolerance = await WaitForVerdictAsync(_site.Listed, isRecovering: true);
        Assert.InRange(_tolerance, 1, 2);
        Assert.Empty(await _users.FindUnreadableAsync());
        await _users.RunAsync();
    }

    /// <summary>During a fault, the status must not promise more than the disks that can be read hold.</summary>
    private Task<int> CheckTruthAsync(List<SimulatedDisk>? unreadable = null) => WaitForVerdictAsync(
        [.. _site.Listed.Except(unreadable ?? []).Where(static disk => disk.IsPluggedIn && !disk.Failing.HasFlag(DiskCalls.Reads))],
        isRecovering: false);

    /// <summary>
    /// Compares the status with the disks until it has settled, and returns how many disks it says may fail. A fault takes a while to
    /// show, but a server that says it has recovered must be right as soon as it says so steadily.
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

    /// <summary>Stops the server. Older copies are taken first, and the server then stores more.</summary>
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

    /// <summary>One disk, two or all of them, unless the count is given.</summary>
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

    /// <summary>A status, and how many disks could really fail at that time; null if the disks were not inspected.</summary>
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
