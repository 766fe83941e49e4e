using Walrus.Client.Json;
using Walrus.Hosting.Files;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Storage.Journals;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks.Simulation;

// The accident that strikes while the journal loses its oldest blocks.
internal sealed partial class DiskSimulation
{
    private const string AnySnapshot = "snapshot-*";

    private DataFolder DataFolder => new(_site.Data);

    private IEnumerable<string> CopyFolders => _site.Listed.Select(static disk => RecoverySite.FolderOn(disk).Copy);

    /// <summary>
    /// Cuts the power at one step of a pruning, and starts with neither the state nor the newest snapshot. Then lets a pruning finish, and
    /// rebuilds the data folder from copies whose only intact state is their beginning.
    /// </summary>
    private async Task PruneAsync(SimulatedDisk disk)
    {
        await RestoreAnyBackupAsync();
        _site.Power.FeedsJournal = true;
        await _site.RestartAsync();
        await MakePruningDueAsync();
        await CutPowerDuringPruningAsync(disk);
        _site.Power.FeedsJournal = false;
        PruningChecks.DamageNewest(DataFolder.EpochSnapshots, AnySnapshot);
        Directory.Delete(DataFolder.State, recursive: true);
        await _site.RestartAsync();
        await _auditor.CheckRecoveryAsync();

        ulong first = await MakePruningDueAsync();
        _site.Brake.IsReleased = true;
        _story.Tell($"pruned to block {await _site.Services.PruneAsync(beyond: first)}");
        _site.Brake.IsReleased = false;
        await PruningChecks.WaitForPrunedCopiesAsync(_site.Data, CopyFolders);
        await WaitUntilRecoverableAsync();
        await _site.StopAsync();
        foreach (string copy in CopyFolders)
            PruningChecks.DamageNewest(copy, AnySnapshot);
        _site.ExchangeDataFolder();
        await _site.RestoreFromDisksAsync();
        await _site.RestartAsync();
    }

    /// <summary>Lets time pass until only the simulation holds the journal. Returns the journal's first block.</summary>
    private async Task<ulong> MakePruningDueAsync()
    {
        const int MaxEpochs = 20;
        JournalBody journal = await _site.Services.SettleJournalAsync();
        for (int epochs = 0; epochs < 2 || journal.WaitsFor != "the test"; epochs++)
        {
            Assert.True(epochs < MaxEpochs, $"No pruning is due: {journal.Describe()}");
            await _users.PutLargeAsync();
            await _site.AdvanceEpochAsync();
            await _site.Services.WaitForSignedSnapshotAsync();
            journal = await _site.Services.SettleJournalAsync();
        }

        await _users.RunAsync();
        return journal.FirstBlock;
    }

    private async Task CutPowerDuringPruningAsync(SimulatedDisk disk)
    {
        string folder = _story.Pick(DataFolder.Ledger, RecoverySite.FolderOn(disk).Copy);
        (DeviceOperationKind step, string file, int count) = _story.Pick(
            (DeviceOperationKind.Write, BeginningFile.TemporaryName, 6),
            (DeviceOperationKind.Sync, BeginningFile.TemporaryName, 1),
            (DeviceOperationKind.Rename, BeginningFile.TemporaryName, 1),
            (DeviceOperationKind.Delete, ".journal", 1),
            (DeviceOperationKind.Delete, ".journal", 2));
        _story.Tell($"the power fails at {step} {count} of {file} in {(folder == DataFolder.Ledger ? "the data folder" : "a copy")}");
        _site.Power.CutAt((path, kind) =>
            kind == step && Path.GetDirectoryName(path) == folder && path.EndsWith(file, StringComparison.Ordinal) && --count == 0);
        await _users.RunThroughAsync(async () =>
        {
            _site.Brake.IsReleased = true;
            await Until("the pruning has reached that step", async () =>
            {
                await _site.Services.SettleJournalAsync();
                return _site.Power.IsCut;
            });
            _site.Brake.IsReleased = false;
            await _site.StopAsync();
        });
    }
}
