using System.Security.Cryptography;
using Npgsql;
using Walrus.Ledger.Founding;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Clusters;
using Walrus.Storage.Postgres.Journals;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.StorageServers.Journals;

/// <summary>
/// Checks that no record is acknowledged while the database's synchronous standby is down. These tests have their own server, because the
/// standby setting applies to the whole server.
/// </summary>
[Needs(Tool.Postgres)]
public sealed class PostgresStandbyTests(PostgresServer server) : IClassFixture<PostgresServer>, IAsyncLifetime
{
    private const string Waiting = "wait_event = 'SyncRep'";

    private static int _schemas;
    private readonly PostgresJournalOptions _options = new()
    {
        Schema = $"standby_{Interlocked.Increment(ref _schemas)}",
        AnswerPatience = TimeSpan.FromSeconds(2),
        LockPatience = TimeSpan.FromSeconds(1),
    };

    private string _connection = "";
    private NpgsqlDataSource _database = null!;
    private PostgresLedgerJournal _journal = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        string connection = await server.GetConnectionStringAsync();
        _database = NpgsqlDataSource.Create(connection);
        // This setting would hide the warning about a commit that the standby lacks.
        _connection = $"{connection};Application Name={_options.Schema};Options=-c client_min_messages=error";
        _journal = new PostgresLedgerJournal(_connection, _options);
        await _journal.AcquireWriterAsync(Cancel);
        await _journal.AppendAsync(0, [Bytes.Of("a")], Cancel);
        await RequireStandbyAsync("absent");
    }

    public async ValueTask DisposeAsync()
    {
        await RequireStandbyAsync("");
        await _journal.DisposeAsync();
        await _database.DisposeAsync();
    }

    [Fact]
    public async Task An_append_waits_for_the_standby_without_a_timeout()
    {
        (long head, Task<long> append) = await AppendUntilOneWaitsAsync();
        // Wait until the journal has checked on the slow append and found that the database is still working on it.
        while (!await IsAnyAsync("query LIKE '%clock_timestamp()%' AND state = 'idle'"))
            Assert.False(append.IsCompleted);
        Assert.True(await IsAnyAsync(Waiting));
        Assert.False(append.IsCompleted);
        await RequireStandbyAsync("");
        Assert.Equal(head + 1, await append);
    }

    [Fact]
    public async Task An_interrupted_commit_is_not_acknowledged_until_a_standby_has_the_record()
    {
        (long head, Task<long> append) = await AppendUntilOneWaitsAsync();
        await ExecuteAsync($"SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE {Waiting}");
        await Assert.ThrowsAsync<JournalUnknownOutcomeException>(() => append);
        IOException refused = await Assert.ThrowsAsync<IOException>(async () => await _journal.AcquireWriterAsync(Cancel));
        Assert.Contains("standby", refused.Message, StringComparison.Ordinal);
        await RequireStandbyAsync("");
        Assert.Equal(head + 1, await _journal.AcquireWriterAsync(Cancel));
        Assert.Equal(head + 2, await _journal.AppendAsync(head + 1, [Bytes.Of("c")], Cancel));
    }

    [Fact]
    public async Task The_registry_does_not_report_an_interrupted_commit_as_done()
    {
        await AppendUntilOneWaitsAsync();
        ClusterSecret secret = ClusterSecret.TryParse(Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)))!;
        await using ClusterRegistry registry = new(_connection, secret);
        Task creatingTables = registry.ReadAsync(Cancel);

        await Until("the commit is interrupted", async () =>
            await ExecuteAsync($"SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE {Waiting} AND query = 'COMMIT'") is true);

        ClusterException failure = await Assert.ThrowsAsync<ClusterException>(() => creatingTables);
        Assert.Contains("did not confirm the commit", failure.Message, StringComparison.Ordinal);
    }

    private async Task RequireStandbyAsync(string name)
    {
        await ExecuteAsync($"ALTER SYSTEM SET synchronous_standby_names = '{name}'");
        await ExecuteAsync("SELECT pg_reload_conf()");
    }

    /// <summary>Appends until an append waits for the standby, because the server takes a moment to apply the setting.</summary>
    private async Task<(long Head, Task<long> Append)> AppendUntilOneWaitsAsync()
    {
        for (long head = 1; ; head++)
        {
            Task<long> append = _journal.AppendAsync(head, [Bytes.Of($"{head}")], Cancel).AsTask();
            while (!append.IsCompleted)
            {
                if (await IsAnyAsync(Waiting))
                    return (head, append);
            }
            await append;
        }
    }

    /// <summary>Whether one of the journal's sessions is in this state.</summary>
    private async Task<bool> IsAnyAsync(string state) =>
        await ExecuteAsync($"SELECT count(*) FROM pg_stat_activity WHERE application_name = '{_options.Schema}' AND {state}") is > 0L;

    private async Task<object?> ExecuteAsync(string sql)
    {
#pragma warning disable CA2100 // The SQL comes from the test itself.
        await using NpgsqlCommand command = _database.CreateCommand(sql);
#pragma warning restore CA2100
        return await command.ExecuteScalarAsync(Cancel);
    }
}
