using Microsoft.Extensions.Configuration;
using Walrus.Client.Files;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Options;
using Walrus.Hosting.Serving;

namespace Walrus.Network.Tests.Hosting.Serving;

public sealed class ServedBackupsTests : IDisposable
{
    private readonly ServeSite _site = new();

    public void Dispose() => _site.Dispose();

    [Fact]
    public void The_keys_include_only_the_newest_intact_settings()
    {
        _site.Start(_site.Request(_site.Disks("a")));
        KeyFiles older = KeyFiles.Read(_site.Folder.KeysFolder);
        _site.Start(_site.Request([], "s3-port", "9000"));
        byte[] newest = File.ReadAllBytes(_site.Folder.SettingsFile);

        KeyFiles keys = KeyFiles.Read(_site.Folder.KeysFolder);
        keys.AddOlder(older);
        Assert.Equal(newest, Assert.Single(keys).Value);

        File.WriteAllBytes(_site.Folder.SettingsFile, newest[..^10]);
        KeyFiles afterDamage = KeyFiles.Read(_site.Folder.KeysFolder);
        afterDamage.AddOlder(keys);
        Assert.Equal(newest, Assert.Single(afterDamage).Value);
    }

    [Fact]
    public void A_restore_keeps_newer_settings()
    {
        _site.Start(_site.Request(_site.Disks("a b")));
        KeyFiles saved = KeyFiles.Read(_site.Folder.KeysFolder);
        string[] disks = _site.Disks("a b c");
        _site.Start(_site.Request(disks, "s3-port", "9000"));

        ServerOptions restore = ReadOptions(_site.Folder);
        Assert.Equal(disks, restore.Disks);
        ServedBackups.RestoreSettings(restore, saved, withLedger: true);
        ServerOptions next = _site.Plan(_site.Request([]));
        Assert.Equal((9000, 3), (next.S3Port, next.Disks!.Count));
    }

    [Fact]
    public void A_restore_into_a_new_folder_remembers_the_disks_that_it_was_given()
    {
        _site.Start(_site.Request(_site.Disks("a b"), "s3-port", "9000"));
        KeyFiles saved = KeyFiles.Read(_site.Folder.KeysFolder);
        Directory.Delete(_site.Folder.Root, recursive: true);

        string[] copies = _site.Disks("x y");
        ServedBackups.RestoreSettings(ReadOptions(_site.Folder, string.Join(',', copies)), saved, withLedger: true);
        ServerOptions next = _site.Plan(_site.Request([]));
        Assert.Equal(copies, next.Disks);
        Assert.Equal(9000, next.S3Port);
    }

    [Fact]
    public void A_restore_without_disks_never_inherits_those_of_the_backup()
    {
        string[] disks = _site.Disks("a b");
        _site.Start(_site.Request(disks));
        KeyFiles saved = KeyFiles.Read(_site.Folder.KeysFolder);
        ServedFolder drill = new(_site.Root.Of("drill"));

        ServedBackups.RestoreSettings(ReadOptions(drill), saved, withLedger: true);
        BackupException refusal =
            Assert.Throws<BackupException>(() => ServedBackups.RequireDisks(ReadOptions(drill) with { TakesOver = true }, saved));

        Assert.False(drill.HasSettings);
        Assert.True(ServedBackups.IsDrill(ReadOptions(drill), saved));
        Assert.False(ServedBackups.IsDrill(ReadOptions(_site.Folder), saved));
        Assert.Contains($"had the disks {disks[0]},{disks[1]}", refusal.Message, StringComparison.Ordinal);
    }

    private static ServerOptions ReadOptions(ServedFolder folder, string? disks = null) => ServedBackups.ReadOptions(
        new ConfigurationBuilder().AddInMemoryCollection([new("Walrus:Data", folder.Root), new("Walrus:Disks", disks)]).Build());
}
