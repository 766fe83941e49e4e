using Walrus.Core.Files;

namespace Walrus.S3.Catalog;

/// <summary>
/// A file that carries S3's recovered catalog from <c>walrus restore --from-disks</c> to the server's next start. It holds the catalog's
/// change log, as found on the disks. The file is empty if no disk had a log.
/// </summary>
/// <param name="folder">S3's folder.</param>
internal sealed class RecoveredNames(string folder)
{
    public const string Loading =
        "S3 is still loading the names that were recovered from the disks. The job s3_recovery shows its progress.";

    public const string OnDisks = "The S3 database is empty or outdated. Put the right one back, or stop the server and run "
        + "'walrus restore --from-disks --replace'. 'walrus s3 restore' also works, but gives up the changes since the last snapshot.";

    public string FileName { get; } = Path.Combine(folder, "recovered-names");

    public bool Exists => File.Exists(FileName);

    /// <summary>
    /// Records that the catalog has been loaded from a recovery copy. The catalog then takes precedence over every snapshot on the network.
    /// </summary>
    public static void RecordLoaded(SqlSession db)
    {
        SnapshotState.RecordRestored(db);
        db.Execute("UPDATE state SET last_id = $1", db.LastId);
        SnapshotState.RecordKnownIds(db);
    }

    /// <summary>Returns whether the file must be loaded into this catalog. It is loaded only if the catalog has never been used.</summary>
    public bool AreDueFor(SnapshotState state) => state is { Number: 0, IsRestored: false, HasChanges: false } && Exists;

    public async Task WriteAsync(Func<Stream, Task> write)
    {
        DurableFile.CreateFolder(folder);
        PortableFile.MakeFolderPrivate(folder);
        await using (FileStream file = File.Create(FileName))
        {
            await write(file);
            await file.FlushAsync();
            DurableFile.Sync(file);
        }

        DurableFile.SyncFolder(folder);
    }

    public void Delete()
    {
        PortableFile.Delete(FileName);
        DurableFile.SyncFolder(folder);
    }

    /// <summary>Renames the file so that it is not loaded, and returns the new path.</summary>
    public string SetAside()
    {
        string aside = $"{FileName}.unused";
        PortableFile.Move(FileName, aside, overwrite: true);
        DurableFile.SyncFolder(folder);
        return aside;
    }
}
