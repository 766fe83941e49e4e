using System.Net;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Network.Support.Server;
using Walrus.S3;
using Walrus.Storage.Postgres.Recovery;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Loses a cluster's database several times in a row, and compares each key with a model of what was acknowledged.</summary>
[Needs(Tool.Postgres)]
public sealed class RepeatedLossTests(PostgresServer postgres, ITestOutputHelper output) : IAsyncDisposable
{
    private const int Gateway = HostedCluster.Nodes, Losses = 4, Keys = 6, WritesPerLoss = 12;

    private readonly Random _random = new(TestSeed.Value);
    private readonly HttpClient _http = new();
    private readonly List<Write> _writes = [];
    private readonly List<LostCommits> _reported = [];
    private readonly List<string> _dumps = [];
    private HostedCluster _cluster = null!;
    private S3Users _users = null!;

    /// <summary>An acknowledged put, or a deletion if it has no content. The times are true ones.</summary>
    private sealed record Write(string Key, string? Content, string Version, bool IsLocked, DateTimeOffset Sent, DateTimeOffset Done);

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        _users?.Dispose();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Each_key_has_its_last_acknowledged_content_or_was_changed_within_a_reported_interval()
    {
        _cluster = new HostedCluster(await postgres.CreateDatabaseAsync($"again_{Guid.NewGuid():N}"), gateways: 1);
        await _cluster.StartAllAsync();
        _users = new S3Users(_cluster.DataOf(Gateway));
        await _users.CreateBucketAsync();
        await _users.EnableLocksAsync();
        await WriteAsync(isLocked: true);
        await _users.Management.TakeSnapshotAsync(CancellationToken.None);
        int[] minutesWrong = [10, -10, 0, 0];
        _random.Shuffle(minutesWrong.AsSpan(0, Losses - 1));
        int roundWithOldDump = _random.Next(1, Losses);

        foreach ((int round, int minutes) in minutesWrong.Index())
        {
            await WriteSomeAsync();
            _cluster.Clocks[Gateway] = new ShiftedClock(TimeSpan.FromMinutes(minutes));
            await LoseAndRecoverAsync(round == roundWithOldDump ? _random.Next(round) : ChooseDump());
            await AssertKeysAsync(hasAllLocks: false);
        }

        await WriteAsync(isLocked: true);
        S3LockedRestoreBody restored = await _users.Management.RestoreLockedAsync(new(), CancellationToken.None);

        Assert.Empty(restored.Renamed);
        await AssertKeysAsync(hasAllLocks: true);
        foreach (Write write in _writes.Where(static write => write.IsLocked))
            Assert.Equal(write.Content, await ReadAsync(write.Key, new() { ["versionId"] = write.Version }));
        Assert.Equal(_writes, _writes.DistinctBy(static write => write.Version[..16]).OrderBy(static write => write.Version));
    }

    /// <summary>Most rounds take no snapshot, so that several recoveries begin with the same one.</summary>
    private async Task WriteSomeAsync()
    {
        (int dumpAt, int snapshotAt) = (_random.Next(WritesPerLoss), _random.Next(3 * WritesPerLoss));
        for (int step = 0; step < WritesPerLoss; step++)
        {
            await WriteAsync(isLocked: _random.Next(3) == 0);
            if (step == dumpAt)
                _dumps.Add(await postgres.SaveDumpAsync(_cluster.Database));
            if (step == snapshotAt)
                await _users.Management.TakeSnapshotAsync(CancellationToken.None);
        }

        // A lock reaches the ledger, so no dump is complete.
        await WriteAsync(isLocked: true);
    }

    private int ChooseDump() => _random.Next(2) == 0 ? -1 : _random.Next(_dumps.Count);

    /// <param name="dump">The round whose dump is put back, or -1 for an empty database.</param>
    private async Task LoseAndRecoverAsync(int dump)
    {
        string replacement = await postgres.CreateDatabaseAsync($"next_{Guid.NewGuid():N}");
        if (dump >= 0)
            await postgres.LoadAsync(replacement, _dumps[dump]);

        // Orleans may end a running host that finds the members from before a recovery.
        bool stopsHosts = dump >= 0 && dump < _dumps.Count - 1;
        if (stopsHosts)
        {
            _cluster[Gateway].Services.GetRequiredService<S3Setup>().SavesAtStop = false;
            await _cluster.StopAllAsync();
        }

        await postgres.SwapDatabasesAsync(_cluster.Database, replacement);

        RecoveredCatalog names = (await _cluster.RecoverAsync(startsHosts: stopsHosts)).Names!;

        output.WriteLine($"Dump {dump}, snapshot of {names.Snapshot:u}: {names.DescribeLoss()}");
        Assert.Equal(0, names.ObjectsWithoutBytes);
        _reported.Add(names.Lost!);
    }

    private async Task AssertKeysAsync(bool hasAllLocks)
    {
        foreach (IGrouping<string, Write> history in _writes.GroupBy(static write => write.Key))
        {
            string? found = await ReadAsync(history.Key);
            Write? lastSure = history.LastOrDefault(write => (hasAllLocks && write.IsLocked) || !IsReported(write));
            IEnumerable<string?> allowed = history.SkipWhile(write => lastSure is not null && write != lastSure).Select(ContentOf);
            Assert.True(
                allowed.Contains(found) || (lastSure is null && found is null),
                $"{history.Key} has '{found}' after\n{string.Join('\n', history)}\nand the reports\n{string.Join('\n', _reported)}");
        }

        static string? ContentOf(Write write) => write.Content;
    }

    private bool IsReported(Write write) => _reported.Exists(lost => !(write.Done < lost.From) && write.Sent <= lost.Until);

    private async Task WriteAsync(bool isLocked)
    {
        string key = $"key-{_random.Next(Keys)}";
        string? content = isLocked || _random.Next(4) > 0 ? $"write {_writes.Count}" : null;
        byte[]? body = content is null ? null : Encoding.ASCII.GetBytes(content.PadRight(_random.Next(4) == 0 ? S3Users.Large : 0));
        DateTimeOffset sent = DateTimeOffset.UtcNow;
        using HttpResponseMessage response = await SendAsync(
            content is null ? HttpMethod.Delete : HttpMethod.Put, key, query: null, isLocked ? S3Users.CreateLockHeaders() : null, body);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        string version = response.Headers.GetValues("x-amz-version-id").Single();
        _writes.Add(new Write(key, content, version, isLocked, sent, DateTimeOffset.UtcNow));
    }

    private async Task<string?> ReadAsync(string key, Dictionary<string, string>? query = null)
    {
        using HttpResponseMessage response = await SendAsync(HttpMethod.Get, key, query, headers: null, body: null);
        string text = await response.Content.ReadAsStringAsync();
        Assert.True(response.StatusCode is HttpStatusCode.OK or HttpStatusCode.NotFound, text);
        return response.IsSuccessStatusCode ? text.TrimEnd() : null;
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string key, Dictionary<string, string>? query, Dictionary<string, string>? headers, byte[]? body)
    {
        Dictionary<string, string> root = new S3Probe(_cluster.DataOf(Gateway)).Variables;
        S3Signer signer =
            new(new Uri(root["AWS_ENDPOINT_URL"]), root["AWS_ACCESS_KEY_ID"], root["AWS_SECRET_ACCESS_KEY"], TimeProvider.System);
        using HttpRequestMessage request = signer.CreateRequest(method, $"/{S3Users.Bucket}/{key}", query, headers, body);
        return await _http.SendAsync(request);
    }
}
