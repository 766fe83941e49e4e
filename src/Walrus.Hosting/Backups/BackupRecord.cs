using System.Text.Json;
using Walrus.Core.Files;
using Walrus.Hosting.Files;

namespace Walrus.Hosting.Backups;

/// <summary>Describes the last backup. It is saved as a file in the data folder, and is used only to report the server's status.</summary>
/// <param name="Keys">The fingerprints of the key files in that backup.</param>
internal sealed record BackupRecord(DateTimeOffset Taken, string[] Keys)
{
    /// <summary>Reads the record of the last backup. Returns null if the file is missing or unreadable.</summary>
    public static BackupRecord? Find(string data)
    {
        if (!File.Exists(FileIn(data)))
            return null;
        try
        {
            BackupRecord? record = JsonSerializer.Deserialize<BackupRecord>(File.ReadAllText(FileIn(data)), BackupArchive.Json);
            return record?.Keys is null ? null : record;
        }
        catch (Exception ex) when (ex is JsonException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>
    /// Records a backup, unless a later backup is already recorded. A failure only causes a warning, because the archive itself is
    /// complete.
    /// </summary>
    public static void Save(string? data, DateTimeOffset taken, KeyFiles keys, ProgressLog progress)
    {
        try
        {
            if (!Directory.Exists(data) || Find(data)?.Taken > taken)
                return;
            BackupRecord record = new(taken, [.. keys.Values.Select(KeyFiles.Fingerprint)]);
            DurableFile.Replace(FileIn(data), JsonSerializer.Serialize(record, BackupArchive.Json));
            // Make the file readable by everyone, so that the server can read it even if root took the backup.
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode(FileIn(data), File.GetUnixFileMode(FileIn(data)) | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            progress.Warn($"The server's status will not show this backup. {ex.Message}");
        }
    }

    /// <summary>Returns whether the backup contains every key in a folder. Returns false if access to a key file is denied.</summary>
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

    private static string FileIn(string data) => new DataFolder(data).LastBackup;
}
