using System.Data;
using System.Globalization;
using Microsoft.Data.Sqlite;

namespace Walrus.Hosting.Silos;

/// <summary>
/// The tables and queries that the ADO.NET providers of Orleans need to keep grain state in a SQLite file.
/// The providers contain no SQL. They read it from the table <c>OrleansQuery</c>, which this class fills.
/// </summary>
internal static class OrleansSqliteSchema
{
    /// <summary>Version of the tables, kept in the file's <c>user_version</c>.</summary>
    public const int Version = 1;

    /// <summary>The <c>application_id</c> that identifies a Walrus file: "WLRS".</summary>
    private const int ApplicationId = 0x57_4C_52_53;

    private static readonly OrleansScripts Scripts = new("Sqlite");

    /// <summary>
    /// Creates the tables or upgrades them to <see cref="Version"/>, and installs this release's queries. It is safe to call at every
    /// start, and from several processes at once.
    /// </summary>
    /// <param name="connectionString">Connection string of Microsoft.Data.Sqlite; the file is created when absent.</param>
    /// <exception cref="GrainStateFormatException">The file has a newer version, or is not a grain state file.</exception>
    public static void Apply(string connectionString)
    {
        ArgumentException.ThrowIfNullOrEmpty(connectionString);
        using SqliteConnection connection = new(connectionString);
        connection.Open();
        // Read one consistent state, because another process may be creating the tables, and do so before changing the file.
        using (connection.BeginTransaction(deferred: true))
        {
            // Write nothing if the schema is up to date, so that the server can start on a full disk.
            if (CheckFormat(connection) == Version && HasQueries(connection))
                return;
        }

        // In WAL mode, readers and the writer do not block each other. The mode is stored in the file.
        Execute(connection, "PRAGMA journal_mode = WAL");
        using SqliteTransaction transaction = connection.BeginTransaction(deferred: false);
        for (int version = CheckFormat(connection) + 1; version <= Version; version++)
            Execute(connection, Scripts.Schema(version));
        Execute(connection, string.Create(CultureInfo.InvariantCulture, $"PRAGMA application_id = {ApplicationId}"));
        Execute(connection, string.Create(CultureInfo.InvariantCulture, $"PRAGMA user_version = {Version}"));
        ReplaceQueries(connection);
        transaction.Commit();
    }

    /// <summary>Returns the file's schema version, or 0 if it has no tables yet.</summary>
    private static int CheckFormat(SqliteConnection connection)
    {
        long version = ReadNumber(connection, "PRAGMA user_version");
        bool isOurs = ReadNumber(connection, "PRAGMA application_id") == ApplicationId;
        bool isEmpty = ReadNumber(connection, "SELECT count(*) FROM sqlite_master") == 0;
        if (!isOurs && !isEmpty)
            throw new GrainStateFormatException($"'{connection.DataSource}' is another application's SQLite file.");
        if (version > Version)
            throw new GrainStateFormatException(
                $"'{connection.DataSource}' holds grain state of version {version}; this program knows versions up to {Version}.");
        return (int)version;
    }

    private static bool HasQueries(SqliteConnection connection)
    {
        using SqliteCommand command = connection.CreateCommand();
        command.CommandText = "SELECT QueryKey, QueryText FROM OrleansQuery";
        using SqliteDataReader rows = command.ExecuteReader();
        HashSet<KeyValuePair<string, string>> found = [];
        while (rows.Read())
            found.Add(KeyValuePair.Create(rows.GetString("QueryKey"), rows.GetString("QueryText")));
        return found.SetEquals(Scripts.Queries());
    }

    private static void ReplaceQueries(SqliteConnection connection)
    {
        Execute(connection, "DELETE FROM OrleansQuery");
        foreach ((string key, string text) in Scripts.Queries())
        {
            using SqliteCommand insert = connection.CreateCommand();
            insert.CommandText = "INSERT INTO OrleansQuery (QueryKey, QueryText) VALUES ($key, $text)";
            insert.Parameters.AddWithValue("$key", key);
            insert.Parameters.AddWithValue("$text", text);
            insert.ExecuteNonQuery();
        }
    }

    private static void Execute(SqliteConnection connection, string sql)
    {
        using SqliteCommand command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }

    private static long ReadNumber(SqliteConnection connection, string sql)
    {
        using SqliteCommand command = connection.CreateCommand();
        command.CommandText = sql;
        return (long)command.ExecuteScalar()!;
    }
}
