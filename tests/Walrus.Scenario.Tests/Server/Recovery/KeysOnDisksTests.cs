using System.Security.Cryptography;
using System.Text;
using Walrus.Client.Json;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Files;
using Walrus.Hosting.Recovery.Keys;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Storage.Devices;

namespace Walrus.Scenario.Tests.Server.Recovery;

[LinuxOnly]
public sealed class KeysOnDisksTests : IAsyncDisposable
{
    private readonly RecoverySite _site = new();

    private string KeysFolder => Path.Combine(_site.Data, "keys");

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Theory, InlineData(1), InlineData(2), InlineData(4)]
    public async Task Whole_disks_rebuild_a_server_with_the_default_options(int disks)
    {
        await using RecoverySite site = new(disks);
        await site.FoundAsync();
        await site.WaitForAsync("the disks can rebuild the server", static recovery => recovery.State == RecoveryBody.Ready);
        Assert.Equal(disks == 1, site.PrintBanner().Contains("That disk alone reveals all data", StringComparison.Ordinal));
        await site.CrashAsync();
        site.LoseDataFolder();

        (await site.RunAsync("restore", "--from-disks")).Succeeded();
        Assert.True(new DataFolder(site.Data).ForProduction.IsSet);
        await site.RestartAsync();
        await site.Users.VerifyAsync();
    }

    [Fact]
    public async Task A_second_disk_ends_the_key_that_one_disk_opens_and_its_failure_does_not_bring_that_back()
    {
        await using RecoverySite site = new(disks: 2);
        (SimulatedDisk first, SimulatedDisk second) = (site.Disks[0], site.Disks[1]);
        site.Disks.Remove(second);
        await site.RestartAsync();
        await WaitForSharesAsync(site, 1);
        Assert.Contains("buckets.key", KeyShare.Combine(await ReadSharesAsync(first)).Keys);

        site.Disks.Add(second);
        await site.RestartAsync();
        await WaitForSharesAsync(site, 2);
        Assert.Empty(KeyShare.Combine(await ReadSharesAsync(first)));

        second.Unplug();
        await WaitForSharesAsync(site, 1);
        await site.RestartAsync();
        await site.Services.Job("recovery_keys").SettleAsync(CancellationToken.None);
        Assert.Empty(KeyShare.Combine(await ReadSharesAsync(first)));
        Assert.Contains("buckets.key", KeyShare.Combine(await ReadSharesAsync(first, second)).Keys);
    }

    [Fact]
    public async Task No_single_disk_reveals_a_key_or_a_name()
    {
        await _site.FoundAsync();
        await _site.Services.WaitForCopiesAsync(4);
        await WaitForSharesAsync(4);
        await _site.CrashAsync();
        KeyFiles keys = KeyFiles.Read(KeysFolder);
        byte[][] secrets = [.. keys.Values.SelectMany(ListForms), "first-small"u8.ToArray(), Encoding.UTF8.GetBytes(S3Users.Bucket)];

        foreach (SimulatedDisk disk in _site.Disks)
        {
            foreach (string file in Directory.GetFiles(disk.Folder, "*", SearchOption.AllDirectories))
            {
                byte[] content = await File.ReadAllBytesAsync(file);
                Assert.False(secrets.Any(secret => content.AsSpan().IndexOf(secret) >= 0), $"{file} has a secret.");
            }

            KeyShare share = Assert.Single(await ReadSharesAsync(disk));
            Assert.Empty(KeyShare.Combine([share, share]));
            Assert.ThrowsAny<CryptographicException>(() => share.Open(share.Share.Y));
        }

        Assert.True(keys.HasSameFiles(KeyShare.Combine(await ReadSharesAsync(_site.Disks[1], _site.Disks[3]))));

        static byte[][] ListForms(byte[] file) =>
        [
            file[..^1],
            Encoding.UTF8.GetBytes(Convert.ToBase64String(file)),
            Convert.FromBase64String(Encoding.UTF8.GetString(file))[^32..],
        ];
    }

    [Fact]
    public async Task Two_disks_that_failed_at_different_times_do_not_reveal_the_keys()
    {
        await _site.RestartAsync();
        await WaitForSharesAsync(4);
        _site.Disks[0].Unplug();
        await WaitForSharesAsync(3);
        _site.Disks[1].Unplug();
        await WaitForSharesAsync(2);

        KeyShare[] discarded = await ReadSharesAsync(_site.Disks[0], _site.Disks[1]);
        Assert.Empty(KeyShare.Combine(discarded));
        Assert.NotEqual(discarded[0].SealedFiles, discarded[1].SealedFiles);
        Assert.Empty(KeyShare.Combine([.. discarded, .. await ReadSharesAsync(_site.Disks[2])]));
        Assert.Contains("buckets.key", KeyShare.Combine(await ReadSharesAsync(_site.Disks[2], _site.Disks[3])).Keys);
    }

    [Fact]
    public async Task A_new_generation_that_reaches_only_one_disk_leaves_the_old_one_usable()
    {
        await _site.RestartAsync();
        await WaitForSharesAsync(4);
        _site.Hardware.FailWrites(path => !path.StartsWith(_site.Disks[0].Folder, StringComparison.Ordinal));
        await File.WriteAllTextAsync(Path.Combine(KeysFolder, "added.key"), "new");
        await WaitForSharesAsync(1);
        await _site.CrashAsync();

        Assert.Contains("buckets.key", KeyShare.Combine(await ReadSharesAsync(_site.Disks[0], _site.Disks[1])).Keys);
    }

    [Fact]
    public async Task The_disks_keep_a_key_that_has_vanished_until_the_option_is_turned_off()
    {
        await _site.FoundAsync();
        await WaitForSharesAsync(4);
        await _site.StopAsync();
        File.Delete(Path.Combine(KeysFolder, "buckets.key"));
        await _site.RestartAsync();
        await WaitForSharesAsync(4);
        await _site.StopAsync();

        _site.KeysOnDisks = false;
        _site.Disks[0].Unplug();
        await _site.RecoverAsync("--only", "keys");
        await _site.StopAsync();
        _site.Disks[0].PlugIn();
        _site.KeysOnDisks = null;
        await _site.RestartAsync();

        await Until(
            "the shares are erased", () => _site.Disks.All(static disk => Directory.GetFiles(RecoverySite.FolderOn(disk).Keys) is []));
    }

    [Fact]
    public async Task Damaged_key_files_do_not_replace_the_good_ones_even_if_they_are_valid_keys()
    {
        await _site.FoundAsync();
        await WaitForSharesAsync(4);
        KeyFiles good = KeyFiles.Read(KeysFolder);
        foreach ((string name, byte[] content) in good.Where(static file => file.Value[0] != '-'))
        {
            byte[] key = Convert.FromBase64String(Encoding.UTF8.GetString(content));
            key[^1] ^= 1;
            await File.WriteAllTextAsync(Path.Combine(KeysFolder, name), Convert.ToBase64String(key));
        }

        await WaitForSharesAsync(4);
        await File.WriteAllTextAsync(Path.Combine(KeysFolder, "buckets.key"), "damaged");
        await WaitForSharesAsync(4);
        await _site.StopAsync();
        _site.LoseDataFolder();

        Assert.Contains("buckets.key.replaced_", (await _site.RecoverAsync()).Error, StringComparison.Ordinal);
        Assert.True(good.HasSameFiles(KeyFiles.Read(KeysFolder)));
    }

    [Fact]
    public async Task Without_shares_the_outlook_asks_for_a_backup_and_one_of_any_age_gives_the_keys()
    {
        _site.KeysOnDisks = false;
        await _site.FoundAsync();
        await _site.Services.Job("outlook").SettleAsync(CancellationToken.None);
        await _site.WaitForAsync("only keys are lacking", static recovery => recovery is { State: RecoveryBody.NeedsKeys, KeyShares: 0 });
        await _site.Gateway.WaitForAsync("the outlook asks for a backup", AsksForBackup);

        (await _site.RunAsync("backup", _site.Archive)).Succeeded();
        await _site.Services.Job("outlook").SettleAsync(CancellationToken.None);
        await _site.Gateway.WaitForAsync("the outlook is content", static status => !AsksForBackup(status));
        Assert.Matches("backup +The last backup was taken", await _site.Gateway.PrintStatusAsync());

        await _site.Users.PutBothSizesAsync("later");
        await _site.StopAsync();
        _site.LoseDataFolder();
        (await _site.RunAsync("restore", "--from-disks"))
            .WasRefused("with --keys-on-disks false. The latest backup has the keys, so add its archive as FILE, or --from TARGET");
        _site.KeysOnDisks = null;
        await _site.RecoverAsync(_site.Archive);
        await _site.Services.Job("recovery_keys").SettleAsync(CancellationToken.None);
        Assert.DoesNotContain(_site.Disks, static disk => Directory.Exists(RecoverySite.FolderOn(disk).Keys));

        static bool AsksForBackup(NetworkStatusBody status) =>
            status.Outlook!.Any(static entry => entry is { Kind: "backup", Level: OutlookBody.Notice });
    }

    private static async Task<KeyShare[]> ReadSharesAsync(params SimulatedDisk[] disks)
    {
        var files =
            await Task.WhenAll(disks.Select(static disk => KeyShare.ReadAllAsync(new LocalDevice(RecoverySite.FolderOn(disk).Keys))));
        return [.. files.SelectMany(static shares => shares.Values).OfType<KeyShare>()];
    }

    /// <summary>
    /// Waits until the given number of disks store a share of the key, and then until the <c>recovery_keys</c> job is idle.
    /// </summary>
    private static async Task WaitForSharesAsync(RecoverySite site, int count)
    {
        await site.WaitForAsync($"{count} disks have a share", recovery => recovery.KeyShares == count);
        await site.Services.Job("recovery_keys").SettleAsync(CancellationToken.None);
    }

    private Task WaitForSharesAsync(int count) => WaitForSharesAsync(_site, count);
}
