using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Npgsql;
using Walrus.Client.Json;
using Walrus.Support.Servers;
using Walrus.Support.Stores;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Failovers;

/// <summary>Takes the database away from four nodes and two gateways, and brings them back with <c>walrus cluster recover</c>.</summary>
[Suite(Suite.Failovers)]
[Needs(Tool.Postgres)]
[Collection(nameof(BusyClusterCollection))]
public sealed class LostDatabaseCampaign(ITestOutputHelper output) : IAsyncDisposable
{
    private const int Nodes = 4, Gateways = 2, Small = 1000, Large = 100_000;
    private const string Problem = "database_went_back";

    private static readonly int[] Processes = [.. Enumerable.Range(0, Nodes + Gateways)];

    private readonly PostgresServer _postgres = new();
    private readonly HttpClient _http = new();
    private S3Cluster _cluster = null!;

    /// <summary>A write that S3 has acknowledged, with the times of its request and its response.</summary>
    private sealed record Write(string Key, DateTimeOffset Sent, DateTimeOffset Acknowledged);

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _postgres.DisposeAsync();
        _http.Dispose();
    }

    [Fact]
    public async Task After_a_failover_to_a_lagging_standby_no_gateway_gives_a_wrong_answer_and_one_command_recovers()
    {
        NpgsqlConnectionStringBuilder database = new(await _postgres.CreateDatabaseAsync("walrus"));
        await using PostgresStandbyServer standby = await PostgresStandbyServer.StartAsync(_postgres);
        await StartAsync($"Host=127.0.0.1:{database.Port},127.0.0.1:{standby.Port};Username=postgres;Database=walrus");
        await PutAsync(0, "kept-large", Large);
        await PutAsync(1, "kept-small", Small);
        await PutAsync(1, "deleted", Large);
        await UntilReplicatedAsync(database.ConnectionString);

        // The second gateway stays idle, so it sees nothing of what the standby misses.
        await standby.StopAsync();
        List<Write> missed = [];
        for (int i = 0; i < 10; i++)
            missed.Add(await PutAsync(0, $"missed-{i}", i % 2 == 0 ? Small : Large));
        missed.Add(await WriteAsync(0, HttpMethod.Delete, "deleted"));
        (string blob, byte[] content) = await StoreBlobAsync();
        await _postgres.KillAsync();
        await standby.RestartAsync();
        await standby.PromoteAsync();

        await AssertRefusesUntilReportedAsync([.. missed.Select(static write => write.Key), "kept-small"]);
        Assert.Equal(content, await _http.GetByteArrayAsync(new Uri(_cluster.GatewayUrl(1), $"/v1/blobs/{blob}")));
        CommandRun plan = await RecoverAsync("--dry-run");
        Assert.Contains("Nothing was changed.", plan.Out, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await FindAsync(1, "kept-small"));

        JsonElement report = JsonElement.Parse((await RecoverAsync("--json")).Out);

        JsonElement s3 = report.GetProperty("s3");
        DateTimeOffset from = s3.GetProperty("lostFrom").GetDateTimeOffset(), until = s3.GetProperty("lostUntil").GetDateTimeOffset();
        TimeSpan excess = until - from - (missed[^1].Acknowledged - missed[0].Sent);
        output.WriteLine($"Timing: the reported interval is {excess.TotalSeconds:0.0} s wider than the missed writes\n{report}");
        Assert.All(missed, write => Assert.True(from <= write.Acknowledged && write.Sent <= until, $"{write}: {from} to {until}"));
        Assert.InRange(excess, TimeSpan.Zero, TimeSpan.FromMinutes(1));
        Assert.InRange(s3.GetProperty("lostCommits").GetInt64(), missed.Count, 10 * missed.Count);
        Assert.InRange(s3.GetProperty("heldBlobs").GetInt64(), 5, 20);
        Assert.Equal(0, report.GetProperty("ledger").GetProperty("lostBlocks").GetInt64());
        Assert.Equal(content, await _http.GetByteArrayAsync(new Uri(_cluster.GatewayUrl(1), $"/v1/blobs/{blob}")));
        Assert.Equal(HttpStatusCode.NotFound, await FindAsync(1, "missed-0"));
        await AssertWorksAsync("kept-large", "kept-small", "deleted");
        Assert.All(Processes, process => Assert.False(_cluster[process].HasExited));
    }

    [Fact]
    public async Task An_empty_database_is_recovered_although_hosts_restart_and_the_command_is_killed_in_each_phase()
    {
        string database = await _postgres.CreateDatabaseAsync("walrus");
        await StartAsync(database);
        await PutAsync(0, "kept-large", Large);
        await PutAsync(1, "kept-small", Small);
        await _cluster.ConnectS3(0).TakeSnapshotAsync(CancellationToken.None);
        Write missed = await PutAsync(1, "missed", Large);
        (string blob, byte[] content) = await StoreBlobAsync();
        await _postgres.SwapDatabasesAsync(database, await _postgres.CreateDatabaseAsync("empty"));

        await AssertRefusesUntilReportedAsync(["kept-small", "missed"]);
        foreach (int process in (int[])[0, 1, Nodes + 1])
        {
            await _cluster.CrashAsync(process);
            await Until("the host waits", () => _cluster[process].Errors.Any(static line => line.Contains("walrus cluster recover")));
        }

        await KillRecoveryAtAsync("is copying the ledger");
        await KillRecoveryAtAsync("The processes are stopping.");
        await KillRecoveryAtAsync("The processes are starting.");
        await Until("all are ready", async () => !(await Task.WhenAll(Processes.Select(_cluster.IsReadyAsync))).Contains(false));
        CommandRun run = await RecoverAsync("--json");

        JsonElement s3 = JsonElement.Parse(run.Out).GetProperty("s3");
        output.WriteLine(run.Out);
        Assert.InRange(missed.Acknowledged, s3.GetProperty("lostFrom").GetDateTimeOffset(), DateTimeOffset.MaxValue);
        Assert.InRange(missed.Sent, DateTimeOffset.MinValue, s3.GetProperty("lostUntil").GetDateTimeOffset());
        Assert.InRange(s3.GetProperty("lostCommits").GetInt64(), 1, 20);
        Assert.Equal(content, await _http.GetByteArrayAsync(new Uri(_cluster.GatewayUrl(0), $"/v1/blobs/{blob}")));
        await AssertWorksAsync("kept-large", "kept-small");
        Assert.All(Processes, process => Assert.False(_cluster[process].HasExited));
    }

    [Fact]
    public async Task An_upgrade_of_PostgreSQL_raises_no_alarm()
    {
        await StartAsync(await _postgres.CreateDatabaseAsync("walrus"));
        await PutAsync(0, "kept-large", Large);
        await PutAsync(1, "kept-small", Small);

        await _postgres.UpgradeAsync();

        await Until("S3 is back", async () => await FindAsync(0, "kept-large") == HttpStatusCode.OK);
        await Until("S3 is back", async () => await FindAsync(1, "kept-small") == HttpStatusCode.OK);
        await UntilHealthyAsync();
        await PutAsync(1, "later", Large);
        Assert.Contains("There is nothing to recover.", (await RecoverAsync()).Out, StringComparison.Ordinal);
        Assert.All(Processes, process => Assert.DoesNotContain(_cluster[process].Output, static line => line.Contains(Problem)));
    }

    private static byte[] ContentOf(string key, int length) => Bytes.Random(key.Sum(static letter => letter), length);

    private static Task<TimeSpan> UntilReplicatedAsync(string primary) => Until("the standby has everything", async () =>
    {
        await using var source = NpgsqlDataSource.Create(primary);
        await using NpgsqlCommand ask = source.CreateCommand("SELECT flush_lsn = pg_current_wal_flush_lsn() FROM pg_stat_replication");
        return await ask.ExecuteScalarAsync() is true;
    });

    private async Task StartAsync(string database)
    {
        _cluster = new S3Cluster(database, Nodes, Gateways);
        await _cluster.StartAllAsync();
        await _cluster.ConnectS3(0).CreateBucketAsync("photos", isPublic: false, CancellationToken.None);
    }

    private async Task<CommandRun> RecoverAsync(params string[] options)
    {
        long start = Stopwatch.GetTimestamp();
        CommandRun run = await CommandRun.OfAsync(_cluster.Credentials, ["cluster", "recover", .. options]);
        output.WriteLine($"Timing: recover {string.Join(' ', options)}: {Stopwatch.GetElapsedTime(start).TotalSeconds:0} s\n{run.Error}");
        Assert.True(run.ExitCode == 0, run.Error);
        return run;
    }

    private async Task KillRecoveryAtAsync(string sentence)
    {
        ProcessStartInfo start = new("dotnet", [Path.Combine(AppContext.BaseDirectory, "walrus.dll"), "cluster", "recover"])
        {
            RedirectStandardError = true,
        };
        foreach ((string name, string value) in _cluster.Credentials)
            start.Environment[name] = value;
        using Process command = Process.Start(start)!;
        List<string> said = [];
        while (!said.Exists(line => line.Contains(sentence, StringComparison.Ordinal)))
            said.Add(await command.StandardError.ReadLineAsync() ?? throw new InvalidOperationException(string.Join('\n', said)));
        command.Kill();
        await command.WaitForExitAsync();
    }

    /// <summary>Keeps reading from both gateways until both report the loss. Every answer must be 503.</summary>
    private Task<TimeSpan> AssertRefusesUntilReportedAsync(string[] keys) => Until("both gateways report the loss", async () =>
    {
        foreach (int gateway in (int[])[1, 0])
            Assert.All(await Task.WhenAll(keys.Select(key => FindAsync(gateway, key))), static status => Assert.Equal(503, (int)status));
        return (await ReadHealthAsync(0)).Contains(Problem) && (await ReadHealthAsync(1)).Contains(Problem);
    });

    private async Task AssertWorksAsync(params string[] keys)
    {
        foreach ((int index, string key) in keys.Index())
        {
            using HttpRequestMessage request = _cluster.SignerOf(index % Gateways).CreateRequest(HttpMethod.Get, $"/photos/{key}");
            using HttpResponseMessage response = await _http.SendAsync(request);
            Assert.Equal(ContentOf(key, key.EndsWith("small") ? Small : Large), await response.Content.ReadAsByteArrayAsync());
        }

        await PutAsync(0, "later-large", Large);
        await PutAsync(1, "later-small", Small);
        await UntilHealthyAsync();
        string history = "";
        Uri url = new(_cluster.GatewayUrl(0), "/v1/network/history");
        await Until("an incident has it", async () => (history = await _http.GetStringAsync(url)).Contains("S3 has lost"), () => history);
    }

    private async Task UntilHealthyAsync()
    {
        string status = "";
        await Until("the cluster is healthy", IsHealthyAsync, () => status);

        async Task<bool> IsHealthyAsync()
        {
            status = await _http.GetStringAsync(new Uri(_cluster.GatewayUrl(0), "/v1/network/status"));
            return ApiJson.Read<NetworkStatusBody>(JsonElement.Parse(status)).Status == NetworkStatusBody.Healthy;
        }
    }

    private async Task<string> ReadHealthAsync(int gateway)
    {
        using HttpResponseMessage response = await _http.GetAsync(new Uri(_cluster.GatewayUrl(gateway), "/health"));
        return await response.Content.ReadAsStringAsync();
    }

    private async Task<(string Blob, byte[] Content)> StoreBlobAsync()
    {
        byte[] content = ContentOf("blob", Large);
        using ByteArrayContent body = new(content);
        using HttpResponseMessage response = await _http.PutAsync(new Uri(_cluster.GatewayUrl(0), "/v1/blobs?epochs=1"), body);
        JsonElement stored = JsonElement.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync());
        return (stored.GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!, content);
    }

    private Task<Write> PutAsync(int gateway, string key, int length) => WriteAsync(gateway, HttpMethod.Put, key, ContentOf(key, length));

    private async Task<Write> WriteAsync(int gateway, HttpMethod method, string key, byte[]? body = null)
    {
        DateTimeOffset sent = DateTimeOffset.UtcNow;
        using HttpRequestMessage request = _cluster.SignerOf(gateway).CreateRequest(method, $"/photos/{key}", body: body);
        using HttpResponseMessage response = await _http.SendAsync(request);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        return new Write(key, sent, DateTimeOffset.UtcNow);
    }

    private async Task<HttpStatusCode> FindAsync(int gateway, string key)
    {
        using HttpRequestMessage request = _cluster.SignerOf(gateway).CreateRequest(HttpMethod.Get, $"/photos/{key}");
        using HttpResponseMessage response = await _http.SendAsync(request);
        return response.StatusCode;
    }
}
