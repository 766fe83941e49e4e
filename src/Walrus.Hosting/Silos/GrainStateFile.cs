using Microsoft.Data.Sqlite;
using Walrus.Core.Files;

namespace Walrus.Hosting.Silos;

/// <summary>
/// The SQLite file in which grains save their progress. The ledger and the slivers are authoritative for all of it, so this file must never
/// prevent a server from working. A damaged file is moved aside and recreated.
/// </summary>
internal sealed class GrainStateFile(string path)
{
    private const string Aside = ".damaged";
    private static readonly string[] Companions = ["-wal", "-shm"];

    /// <summary>The connection string for the file.</summary>
    public string ConnectionString { get; } = new SqliteConnectionStringBuilder { DataSource = path }.ConnectionString;

    /// <summary>Prepares the file, and creates it if necessary.</summary>
    /// <param name="warn">Receives a warning when a file is set aside, or the disk cannot be written.</param>
    /// <returns>False if the file cannot be written. Grain state is then kept in memory.</returns>
    public bool TryPrepare(Action<string> warn)
    {
        try
        {
            DurableFile.CreateFolder(Path.GetDirectoryName(path)!);
            Prepare(warn);
            return true;
        }
        catch (Exception ex) when (ex is SqliteException or IOException or UnauthorizedAccessException)
        {
            warn($"'{path}' cannot be written ({ex.Message}): grain state stays in memory until the next start.");
            return false;
        }
    }

    /// <summary>Renames the file with the suffix <c>.damaged</c>, and creates a new one.</summary>
    public void Replace()
    {
        using (SqliteConnection pooled = new(ConnectionString))
            SqliteConnection.ClearPool(pooled);
        PortableFile.Move(path, path + Aside, overwrite: true);
        // Remove the companion files, which belong to the old database and would corrupt the new one.
        foreach (string companion in Companions)
            File.Delete(path + companion);
        OrleansSqliteSchema.Apply(ConnectionString);
    }

    /// <summary>Returns whether the failure is caused by a damaged file, rather than by the disk or another process.</summary>
    public static bool IsDamage(Exception failure) => failure.GetBaseException() switch
    {
        SqliteException error => error.SqliteErrorCode is Error or Corrupt or NotADatabase,
        IOException or UnauthorizedAccessException => false,
        _ => true,
    };

    private const int Error = 1;
    private const int Corrupt = 11;
    private const int NotADatabase = 26;

    private void Prepare(Action<string> warn)
    {
        try
        {
            OrleansSqliteSchema.Apply(ConnectionString);
        }
        catch (Exception ex) when (ex is GrainStateFormatException || (ex is SqliteException && IsDamage(ex)))
        {
            Replace();
            warn($"'{path}' was damaged ({ex.Message}). "
                + $"It is now '{Path.GetFileName(path)}{Aside}', and a new one was made; nothing is lost.");
        }
    }
}
