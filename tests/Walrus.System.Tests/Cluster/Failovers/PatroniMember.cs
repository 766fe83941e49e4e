using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Npgsql;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Deployments;
using Walrus.System.Tests.Cluster.Pages;

namespace Walrus.System.Tests.Cluster.Failovers;

/// <summary>One machine of the database: Patroni and its PostgreSQL on loopback, with the configuration from the manual.</summary>
internal sealed class PatroniMember(string name, string folder, int etcdPort) : IAsyncDisposable
{
    public const string Page = "run/database.md", Password = "CHANGE-ME";

    private readonly int _apiPort = FreePorts.Take();
    private readonly ConcurrentQueue<string> _log = new();
    private Process? _patroni;

    public string Name => name;

    public int Port { get; } = FreePorts.Take();

    public string Configuration => Path.Combine(folder, $"{name}.yml");

    public IEnumerable<string> Log => _log;

    private string Data => Path.Combine(folder, name);

    private string PidFile => Path.Combine(Data, "postmaster.pid");

    public void Start()
    {
        File.WriteAllText(Configuration, Configure());
        _patroni = new Process
        {
            StartInfo = new ProcessStartInfo(ServerProcess.Find("patroni", "Patroni", []), [Configuration])
            {
                // PostgreSQL refuses to run as root.
                UserName = Environment.UserName == "root" ? "postgres" : "",
                WorkingDirectory = folder,
                Environment = { ["PATRONI_POSTGRESQL_PGPASS"] = $"{Data}.pgpass" },
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            },
        };
        _patroni.OutputDataReceived += (_, line) => _log.Enqueue($"{line.Data}");
        _patroni.ErrorDataReceived += (_, line) => _log.Enqueue($"{line.Data}");
        _patroni.Start();
        _patroni.BeginOutputReadLine();
        _patroni.BeginErrorReadLine();
    }

    /// <summary>Runs a statement as the superuser, and waits for its commit. Returns null if this member cannot run it now.</summary>
    public async Task<object?> TryAsync(string sql)
    {
        try
        {
            return await RunAsync(sql);
        }
        catch (NpgsqlException)
        {
            return null;
        }
    }

    public async Task<object?> RunAsync(string sql)
    {
        await using NpgsqlConnection connection = new(
            $"Host=127.0.0.1;Port={Port};Username=postgres;Password={Password};Pooling=false;Command Timeout=120");
        await connection.OpenAsync();
#pragma warning disable CA2100 // The SQL comes from the test itself.
        await using NpgsqlCommand command = new(sql, connection);
#pragma warning restore CA2100
        return await command.ExecuteScalarAsync();
    }

    /// <summary>Returns whether Patroni has recorded this member as the standby that it may promote.</summary>
    public async Task<bool> IsSynchronousStandbyAsync() =>
        (await ToolRun.OfAsync("curl", "-fs", "--noproxy", "*", "--max-time", "5", $"http://127.0.0.1:{_apiPort}/sync")).ExitCode == 0;

    /// <summary>Ends all processes without warning, as a power failure would.</summary>
    public async Task KillAsync()
    {
        FreezePatroni(true);
        await ServerProcess.RunAsync("kill", ["-KILL", .. await FreezePostgresAsync(true)]);
        EndPatroni();
        File.Delete(PidFile);
    }

    public async Task FreezeAsync()
    {
        FreezePatroni(true);
        await FreezePostgresAsync(true);
    }

    public void FreezePatroni(bool isFrozen) => Posix.SetFrozen(_patroni!.Id, isFrozen);

    /// <summary>Suspends or resumes PostgreSQL's processes, and returns their ids. Their sockets stay open.</summary>
    public async Task<string[]> FreezePostgresAsync(bool isFrozen)
    {
        // A running postmaster could start or reap a process after the list has been made.
        string postmaster = File.ReadLines(PidFile).First();
        Posix.SetFrozen(int.Parse(postmaster, CultureInfo.InvariantCulture), isFrozen: true);
        string[] all = [.. (await ServerProcess.RunAsync("pgrep", "-P", postmaster)).TrimEnd().Split('\n'), postmaster];
        await ServerProcess.RunAsync("kill", [isFrozen ? "-STOP" : "-CONT", .. all]);
        return all;
    }

    public async ValueTask DisposeAsync()
    {
        EndPatroni();
        if (!File.Exists(PidFile))
            return;
        await FreezePostgresAsync(false);
        await PostgresServer.RunAsUserAsync("pg_ctl", "-D", Data, "-w", "-s", "-m", "immediate", "stop");
    }

    private void EndPatroni()
    {
        _patroni?.Kill(entireProcessTree: true);
        // Waiting without a limit would also wait for PostgreSQL, which has inherited the output.
        Assert.True(_patroni?.WaitForExit(TimeSpan.FromMinutes(1)) != false, $"Patroni of {name} did not end.");
        _patroni?.Dispose();
        _patroni = null;
    }

    /// <summary>Moves the manual's configuration to loopback, and shortens its periods.</summary>
    private string Configure()
    {
        (string Old, string New)[] changes =
        [
            ("name: db1", $"name: {name}"),
            ("10.0.0.1:8008", $"127.0.0.1:{_apiPort}"),
            ("10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379", $"127.0.0.1:{etcdPort}"),
            ("10.0.0.1:5432", $"127.0.0.1:{Port}"),
            ("10.0.0.0/24", "127.0.0.1/32"),
            ("/var/lib/postgresql/15/walrus", Data),
            ("/usr/lib/postgresql/15/bin", Path.GetDirectoryName(PostgresServer.FindProgram("initdb"))!),
            ("  pg_hba:", "  parameters: {unix_socket_directories: '', shared_buffers: 32MB}\n  pg_hba:"),
            ("ttl: 30", "ttl: 12"),
            ("loop_wait: 10", "loop_wait: 2"),
            ("retry_timeout: 10", "retry_timeout: 5"),
            // Patroni would otherwise use this machine's watchdog device, which restarts the machine if Patroni is frozen.
            ("mode: required", "mode: 'off'"),
        ];
        string text = ManualPage.Block(Page, "Patroni", "yaml");
        foreach ((string old, string replacement) in changes)
        {
            Assert.Contains(old, text, StringComparison.Ordinal);
            text = text.Replace(old, replacement, StringComparison.Ordinal);
        }

        return text;
    }
}
