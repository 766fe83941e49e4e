using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Files;
using Walrus.Hosting.Stores;

namespace Walrus.Scenario.Tests.Server.Backups.Restoring;

/// <summary>Kills the real program in each phase of a restore, and at a random moment. The same command line always continues.</summary>
[LinuxOnly, Suite(Suite.Backups)]
public sealed class KilledRestoreTests(LostServer lost, ITestOutputHelper output) : IClassFixture<LostServer>
{
    [Fact]
    public async Task A_restore_that_is_killed_again_and_again_ends_with_everything()
    {
        await using BlankMachine machine = new(lost, disks: 3);
        string[] command = ["restore", "--from", machine.Target, BackupKey.Option, lost.KeyFile, .. machine.Options];
        DataFolder data = new(machine.Site.Folder.Root);
        string note = Path.Combine(data.Ledger, "restored");
        long sliverBytes = new Random(TestSeed.Value).Next(1_000_000, 20_000_000);
        (string Moment, Func<bool> HasCome)[] kills =
        [
            ("the first key is written", () => Directory.Exists(data.Keys)),
            ("the journal is begun", () => File.Exists(note)),
            ("the server is starting", () => File.Exists(data.LastRestore)),
            ($"the disks have {sliverBytes} bytes", () => MeasureDisks(machine) > sliverBytes),
            ("the note has some progress", () => RestoreNote.TryParse(File.ReadAllText(note))?.Refill?.Blobs > 0),
        ];

        foreach ((string moment, Func<bool> hasCome) in kills)
        {
            await using ServerProcessHandle killed = ServerProcessHandle.Begin(command);
            Assert.True(SpinWait.SpinUntil(() => killed.HasExited || hasCome(), TimeSpan.FromMinutes(2)), string.Join('\n', killed.Output));
            Assert.False(killed.HasExited, string.Join('\n', killed.Output));
            await killed.KillAsync();
            output.WriteLine($"Killed once {moment}: {(File.Exists(note) ? await File.ReadAllTextAsync(note) : "no note")}");
        }

        (int code, string said) = await ServerProcessHandle.RunToEndAsync(command);
        output.WriteLine(said);
        Assert.True(code == 0, said);
        await machine.Site.RestartAsync();
        await lost.VerifyAsync(machine.Gateway, machine.Site.Root);
        await machine.AssertPassesChallengeAsync();
    }

    private static long MeasureDisks(BlankMachine machine) => machine.Site.Disks.All
        .SelectMany(static disk => new DirectoryInfo(disk.Folder).EnumerateFiles("*", SearchOption.AllDirectories))
        .Sum(static file => file.Exists ? file.Length : 0);
}
