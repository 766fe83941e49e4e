using System.Diagnostics;
using System.Globalization;
using Npgsql;
using Walrus.Storage;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Journals;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.StorageServers.Journals;

/// <summary>Tests the PostgreSQL journal on a dedicated server, because the tests crash the server and end its sessions.</summary>
[Needs(Tool.Postgres)]
public sealed class PostgresLedgerJournalTests(PostgresServer server) : LedgerJournalConformance, IClassFixture<PostgresServer>
{
    private static int _schemas;
    private readonly PostgresJournalOptions _options = new()
    {
        Schema = $"journal_{Interlocked.Increment(ref _schemas)}",
        PollInterval = TimeSpan.FromMilliseconds(5),
    };

    private string _connectionString = "";

    public override async ValueTask InitializeAsync()
    {
        _connectionString = await server.GetConnectionStringAsync();
        await base.InitializeAsync();
    }

    private protected override ILedgerJournal Create() => new PostgresLedgerJournal(_connectionString, _options);

    [Fact]
    public async Task A_second_writer_is_locked_out_until_the_first_is_closed()
    {
        await Journal.AcquireWriterAsync(Cancel);
        await Journal.AppendAsync(0, [Bytes.Of("a")], Cancel);
        await using ILedgerJournal second = Create();
        JournalLockedException error =
            await Assert.ThrowsAsync<JournalLockedException>(async () => await second.AcquireWriterAsync(Cancel));
        Assert.Contains(_options.Schema, error.Location, StringComparison.Ordinal);
        Assert.Equal([(0, "a")], await ReadAsync(second, 0));
        await Journal.DisposeAsync();
        Assert.Equal(1, await second.AcquireWriterAsync(Cancel));
        Assert.Equal(2, await second.AppendAsync(1, [Bytes.Of("b")], Cancel));
    }

    [Fact]
    public async Task A_writer_that_lost_its_session_cannot_append_until_it_reacquires_the_lock()
    {
        await Journal.AcquireWriterAsync(Cancel);
        await Journal.AppendAsync(0, [Bytes.Of("a")], Cancel);
        await server.EndSessionsAsync();
        await using ILedgerJournal second = Create();
        Assert.Equal(1, await second.AcquireWriterAsync(Cancel));
        Assert.Equal(2, await second.AppendAsync(1, [Bytes.Of("second's")], Cancel));
        JournalUnknownOutcomeException lost = await Assert.ThrowsAsync<JournalUnknownOutcomeException>(
            async () => await Journal.AppendAsync(1, [Bytes.Of("first's")], Cancel));
        Assert.Equal(1, lost.Position);
        await Assert.ThrowsAsync<JournalUnknownOutcomeException>(async () => await Journal.AppendAsync(1, [Bytes.Of("first's")], Cancel));
        await second.DisposeAsync();
        Assert.Equal(2, await Journal.AcquireWriterAsync(Cancel));
        Assert.Equal([(0, "a"), (1, "second's")], await ReadAsync(0));
        Assert.Equal(3, await Journal.AppendAsync(2, [Bytes.Of("b")], Cancel));
    }

    /// <summary>Simulates a frozen writer, whose connection stays open, with a link that discards all traffic.</summary>
    [Fact]
    public async Task An_unresponsive_writer_is_replaced_and_cannot_append_when_it_resumes()
    {
        NpgsqlConnectionStringBuilder connection = new(_connectionString);
        await using TestLink link = new(connection.Port);
        connection.Port = link.Port;
        PostgresJournalOptions options = _options with { SilenceLimit = TimeSpan.FromSeconds(3) };
        await using PostgresLedgerJournal frozen = new(connection.ConnectionString, options), successor = new(_connectionString, options);
        await frozen.AcquireWriterAsync(Cancel);
        await frozen.AppendAsync(0, [Bytes.Of("a")], Cancel);
        await Assert.ThrowsAsync<JournalLockedException>(async () => await successor.AcquireWriterAsync(Cancel));
        link.State = LinkState.Silent;
        Assert.Equal(1, await AcquireSoonAsync(successor));
        Assert.Equal(2, await successor.AppendAsync(1, [Bytes.Of("b")], Cancel));
        link.State = LinkState.Open;
        await Assert.ThrowsAsync<JournalUnknownOutcomeException>(async () => await frozen.AppendAsync(1, [Bytes.Of("c")], Cancel));
        Assert.Equal([(0, "a"), (1, "b")], await ReadAsync(successor, 0));
    }

