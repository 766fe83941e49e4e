using Microsoft.Data.Sqlite;

namespace Walrus.Network.Support.Hosting.Orleans;

/// <summary>Runs SQL statements against SQLite files.</summary>
internal static class Sqlite
{
    public static void Execute(string file, string sql) => Run(file, sql, static command => command.ExecuteNonQuery());

    public static long ReadNumber(string file, string sql) => Run(file, sql, static command => (long)command.ExecuteScalar()!);

    /// <summary>Creates a temporary folder that closes its databases on disposal, because Windows cannot delete open files.</summary>
    public static TemporaryFolder CreateFolder() => new()
    {
        BeforeDelete = static folder => Array.ForEach(Directory.GetFiles(folder, "*.db", SearchOption.AllDirectories), Close),
    };

    /// <summary>Closes the pooled connections to one file. Other tests in this process keep theirs.</summary>
    public static void Close(string file)
    {
        using SqliteConnection connection = Connect(file);
        SqliteConnection.ClearPool(connection);
    }

    private static SqliteConnection Connect(string file) => new(new SqliteConnectionStringBuilder { DataSource = file }.ConnectionString);

    private static T Run<T>(string file, string sql, Func<SqliteCommand, T> run)
    {
        using SqliteConnection connection = Connect(file);
        connection.Open();
        using SqliteCommand command = connection.CreateCommand();
        command.CommandText = sql;
        return run(command);
    }
}
