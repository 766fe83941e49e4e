using System.Security.Cryptography;
using Npgsql;
using Walrus.Ledger.Founding;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres;
using Walrus.Storage.Postgres.Clusters;
using Walrus.Storage.Postgres.Failover;
using Walrus.Storage.Postgres.Journals;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.StorageServers;

/// <summary>Tests connection strings for a primary and its standby. The primary is behind a link that can fall silent or move.</summary>
[Needs(Tool.Postgres)]
public sealed class PostgresFailoverTests : IAsyncLifetime
{
    private const string ServerPort = "SELECT inet_server_port()";

    private static readonly ClusterSecret Secret = ClusterSecret.TryParse(Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)))!;

    private readonly PostgresServer _primary = new();
    private PostgresStandbyServer _standby = null!;
    private TestLink _link = null!;
    private int _primaryPort;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string StandbyFirst => Connection($"127.0.0.1:{_standby.Port},127.0.0.1:{_link.Port}");

    private string OneName => Connection($"127.0.0.1:{_link.Port}");

    public async ValueTask InitializeAsync()
    {
        _primaryPort = new NpgsqlConnectionStringBuilder(await _primary.GetConnectionStringAsync()).Port;
        _standby = await PostgresStandbyServer.StartAsync(_primary);
        _link = new TestLink(_primaryPort);
    }

    public async ValueTask DisposeAsync()
    {
        await _link.DisposeAsync();
        await _standby.DisposeAsync();
        await _primary.DisposeAsync();
    }

    [Fact]
    public async Task The_primary_is_used_whatever_the_connection_string_asks_for()
    {
        string[] targets = ["primary", "read-write", "any", "prefer-standby"];
        string[] connections =
        [
            StandbyFirst, .. targets.Select(target => $"{StandbyFirst};Target Session Attributes={target}"),
            $"{Connection($"127.0.0.1:{_link.Port}")};Target Session Attributes=primary",
        ];
        foreach (string connection in connections)
        {
            using PostgresPool pool = PostgresPool.Acquire(connection);
            Assert.Equal(_primaryPort, await QueryAsync(pool, ServerPort));
        }
    }

    [Fact]
    public async Task Sessions_with_a_silent_primary_end_once_it_is_replaced_and_it_is_not_used_when_it_returns()
    {
        using PostgresPool pool = PostgresPool.Acquire($"{StandbyFirst};Command Timeout=0;Timeout=0");
        await using NpgsqlConnection old = await pool.Source.OpenConnectionAsync(Cancel);
        await using NpgsqlCommand ask = new(ServerPort, old);

        _link.State = LinkState.Silent;
        Task hanging = ask.ExecuteScalarAsync(Cancel);
        Task<object?> connecting = QueryAsync(pool, ServerPort);
        await _standby.PromoteAsync();

        await Assert.ThrowsAsync<NpgsqlException>(() => hanging);
        Assert.Equal(_standby.Port, await connecting);
        _link.State = LinkState.Open;
        using PostgresPool later = PostgresPool.Acquire(Connection($"127.0.0.1:{_link.Port},127.0.0.1:{_standby.Port}"));
        await Until("a new pool uses the later timeline", async () => await TryQueryAsync(later, ServerPort) as int? == _standby.Port);
        Assert.Equal(_standby.Port, await QueryAsync(pool, ServerPort));
    }

    [Fact]
    public async Task The_journal_is_written_and_announced_on_the_new_primary()
    {
        await using PostgresLedgerJournal writer = new(StandbyFirst);
        await using PostgresLedgerJournal reader = new(StandbyFirst, new() { PollInterval = TimeSpan.FromMilliseconds(100) });
        using PostgresPool pool = PostgresPool.Acquire(StandbyFirst);
        Task following = reader.WaitForAppendAsync(0, Cancel).AsTask();
        await writer.AcquireWriterAsync(Cancel);
        await writer.AppendAsync(0, [Bytes.Of("a")], Cancel);
        await following;
        const string HasCaughtUp = "SELECT bool_and(flush_lsn = pg_current_wal_lsn()) FROM pg_stat_replication";
        await Until("the standby has the record", async () => await QueryAsync(pool, HasCaughtUp) is true);

        _link.State = LinkState.Silent;
        Task appending = writer.AppendAsync(1, [Bytes.Of("lost")], Cancel).AsTask();
        await _standby.PromoteAsync();

        await Assert.ThrowsAsync<JournalUnknownOutcomeException>(() => appending);
        const string Listens = "SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'LISTEN%' AND NOT pg_is_in_recovery()";
        await Until("the reader listens on the new primary", async () => await TryQueryAsync(pool, Listens) is 1L);
        Assert.Equal(1, await writer.AcquireWriterAsync(Cancel));
        Assert.Equal(2, await writer.AppendAsync(1, [Bytes.Of("b")], Cancel));
        await reader.WaitForAppendAsync(1, Cancel);
    }

    /// <summary>Otherwise a primary that has been replaced, but still runs, would soon be chosen instead.</summary>
    [Theory, InlineData("CONNECTION LIMIT 0"), InlineData("NOLOGIN")]
    public async Task A_primary_that_admits_no_more_sessions_still_answers_for_its_role(string restriction)
    {
        using PostgresPool admin = PostgresPool.Acquire(OneName);
        await QueryAsync(admin, "CREATE ROLE limited LOGIN");
        NpgsqlConnectionStringBuilder login = new($"{OneName};Username=limited;Pooling=false");
        await using HostProbe probe = new(login, login.Host!, keepsSession: true, TimeProvider.System);
        HostRole role = await probe.AskAsync(Cancel);

        await QueryAsync(admin, $"ALTER ROLE limited {restriction}");
        await Until("a new session is refused", async () => (role = await probe.AskAsync(Cancel)).Failure is PostgresException);

        Assert.Equal(1, role.Timeline);
    }

    [Fact]
    public async Task The_registry_avoids_a_primary_that_has_been_replaced()
    {
        await _standby.PromoteAsync();
        string oldFirst = Connection($"127.0.0.1:{_primaryPort},127.0.0.1:{_standby.Port}");

        await using (ClusterRegistry registry = new(oldFirst, Secret))
            await registry.ReadAsync(Cancel);

        using PostgresPool promoted = PostgresPool.Acquire(Connection($"127.0.0.1:{_standby.Port}"));
        Assert.Equal(1L, await QueryAsync(promoted, "SELECT count(*) FROM pg_namespace WHERE nspname LIKE 'walrus%'"));
    }

    [Fact]
    public async Task A_name_that_leads_to_a_standby_is_used_again_as_soon_as_it_leads_to_the_primary()
    {
        _link.Target = _standby.Port;
        using PostgresPool pool = PostgresPool.Acquire(OneName);
        await using ClusterRegistry registry = new(OneName, Secret);
        ClusterException refusal = await Assert.ThrowsAsync<ClusterException>(() => registry.ReadAsync(Cancel));
        Assert.Contains($"127.0.0.1:{_link.Port} is a standby", refusal.Message, StringComparison.Ordinal);

        _link.Target = _primaryPort;

        Assert.Equal(_primaryPort, await QueryAsync(pool, ServerPort));
    }

    [Fact, Needs(Tool.PgBouncer)]
    public async Task A_pooler_is_made_to_give_up_its_connections_with_a_standby()
    {
        _link.Target = _standby.Port;
        await using PgBouncerServer pooler = await PgBouncerServer.StartAsync($"{Connection("127.0.0.1")};Port={_link.Port}", "session");
        using PostgresPool pool = PostgresPool.Acquire(pooler.ConnectionString);
        Assert.Null(await TryQueryAsync(pool, ServerPort));

        _link.Target = _primaryPort;

        await Until("the primary is used", async () => await TryQueryAsync(pool, ServerPort) as int? == _primaryPort);
    }

    [Fact]
    public async Task Sessions_leave_a_running_primary_when_their_name_moves_to_its_successor_and_do_not_return()
    {
        using PostgresPool pool = PostgresPool.Acquire(OneName);
        Assert.Equal(_primaryPort, await QueryAsync(pool, ServerPort));
        await _standby.PromoteAsync();

        _link.Target = _standby.Port;
        await Until("the new primary is used", async () => await TryQueryAsync(pool, ServerPort) as int? == _standby.Port);

        _link.Target = _primaryPort;
        await using PostgresSource fresh = pool.CreateSessions();
        NpgsqlException refusal = await Assert.ThrowsAsync<NpgsqlException>(async () => await fresh.OpenConnectionAsync(Cancel));
        Assert.EndsWith("has been replaced", refusal.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_idle_process_lets_a_smart_shutdown_end_and_continues_after_it(bool hasOneName)
    {
        await using PostgresLedgerJournal journal = new(hasOneName ? OneName : StandbyFirst);
        await journal.AcquireWriterAsync(Cancel);
        await journal.AppendAsync(0, [Bytes.Of("a")], Cancel);
        await journal.FindAsync(0, Cancel);

        await _primary.StopAsync("smart");
        await _primary.RestartAsync();

        await journal.ReleaseWriterAsync();
        await Until("the journal is back", async () =>
            await Record.ExceptionAsync(() => journal.AcquireWriterAsync(Cancel).AsTask()) is null);
        Assert.Equal(2, await journal.AppendAsync(1, [Bytes.Of("b")], Cancel));
    }

    [Fact]
    public async Task Without_a_primary_the_error_says_what_each_host_is()
    {
        int closed = FreePorts.Take();
        using PostgresPool pool = PostgresPool.Acquire($"{Connection($"127.0.0.1,127.0.0.1:{_standby.Port}")};Port={closed}");
        NpgsqlException absent = await Assert.ThrowsAsync<NpgsqlException>(() => QueryAsync(pool, ServerPort));

        Assert.True(absent.IsTransient);
        Assert.Equal($"127.0.0.1:{closed},127.0.0.1:{_standby.Port}", pool.Server);
        Assert.Equal(
            $"no host is the primary (127.0.0.1:{closed}: Connection refused; 127.0.0.1:{_standby.Port} is a standby)", absent.Message);

        using PostgresPool stranger = PostgresPool.Acquire($"{StandbyFirst};Username=nobody");
        PostgresException refusal = await Assert.ThrowsAsync<PostgresException>(() => QueryAsync(stranger, ServerPort));
        Assert.Equal(PostgresErrorCodes.InvalidAuthorizationSpecification, refusal.SqlState);
    }

    private static string Connection(string hosts) => $"Host={hosts};Username=postgres;Database=postgres";

    private static Task<object?> QueryAsync(PostgresPool pool, string sql) => pool.QueryAsync(
        async connection =>
        {
            await using NpgsqlCommand command = PostgresSchema.Command(connection, sql);
            return await command.ExecuteScalarAsync(Cancel);
        },
        Timeout.InfiniteTimeSpan, TimeProvider.System, Cancel);

    private static async Task<object?> TryQueryAsync(PostgresPool pool, string sql)
    {
        try
        {
            return await QueryAsync(pool, sql);
        }
        catch (NpgsqlException)
        {
            return null;
        }
    }
}
