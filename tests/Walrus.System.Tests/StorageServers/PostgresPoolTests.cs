using Npgsql;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres;
using Walrus.Storage.Postgres.Journals;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.StorageServers;

/// <summary>Tests the connection pool on a dedicated server, because the tests count and exhaust its connections.</summary>
[Needs(Tool.Postgres)]
public sealed class PostgresPoolTests(PostgresPoolTests.OwnServer server) : IClassFixture<PostgresPoolTests.OwnServer>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task All_components_of_a_process_together_stay_within_its_pool_size()
    {
        string database = await server.CreateDatabaseAsync() + ";Maximum Pool Size=5";
        await using PostgresLedgerJournal journal = new(database);
        using PostgresPool orleans = PostgresPool.Acquire(database), s3 = PostgresPool.Acquire(database);
        Task following = journal.WaitForAppendAsync(0, Cancel).AsTask();
        await journal.AcquireWriterAsync(Cancel);
        await journal.AppendAsync(0, [Bytes.Of("a")], Cancel);
        await following;

        await Task.WhenAll(Enumerable.Range(0, 20).Select(async i =>
        {
            await journal.FindAsync(0, Cancel);
            await QueryAsync<object>((i % 2 == 0 ? orleans : s3).Source, "SELECT pg_sleep(0.02)");
        }));

        const string Sessions = "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND usesysid <> 0";
        await Until(
            "no check of the server adds its brief session",
            async () => await QueryAsync<long>(s3.Source, Sessions) is >= 3 and <= 5);
    }

    [Fact]
    public async Task The_pool_stays_open_until_its_last_handle_is_disposed()
    {
        string database = await server.CreateDatabaseAsync();
        PostgresPool first = PostgresPool.Acquire(database), last = PostgresPool.Acquire(database);
        first.Dispose();
        first.Dispose();
        Assert.Equal(1, await QueryAsync<int>(last.Source, "SELECT 1"));
        last.Dispose();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => QueryAsync<int>(last.Source, "SELECT 1"));
    }

    [Fact]
    public async Task The_server_closes_all_sessions_of_a_dead_client_within_15_seconds()
    {
        const string Seconds = """
            SELECT greatest(
                current_setting('tcp_keepalives_idle')::int
                    + current_setting('tcp_keepalives_interval')::int * current_setting('tcp_keepalives_count')::int,
                current_setting('tcp_user_timeout')::int / 1000)
            """;
        using PostgresPool pool = PostgresPool.Acquire(await server.CreateDatabaseAsync());
        await using PostgresSource unpooled = pool.CreateSessions();
        // The second query reuses a connection that was returned to the pool.
        foreach (PostgresSource source in new[] { pool.Source, pool.Source, unpooled })
            Assert.InRange(await QueryAsync<int>(source, Seconds), 1, 15);
    }

    [Theory]
    [InlineData("client_min_messages", "error", "warning")]
    [InlineData("synchronous_commit", "off", "on")]
    [InlineData("default_transaction_isolation", "serializable", "read committed")]
    [InlineData("standard_conforming_strings", "off", "on")]
    [InlineData("idle_session_timeout", "1min", "0")]
    [InlineData("session_replication_role", "replica", "origin")]
    public async Task A_setting_of_the_database_does_not_reach_our_sessions(string name, string value, string expected)
    {
        NpgsqlConnectionStringBuilder database = new(await server.CreateDatabaseAsync());
        using PostgresPool pool = PostgresPool.Acquire(database.ConnectionString);
        await QueryAsync<object>(pool.Source, $"ALTER DATABASE {database.Database} SET {name} = '{value}'");
        await using PostgresSource fresh = pool.CreateSessions();
        Assert.Equal(expected, await QueryAsync<string>(fresh, $"SHOW {name}"));
    }

    [Fact]
    public async Task A_pooled_session_keeps_its_settings_whatever_the_connection_string_says()
    {
        string database = await server.CreateDatabaseAsync();
        using PostgresPool pool = PostgresPool.Acquire($"{database};No Reset On Close=false;Options=-c synchronous_commit=off");
        for (int use = 0; use < 2; use++)
            Assert.Equal("on", await QueryAsync<string>(pool.Source, "SHOW synchronous_commit"));
    }

    [Fact]
    public async Task Sessions_that_began_read_only_end_when_the_database_takes_writes_again()
    {
        string database = await server.CreateDatabaseAsync(), name = new NpgsqlConnectionStringBuilder(database).Database!;
        using PostgresPool admin = PostgresPool.Acquire($"{database};Database=postgres"), pool = PostgresPool.Acquire(database);
        await QueryAsync<object>(admin.Source, $"ALTER DATABASE {name} SET default_transaction_read_only = on");
        await Assert.ThrowsAsync<PostgresException>(WriteAsync);

        await QueryAsync<object>(admin.Source, $"ALTER DATABASE {name} RESET default_transaction_read_only");

        await Until("a write succeeds", async () => await Record.ExceptionAsync(WriteAsync) is null);

        Task WriteAsync() => QueryAsync<object>(pool.Source, "CREATE TABLE IF NOT EXISTS written ()");
    }

    [Fact]
    public async Task A_server_that_begins_to_withhold_its_timeline_is_not_taken_for_a_replaced_one()
    {
        string database = await server.CreateDatabaseAsync();
        using PostgresPool admin = PostgresPool.Acquire(database), pool = PostgresPool.Acquire($"{database};Username=restricted");
        await QueryAsync<object>(admin.Source, "CREATE ROLE restricted LOGIN");
        await QueryAsync<int>(pool.Source, "SELECT 1");

        await QueryAsync<object>(admin.Source, "REVOKE EXECUTE ON FUNCTION pg_current_wal_lsn FROM PUBLIC");

        await using PostgresSource fresh = pool.CreateSessions();
        Assert.Equal(1, await QueryAsync<int>(fresh, "SELECT 1"));
    }

    [Fact]
    public async Task A_refused_login_is_reported_while_the_open_sessions_work()
    {
        string database = await server.CreateDatabaseAsync();
        using PostgresPool admin = PostgresPool.Acquire(database), pool = PostgresPool.Acquire($"{database};Username=dismissed");
        await QueryAsync<object>(admin.Source, "CREATE ROLE dismissed LOGIN");
        await QueryAsync<int>(pool.Source, "SELECT 1");

        await QueryAsync<object>(admin.Source, "ALTER ROLE dismissed NOLOGIN");
        await Until("the refusal is known", () => pool.Refusal is not null);
        Assert.Equal(1, await QueryAsync<int>(pool.Source, "SELECT 1"));

        await QueryAsync<object>(admin.Source, "ALTER ROLE dismissed LOGIN");
        await Until("the refusal is over", () => pool.Refusal is null);
    }

    [Fact]
    public async Task The_journal_can_connect_over_a_Unix_socket()
    {
        string database = await server.CreateDatabaseAsync();
        using PostgresPool tcp = PostgresPool.Acquire(database);
        string folder = await QueryAsync<string>(tcp.Source, "SHOW unix_socket_directories");
        await using PostgresLedgerJournal journal = new($"{database};Host={folder}");
        Assert.Equal(0, await journal.GetHeadAsync(Cancel));
        Assert.Equal(0, await journal.AcquireWriterAsync(Cancel));
    }

    [Fact]
    public async Task A_connection_shortage_is_reported_before_the_server_is_full()
    {
        string database = await server.CreateDatabaseAsync();
        using PostgresPool running = PostgresPool.Acquire(database + ";Maximum Pool Size=200");
        Assert.Null(await running.FindShortageAsync());

        using PostgresPool starting = PostgresPool.Acquire(database + ";Maximum Pool Size=100");
        string? shortage = await starting.FindShortageAsync();
        Assert.Matches(@"allows 297 connections, but .* may need 3\d\d\. Raise max_connections", shortage);
    }

    [Fact]
    public async Task The_connection_limit_error_suggests_a_fix()
    {
        string database = await server.CreateDatabaseAsync();
        using (PostgresPool owner = PostgresPool.Acquire(database))
            await QueryAsync<object>(owner.Source, "CREATE ROLE limited LOGIN CONNECTION LIMIT 0");
        await using PostgresLedgerJournal journal = new(database + ";Username=limited");
        IOException full = await Assert.ThrowsAsync<IOException>(() => journal.CheckConnectionAsync(Cancel));
        Assert.Matches("has no connection left .* needs up to 10. Raise max_connections", full.Message);
    }

    /// <summary>This test would hang if the journal used Npgsql's own cancellation, which waits for the server.</summary>
    [Fact]
    public async Task An_unresponsive_server_blocks_neither_a_reader_nor_the_writer()
    {
        NpgsqlConnectionStringBuilder database = new(await server.CreateDatabaseAsync());
        await using TestLink link = new(database.Port);
        database.Port = link.Port;
        await using PostgresLedgerJournal reader = new(database.ConnectionString);
        await using PostgresLedgerJournal writer = new(database.ConnectionString, new() { AnswerPatience = TimeSpan.FromSeconds(1) });
        await writer.AcquireWriterAsync(Cancel);
        await reader.GetHeadAsync(Cancel);

        link.State = LinkState.Silent;
        using CancellationTokenSource impatient = new(TimeSpan.FromMilliseconds(100));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await reader.GetHeadAsync(impatient.Token));
        await Assert.ThrowsAsync<JournalUnknownOutcomeException>(async () => await writer.AppendAsync(0, [Bytes.Of("a")], Cancel));
        await writer.ReleaseWriterAsync();
        IOException silence = await Assert.ThrowsAsync<IOException>(async () => await writer.GetHeadAsync(Cancel));
        Assert.Contains("did not respond within 2 s", silence.Message, StringComparison.Ordinal);
    }

    private static async Task<T> QueryAsync<T>(PostgresSource source, string sql)
    {
        await using NpgsqlConnection connection = await source.OpenConnectionAsync(Cancel);
        await using NpgsqlCommand command = PostgresSchema.Command(connection, sql);
        return (T)(await command.ExecuteScalarAsync(Cancel))!;
    }

    public sealed class OwnServer : IAsyncDisposable
    {
        private readonly PostgresServer _server = new();

        public Task<string> CreateDatabaseAsync() => _server.CreateDatabaseAsync($"pool_{Guid.NewGuid():N}");

        public ValueTask DisposeAsync() => _server.DisposeAsync();
    }
}
