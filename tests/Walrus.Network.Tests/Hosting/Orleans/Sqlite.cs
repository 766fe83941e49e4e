using Microsoft.Data.Sqlite;

namespace Walrus.Hosting.Tests;

/// <summary>Runs SQL statements against SQLite files.</summary>
internal static class Sqlite
{
    public static void Execute(string file, string sql) => Run(file, sql, static command => command.ExecuteNonQuery());

    public static long ReadNumber(string file, string sql) => Run(file, sql, static command => (long)command.ExecuteScalar()!);

    private static T Run<T>(string file, string sql, Func<SqliteCommand, T> run)
    {
        using SqliteConnection connection = new(new SqliteConnectionStringBuilder { DataSource = file }.ConnectionString);
        connection.Open();
        using SqliteCommand command = connection.CreateCommand();
        command.CommandText = sql;
        return run(command);
    }
}
