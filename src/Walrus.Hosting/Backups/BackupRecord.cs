using System.Text.Json;

namespace Walrus.Hosting.Backups;

/// <summary>A note in the data folder about its last backup. Only the status depends on it.</summary>
/// <param name="Keys">The fingerprints of the key files in that backup.</param>
internal sealed record BackupRecord(DateTimeOffset Taken, string[] Keys)
{
    /// <summary>Returns null if there is no readable note. The status then says that no backup is recorded.</summary>
    public static BackupRecord? Find(string data)
    {
        if (!File.Exists(FileIn(data)))
            return null;
        try
        {
            BackupRecord? record = JsonSerializer.Deserialize<BackupRecord>(File.ReadAllText(FileIn(data)), BackupArchive.Json);
            return record?.Keys is null ? null : record;
        }
        catch (Exception unreadable) when (unreadable is JsonException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Records a backup, unless a later one is known. A failure is only a warning, because the archive is complete.</summary>
    public static void Save(string? data, DateTimeOffset taken, KeyFiles keys, ProgressLog progress)
    {
        try
        {
            if (!Directory.Exists(data) || Find(data)?.Taken > taken)
                return;
            BackupRecord record = new(taken, [.. keys.Values.Select(KeyFiles.Fingerprint)]);
            LocalLedgerStore.Replace(FileIn(data), JsonSerializer.Serialize(record, BackupArchive.Json));
            // The server must be able to read a note that root has written.
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode(FileIn(data), File.GetUnixFileMode(FileIn(data)) | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            progress.Warn($"The server's status will not show this backup. {failure.Message}");
        }
    }

    /// <summary>Returns whether the backup has every key in a folder. Returns false if this process may not read one of them.</summary>
    public bool HasKeysOf(string? folder)
    {
        try
        {
            return KeyFiles.Read(folder).Values.All(key => Keys.Contains(KeyFiles.Fingerprint(key)));
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static string FileIn(string data) => Path.Combine(data, "last-backup");
}
