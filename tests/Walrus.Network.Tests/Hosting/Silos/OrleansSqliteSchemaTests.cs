using Microsoft.Data.Sqlite;
using Walrus.Hosting.Silos;
using Walrus.Network.Support.Hosting.Orleans;

namespace Walrus.Network.Tests.Hosting.Silos;

public sealed class OrleansSqliteSchemaTests : IDisposable
{
    private readonly TemporaryFolder _folder = Sqlite.CreateFolder();

    private string ConnectionString => new SqliteConnectionStringBuilder { DataSource = _folder.Of("a;b 'c'.db") }.ConnectionString;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Applying_the_schema_again_keeps_the_rows_and_replaces_the_queries()
    {
        OrleansSqliteSchema.Apply(ConnectionString);
        long queries = Read("SELECT count(*) FROM OrleansQuery");
        Read("INSERT INTO grain_state VALUES ('s', 't', 1, 2, '', x'00', 4) RETURNING 1");
        Read("UPDATE OrleansQuery SET QueryText = 'of an older program' RETURNING 1");
        Read("INSERT INTO OrleansQuery VALUES ('NoLongerKnown', '') RETURNING 1");

        OrleansSqliteSchema.Apply(ConnectionString);
        Assert.Equal(1, Read("SELECT count(*) FROM grain_state"));
        Assert.Equal(queries, Read("SELECT count(*) FROM OrleansQuery"));
        Assert.Equal(0, Read("SELECT count(*) FROM OrleansQuery WHERE QueryText = 'of an older program'"));
        Assert.Equal(OrleansSqliteSchema.Version, Read("PRAGMA user_version"));
    }

    [Fact, Scenario]
    public async Task The_schema_can_be_applied_to_a_new_file_concurrently()
    {
        // The race depends on timing, so repeat it with many files.
        for (int round = 0; round < 25; round++)
        {
            string file = new SqliteConnectionStringBuilder { DataSource = _folder.Of($"{round}.db") }.ConnectionString;
            await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(() => OrleansSqliteSchema.Apply(file))));
        }
    }

    [Fact]
    public void A_newer_schema_version_is_rejected_with_a_one_line_message_that_names_the_file()
    {
        OrleansSqliteSchema.Apply(ConnectionString);
        Read("PRAGMA user_version = 99; SELECT 1");
        GrainStateFormatException refused =
            Assert.Throws<GrainStateFormatException>(() => OrleansSqliteSchema.Apply(ConnectionString));
        Assert.Contains(_folder.Path, refused.Message, StringComparison.Ordinal);
        Assert.Contains("99", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', refused.Message);
    }

    [Fact]
    public void An_unrelated_database_is_rejected_and_not_modified()
    {
        Read("CREATE TABLE recipes (name TEXT); SELECT 1");
        Assert.Throws<GrainStateFormatException>(() => OrleansSqliteSchema.Apply(ConnectionString));
        Assert.Equal(1, Read("SELECT count(*) FROM sqlite_master"));
    }

    private long Read(string sql)
    {
        using SqliteConnection connection = new(ConnectionString);
        connection.Open();
        using SqliteCommand command = connection.CreateCommand();
        command.CommandText = sql;
        return (long)command.ExecuteScalar()!;
    }
}
