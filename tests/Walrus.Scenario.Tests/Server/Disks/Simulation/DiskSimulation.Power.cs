using Walrus.Client.Json;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Disks.Simulation;

// The accidents that end with a power failure, which takes the data folder and as many disks as the status allowed.
internal sealed partial class DiskSimulation
{
    private static readonly TimeSpan SpinUp = TimeSpan.FromSeconds(1);

    private int WantedCopies => Math.Min(4, _site.Layout.Disks);

    private static int ClaimOf(NetworkStatusBody status) => (status.DiskTolerance ?? status.Tolerance).Reads;

    /// <summary>Delays one disk during a snapshot or an upload, for a moment or until the power fails.</summary>
    private async Task SlowDownAsync(SimulatedDisk disk)
    {
        await WaitUntilRecoverableAsync();
        await _site.Services.WaitForCopiesAsync(WantedCopies);
        bool isSnapshot = _story.Pick(true, false);

        // If the other disks are no quorum, nothing can be stored until the slow one responds.
        bool isBrief = _story.Pick(true, false) || _site.Layout.WriteMargin == 0;
        _story.Tell($"{(isBrief ? "for a moment" : "for good")} during {(isSnapshot ? "a snapshot" : "an upload")}");
        _site.Power.SpinDown(disk, isBrief ? SpinUp : Timeout.InfiniteTimeSpan);
        await (isSnapshot ? _users.TakeSnapshotAsync() : _users.PutLargeAsync());

        if (!isSnapshot && !isBrief)
            await CheckTruthWithoutAsync(disk);
        await CutPowerAsync(await _site.GetStatusAsync(), spared: disk);
    }

    /// <summary>An upload goes on without a disk that does not respond. The status may take a while to report that disk.</summary>
    private Task CheckTruthWithoutAsync(SimulatedDisk slow)
    {
        if (_site.Power.IsSpinningUp)
            return _auditor.CheckTruthAsync(unreadable: [slow]);

        // A node with several disks writes each blob to only one of them.
        _story.Tell("which did not reach it");
        _site.Power.Wake();
        return _auditor.CheckTruthAsync();
    }

    /// <summary>The marks follow once a second, so the power may fail before, during or after the one that frees some segments.</summary>
    private async Task StreamAsync(SimulatedDisk disk)
    {
        await WaitUntilRecoverableAsync();
        for (int rounds = _story.Pick(3, 4, 5); rounds > 0; rounds--)
        {
            await _site.Services.WaitForCopiesAsync(WantedCopies);
            await _users.PutLargestInlineAsync();
            await _users.TakeSnapshotAsync();
            for (int puts = _story.Pick(1, 3, 6); puts > 0; puts--)
                await (_story.Pick(true, true, false) ? _users.PutLargestInlineAsync() : _users.PutSmallAsync());
        }

        await CutPowerAsync(await _site.GetStatusAsync(), spared: disk);
    }

    /// <summary>Lets a disk miss some uploads. The power fails as soon as the status counts on that disk again.</summary>
    private async Task ReturnAsync(SimulatedDisk disk)
    {
        await RestartWithoutAsync(disk);
        await _users.RunThroughAsync(static () => Task.CompletedTask);
        await _auditor.CheckTruthAsync();
        int reduced = ClaimOf(await _site.GetStatusAsync());
        await _site.StopAsync();
        disk.PlugIn();
        await _site.RestartAsync();
        NetworkStatusBody improved = await _site.Gateway.WaitForAsync(
            "the status has improved",
            status => (ClaimOf(status) > reduced || status.IsSettled())
                && status.Processes[0].Recovery is { } recovery && recovery.KeyShares == _site.Layout.Disks
                && recovery.Copies >= WantedCopies);
        await CutPowerAsync(improved, spared: disk);
    }

    /// <summary>
    /// Runs the server with a wrong clock, and then with the right one but without a disk. That disk is back for the recovery, with a copy
    /// that is older than the others, whatever its date says.
    /// </summary>
    private async Task LeapAsync(SimulatedDisk disk)
    {
        await SetClockAsync(TimeSpan.FromMinutes(_story.Pick(-180, -10, 10, 180)));
        await _users.RunAsync();
        await WaitUntilRecoverableAsync();
        await _site.Services.WaitForCopiesAsync(WantedCopies);
        await _site.StopAsync();
        disk.Unplug();
        await SetClockAsync(TimeSpan.Zero);
        await _users.PutSmallAsync();
        await _auditor.CheckTruthAsync();
        await CutPowerAsync(await _site.GetStatusAsync(), spared: disk);
    }

    /// <summary>Changes the time of day, either while the server runs or before it starts.</summary>
    private async Task SetClockAsync(TimeSpan error)
    {
        bool isAtStart = _story.Pick(true, false);
        _story.Tell($"{error.TotalMinutes} minutes ahead {(isAtStart ? "at a start" : "while it runs")}");
        if (isAtStart)
        {
            await _site.StopAsync();
            _site.Clock.SetError(error);
            await _site.RestartAsync();
        }
        else
        {
            await _site.RestartAsync();
            await _users.PutSmallAsync();
            _site.Clock.SetError(error);
        }

        _site.EndProbationOfClock();
    }

    private async Task RestartWithoutAsync(SimulatedDisk disk)
    {
        await _site.StopAsync();
        disk.Unplug();
        await _site.RestartAsync();
    }

    /// <summary>Cuts the power, replaces the lost disks with blank ones, and rebuilds the data folder.</summary>
    /// <param name="spared">The disk that had the trouble. It is never among the lost ones, so that the recovery depends on it.</param>
    private async Task CutPowerAsync(NetworkStatusBody status, SimulatedDisk spared)
    {
        // The server says when it answers requests without the commit log. It then promises only what its copies have.
        if (_site.Log.Any(static line => line.Contains("no longer wait for the commit log", StringComparison.Ordinal)))
            await _site.Services.WaitForCopiesAsync(WantedCopies - 1);
        _site.Power.Cut();
        await _site.StopAsync();
        _site.ExchangeDataFolder();
        if (!spared.IsPluggedIn)
            spared.PlugIn();

        RecoveryBody recovery = status.Processes[0].Recovery!;
        int[] margins = [ClaimOf(status), recovery.KeyShares - RecoveryBody.SharesNeeded, recovery.Copies - 1];
        _story.Tell("the power fails, and takes the data folder");
        List<SimulatedDisk> lost = _story.PickDisks(_site.Listed.Except([spared]), Math.Max(0, margins.Min()));
        _site.Exchange(lost, lost.ConvertAll(_ => _site.CreateSpare()));
        await _site.RestoreFromDisksAsync();
        if (await _site.TryRestartAsync() is not { } refusal)
            return;

        // The copies learn a few seconds after the status that a node has healed. Until then, the operator must confirm the loss.
        Assert.Contains("These nodes have not healed yet", refusal, StringComparison.Ordinal);
        _story.Tell(ReplacedFlag);
        await _site.RestartAsync(ReplacedFlag);
    }
}