    [Fact]
    public async Task An_idle_writer_keeps_its_lock()
    {
        PostgresJournalOptions options = _options with { SilenceLimit = TimeSpan.FromSeconds(3) };
        await using PostgresLedgerJournal idle = new(_connectionString, options), other = new(_connectionString, options);
        await idle.AcquireWriterAsync(Cancel);
        for (long begin = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(begin) < 2 * options.SilenceLimit;)
            await Assert.ThrowsAsync<JournalLockedException>(async () => await other.AcquireWriterAsync(Cancel));
        Assert.Equal(1, await idle.AppendAsync(0, [Bytes.Of("a")], Cancel));
    }

    [Fact]
    [Needs(Tool.PgBouncer)]
    public async Task A_pooler_that_shares_sessions_is_rejected()
    {
        await using PgBouncerServer pooler = await PgBouncerServer.StartAsync(_connectionString, "transaction");
        await using PostgresLedgerJournal journal = new(pooler.ConnectionString, _options);
        SharedSessionException refused = await Assert.ThrowsAsync<SharedSessionException>(() => journal.CheckConnectionAsync(Cancel));
        Assert.StartsWith("The ledger needs a direct connection or session mode", refused.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<SharedSessionException>(async () => await journal.AcquireWriterAsync(Cancel));
        Assert.Equal(0, await Journal.AcquireWriterAsync(Cancel));
    }

    [Fact]
    [Needs(Tool.PgBouncer)]
    public async Task A_pooler_in_session_mode_is_accepted()
    {
        await using PgBouncerServer pooler = await PgBouncerServer.StartAsync(_connectionString, "session");
        await using PostgresLedgerJournal journal = new(pooler.ConnectionString, _options);
        await journal.CheckConnectionAsync(Cancel);
        Assert.Equal(0, await journal.AcquireWriterAsync(Cancel));
        Assert.Equal(1, await journal.AppendAsync(0, [Bytes.Of("a")], Cancel));
        await Assert.ThrowsAsync<JournalLockedException>(async () => await Journal.AcquireWriterAsync(Cancel));
    }

    [Fact]
    public async Task A_writer_with_a_stale_head_gets_a_conflict_and_writes_nothing()
    {
        await Journal.AcquireWriterAsync(Cancel);
        await ExecuteAsync(
            $"INSERT INTO \"{_options.Schema}\".record VALUES (0, {unchecked((int)PostgresChain.Continue(0, 0, "x"u8))}, 'x')");
        JournalConflictException conflict = await Assert.ThrowsAsync<JournalConflictException>(
            async () => await Journal.AppendAsync(0, [Bytes.Of("a")], Cancel));
        Assert.Equal((0, 1), (conflict.Expected, conflict.Head));
        Assert.Equal(1, await Journal.AcquireWriterAsync(Cancel));
        Assert.Equal([(0, "x")], await ReadAsync(0));
    }

    [Fact]
    public async Task A_second_instance_sees_the_records_that_the_writer_appends()
    {
        await Journal.AcquireWriterAsync(Cancel);
        await using ILedgerJournal reader = Create();
        Task<List<string>> following = FollowAsync(reader, 20);
        for (int i = 0; i < 20; i++)
            await Journal.AppendAsync(i, [Bytes.Of($"{i}")], Cancel);
        Assert.Equal(Enumerable.Range(0, 20).Select(i => $"{i}"), await following);
    }

    [Theory]
    [InlineData("DELETE FROM \"{0}\".record WHERE position = 1", 1)]
    [InlineData("UPDATE \"{0}\".record SET bytes = 'z' WHERE position = 1", 1)]
    [InlineData("UPDATE \"{0}\".record SET chain = chain + 1 WHERE position = 2", 2)]
    [InlineData("UPDATE \"{0}\".record SET position = position + 10 WHERE position = 2", 2)]
    public async Task Damage_is_detected_by_readers_and_by_the_scrub(string damage, long position)
    {
        await using ILedgerJournal damaged = await DamageAsync(damage);
        JournalCorruptedException read = await Assert.ThrowsAsync<JournalCorruptedException>(() => ReadAsync(damaged, 0));
        JournalCorruptedException found =
            await Assert.ThrowsAsync<JournalCorruptedException>(async () => await damaged.FindAsync(position, Cancel));
        JournalCorruptedException scrubbed =
            await Assert.ThrowsAsync<JournalCorruptedException>(() => new JournalScrub(damaged).RunAsync(Cancel));
        Assert.Equal((position, position, position), (read.Offset, found.Offset, scrubbed.Offset));
    }

    [Theory]
    [InlineData("DELETE FROM \"{0}\".record WHERE position = 2")]
    [InlineData("UPDATE \"{0}\".record SET bytes = 'z' WHERE position = 3")]
    [InlineData("UPDATE \"{0}\".record SET chain = chain + 1 WHERE position = 3")]
    [InlineData("UPDATE \"{0}\".record SET position = position + 10 WHERE position = 3")]
    public async Task Damage_at_the_end_of_the_journal_is_detected_by_the_writer(string damage)
    {
        await using ILedgerJournal damaged = await DamageAsync(damage);
        await Assert.ThrowsAsync<JournalCorruptedException>(async () => await damaged.AcquireWriterAsync(Cancel));
    }

    /// <summary>
    /// Checks the server's TCP keepalives, which release the lock of a machine that lost power without closing its connections.
    /// </summary>
    [Fact]
    public async Task Keepalive_settings_detect_a_dead_writer_within_seconds()
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(_connectionString);
        await using NpgsqlConnection session = await source.OpenConnectionAsync(Cancel);
        await using NpgsqlCommand begin = PostgresSchema.Command(session, PostgresSchema.BeginSession);
        await begin.ExecuteNonQueryAsync(Cancel);
        // Read the values that are in effect on the server's socket, rather than the requested ones.
        await using NpgsqlCommand ask = PostgresSchema.Command(
            session,
            "SELECT current_setting(name)::int FROM unnest(ARRAY['tcp_keepalives_idle', "
                + "'tcp_keepalives_interval', 'tcp_keepalives_count', 'tcp_user_timeout']) name");
        List<int> settings = [];
        await using NpgsqlDataReader rows = await ask.ExecuteReaderAsync(Cancel);
        while (await rows.ReadAsync(Cancel))
            settings.Add(rows.GetInt32(0));
        Assert.InRange(settings[0] + settings[1] * settings[2], 1, 9);
        Assert.InRange(settings[3], 1, 9000);
    }

