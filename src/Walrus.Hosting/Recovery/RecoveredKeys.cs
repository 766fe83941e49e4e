using Walrus.Client.Text;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Options;
using Walrus.Hosting.Recovery.Keys;
using Walrus.Storage.Devices;

namespace Walrus.Hosting.Recovery;

/// <summary>Finds the keys for a restore from the disks.</summary>
internal static class RecoveredKeys
{
    /// <summary>Returns the keys of the shares and of the archive. The result may be empty if the server has its keys anyway.</summary>
    /// <exception cref="BackupException">The keys are nowhere, or the archive is from another network.</exception>
    public static async Task<KeyFiles> FindAsync(ServerOptions options, string network, BackupArchive? archive, ProgressLog progress)
    {
        if (archive is not null && archive.Manifest.Network != network)
            throw Restore.Refuse($"The backup is from network {archive.Manifest.Network}, but the disks belong to {network}.");

        List<KeyShare>[] disks = await Task.WhenAll(RecoveryFolder.List(options).Select(folder => ReadAsync(folder, network, progress)));
        KeyFiles keys = KeyShare.Combine(disks.SelectMany(static shares => shares));
        keys.AddOlder(archive?.ReadKeys() ?? []);
        foreach (string other in keys.Keys.Where(static name => name.Contains(KeyFiles.ReplacedSuffix, StringComparison.Ordinal)))
            progress.Warn($"A key file has had two contents. If the server rejects that key, use {other} instead.");
        if (keys.Count > 0 || options is not { ClusterSecret: null, Seed: null } || KeyFiles.Read(options.KeysFolder).Count > 0)
            return keys;

        int holders = disks.Count(static shares => shares.Count > 0);
        string cause = holders == 0
            ? "The disks do not have the keys, because the server ran without --keys-on-disks true."
            : $"{HumanText.Count(holders, "disk has", "disks have")} a share of the keys, but no two shares fit together. Add more disks.";
        throw Restore.Refuse($"{cause} A backup of any age has the keys: walrus restore FILE --from-disks.");
    }

    private static async Task<List<KeyShare>> ReadAsync(RecoveryFolder folder, string network, ProgressLog progress)
    {
        if (!Directory.Exists(folder.Keys))
            return [];
        try
        {
            Dictionary<string, KeyShare?> files = await KeyShare.ReadAllAsync(new LocalDevice(folder.Keys));
            return [.. files.Values.OfType<KeyShare>().Where(share => share.Network == network)];
        }
        catch (Exception unreadable) when (RecoveryFolder.IsDiskFault(unreadable))
        {
            progress.Warn($"The share of the keys in {folder.Keys} cannot be read. {unreadable.Message}");
            return [];
        }
    }
}
