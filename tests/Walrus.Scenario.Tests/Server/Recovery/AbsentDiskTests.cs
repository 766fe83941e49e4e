using Walrus.Scenario.Tests.Server.Disks;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests a disk that is absent while the data folder is rebuilt, and comes back later.</summary>
[LinuxOnly]
public sealed class AbsentDiskTests : IAsyncDisposable
{
    private readonly RecoverySite _site = new();

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task A_disk_that_is_ahead_gets_one_refusal_whose_command_keeps_its_copy()
    {
        SimulatedDisk ahead = _site.Disks[0];
        await _site.FoundAsync();
        await _site.Services.WaitForCopiesAsync(4);
        _site.Hardware.FailWrites(path => !path.StartsWith(ahead.Folder, StringComparison.Ordinal));
        await _site.Users.PutAsync("lost", S3Users.Large);
        await _site.Services.WaitForCopiesAsync(1);
        await _site.CrashAsync();
        _site.Users.Forget("lost");
        _site.LoseDataFolder();
        ahead.Unplug();
        await _site.RecoverAsync();
        await _site.StopAsync();
        ahead.PlugIn();

        string refusal = await _site.RefusalAsync();

        Assert.Contains("has missed the last restore", refusal, StringComparison.Ordinal);
        Assert.Contains("Start once with --ledger-was-restored,", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("rename", refusal, StringComparison.Ordinal);
        await _site.RestartAsync("--ledger-was-restored");
        await _site.Services.WaitForCopiesAsync(4);
        Assert.Single(Directory.GetDirectories(RecoverySite.FolderOn(ahead).Root, "replaced_*"));
        await _site.RestartAsync();
        await _site.Users.VerifyAsync();
    }
}