    [Fact]
    public async Task An_unknown_format_version_is_rejected()
    {
        await Journal.AcquireWriterAsync(Cancel);
        await Journal.DisposeAsync();
        await ExecuteAsync($"UPDATE \"{_options.Schema}\".format SET version = 9");
        await using ILedgerJournal other = Create();
        StorageFormatException error = await Assert.ThrowsAsync<StorageFormatException>(async () => await other.AcquireWriterAsync(Cancel));
        Assert.Contains("version 9", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Acknowledged_records_survive_a_server_crash()
    {
        await Journal.AcquireWriterAsync(Cancel);
        await Journal.AppendAsync(0, [Bytes.Of("a"), Bytes.Of("b")], Cancel);
        await server.CrashAndStartAsync();
        await Assert.ThrowsAsync<JournalUnknownOutcomeException>(async () => await Journal.AppendAsync(2, [Bytes.Of("c")], Cancel));
        Assert.Equal(2, await Journal.AcquireWriterAsync(Cancel));
        Assert.Equal([(0, "a"), (1, "b")], await ReadAsync(0));
    }

    [Fact]
    public async Task The_error_for_an_unreachable_database_includes_its_address_but_not_the_password()
    {
        await using var journal = new PostgresLedgerJournal("Host=127.0.0.1;Port=1;Username=u;Password=secret;Database=d;Timeout=2");
        IOException error = await Assert.ThrowsAsync<IOException>(async () => await journal.AcquireWriterAsync(Cancel));
        Assert.Contains("127.0.0.1:1/d", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<IOException>(async () => await journal.GetHeadAsync(Cancel));
        Assert.Throws<ArgumentException>(() => new PostgresLedgerJournal("Host=h", new PostgresJournalOptions { Schema = "a\"b" }));
    }

    private async Task<long> AcquireSoonAsync(PostgresLedgerJournal journal)
    {
        while (true)
        {
            try
            {
                return await journal.AcquireWriterAsync(Cancel);
            }
            catch (JournalLockedException)
            {
                Cancel.ThrowIfCancellationRequested();
            }
        }
    }

    private async Task<ILedgerJournal> DamageAsync(string damage)
    {
        await Journal.AcquireWriterAsync(Cancel);
        await Journal.AppendAsync(0, [Bytes.Of("a"), Bytes.Of("b"), Bytes.Of("c"), Bytes.Of("d")], Cancel);
        await Journal.DisposeAsync();
        await ExecuteAsync(string.Format(CultureInfo.InvariantCulture, damage, _options.Schema));
        return Create();
    }

    private async Task ExecuteAsync(string sql)
    {
        await using var source = NpgsqlDataSource.Create(_connectionString);
#pragma warning disable CA2100 // The SQL comes from the test itself.
        await using NpgsqlCommand command = source.CreateCommand(sql);
#pragma warning restore CA2100
        await command.ExecuteNonQueryAsync(Cancel);
    }
}
