using System.Security.Cryptography;
using Npgsql;
using Walrus.Storage.Postgres.Journals;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Pages;

namespace Walrus.System.Tests.Cluster.Failovers;

/// <summary>
/// A primary and its synchronous standby behind one name, as a Service of Kubernetes or a virtual address is. When the name moves, open
/// connections stay where they are. The cluster reads its password from a file.
/// </summary>
internal sealed class MovingDatabase : IAsyncDisposable
{
    private readonly PostgresServer _first = new();
    private readonly TemporaryFolder _folder = new();
    private readonly TestLink _name = new(target: 0);
    private PostgresStandbyServer? _second;
    private PgBouncerServer? _pooler;

    public string ConnectionString => _pooler?.ConnectionString
        ?? $"Host=127.0.0.1;Port={_name.Port};Username=walrus;Database=walrus;Passfile={PasswordFile}";

    private string PasswordFile => _folder.Of("pgpass");

    /// <param name="isPooled">Whether PgBouncer, with the manual's settings, stands between the cluster and the name.</param>
    public async Task StartAsync(bool isPooled)
    {
        _name.Target = new NpgsqlConnectionStringBuilder(await _first.GetConnectionStringAsync()).Port;
        await RunAsync("CREATE ROLE walrus LOGIN IN ROLE pg_monitor");
        await RunAsync("CREATE DATABASE walrus OWNER walrus");
        await RunAsync("CREATE TABLE probe ()");
        await TellPasswordAsync(await ChangePasswordAsync());
        await File.WriteAllLinesAsync(
            (string)(await RunAsync("SHOW hba_file"))!,
            ["host all walrus 127.0.0.1/32 scram-sha-256", "host all,replication postgres 127.0.0.1/32 trust"]);
        await RunAsync("ALTER SYSTEM SET synchronous_standby_names = '*'");
        await RunAsync("ALTER SYSTEM SET wal_retrieve_retry_interval = '200ms'");
        _second = await PostgresStandbyServer.StartAsync(_first);
        await RunAsync("SELECT pg_reload_conf()");
        string settings = ManualPage.Block("run/database.md", "PgBouncer", "ini");
        _pooler = isPooled ? await PgBouncerServer.StartAsync(ConnectionString, "session", settings) : null;
    }

    /// <param name="mode">A mode of <c>pg_ctl</c>, such as <c>smart</c>.</param>
    public Task StopAsync(string mode) => _first.StopAsync(mode);

    public Task StartAgainAsync() => _first.RestartAsync();

    /// <summary>Promotes the standby, and makes the old primary its standby. The name still leads to the old one.</summary>
    public async Task SwitchOverAsync()
    {
        await _first.StopAsync("fast");
        await _second!.PromoteAsync();
        await _first.RestartAsStandbyAsync(_second.Port);
    }

    public void MoveName() => _name.Target = _second!.Port;

    public async Task<string> ChangePasswordAsync()
    {
        string password = RandomNumberGenerator.GetHexString(32);
        await RunAsync($"ALTER ROLE walrus PASSWORD '{password}'");
        return password;
    }

    public async Task TellPasswordAsync(string password)
    {
        await File.WriteAllTextAsync($"{PasswordFile}.new", $"*:*:*:walrus:{password}\n");
        File.Move($"{PasswordFile}.new", PasswordFile, overwrite: true);
    }

    public Task EndSessionsAsync() => RunAsync("SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = 'walrus'");

    /// <summary>Returns once the server to which the name leads has confirmed a write.</summary>
    public Task WriteAsync() => RunAsync("INSERT INTO probe DEFAULT VALUES");

    public async ValueTask DisposeAsync()
    {
        if (_pooler is not null)
            await _pooler.DisposeAsync();
        await _name.DisposeAsync();
        if (_second is not null)
            await _second.DisposeAsync();
        await _first.DisposeAsync();
        _folder.Dispose();
    }

    private async Task<object?> RunAsync(string sql)
    {
        await using NpgsqlConnection admin = new($"Host=127.0.0.1;Port={_name.Target};Username=postgres;Pooling=false");
        await admin.OpenAsync();
        await using NpgsqlCommand command = PostgresSchema.Command(admin, sql);
        return await command.ExecuteScalarAsync();
    }
}
