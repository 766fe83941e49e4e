using System.Diagnostics;
using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Client.S3;

namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>
/// Runs random steps against a small server that is often full. The simulation uses only the server's public APIs and commands, and never
/// reads S3's database. The seed determines the steps but not their timing, so files are packed differently in each run.
/// </summary>
internal sealed class SpaceSimulation
{
    private readonly List<string> _history = [];
    private readonly Timeline _timeline = new();
    private readonly Site _site;
    private readonly Requests _requests;
    private readonly Clients _clients;
    private readonly BlobCensus _census;
    private readonly Restores _restores;
    private readonly SpaceChecks _space;

    private SpaceSimulation(int seed, Layout layout, Site site)
    {
        _site = site;
        _requests = new Requests(site);
        _clients = new Clients(seed, site, _requests, _timeline);
        _census = new BlobCensus(site, _requests, _timeline);
        _restores = new Restores(site, _requests, _clients, _timeline, _census);
        _space = new SpaceChecks(layout, site, _clients, _timeline, _census);
    }

    private string History => string.Join('\n', _history);

    /// <summary>
    /// Runs the steps generated from a seed, and returns a log of them. Uses one server on SQLite by default, or two gateways if an empty
    /// PostgreSQL database is given.
    /// </summary>
    public static async Task<string> RunAsync(int seed, string? database = null)
    {
        (Layout layout, List<Step> steps) = new Planner(seed).Draw();
        await using Site site = new(layout, database);
        SpaceSimulation simulation = new(seed, layout, site);
        if (await Record.ExceptionAsync(() => simulation.RunAsync(layout, steps)) is { } failure)
        {
            string title = $"Seed {seed} has failed on {(database is null ? "SQLite" : "PostgreSQL")}: {failure.Message}";
            Assert.Fail(string.Join('\n', [title, simulation.History, await simulation.DescribeAsync(), .. site.Log, failure.StackTrace]));
        }

        return simulation.History;
    }

    private static async Task<string> DoneAsync(Task work)
    {
        await work;
        return "done";
    }

    private async Task RunAsync(Layout layout, List<Step> steps)
    {
        _history.Add($"{layout}");
        await _site.StartAsync();
        await _requests.CreateBucketAsync(Layout.Photos, "compact");
        await _requests.CreateBucketAsync(Layout.Documents, "full");
        await _requests.CreateBucketAsync(Layout.Vault, layout.VaultEncoding);
        await _requests.CreateBucketAsync(Layout.Probes, "full");
        await _site.S3.TakeSnapshotAsync(CancellationToken.None);
        foreach (Step step in steps)
        {
            long start = Stopwatch.GetTimestamp();
            _history.Add($"  {_site.Now:MM-dd HH:mm} {step}");
            string outcome = await TakeAsync(step);
            int blobs = (await _census.ListBlobsAsync()).Length;
            S3StatusBody status = await _site.GetStatusAsync();
            long? free = status.FreeBytes + status.ReusableBytes;
            _history[^1] += $": {outcome} [{blobs} blobs, {free >> 10} KiB free, {Stopwatch.GetElapsedTime(start).TotalSeconds:0.0} s]";
        }
    }

    private Task<string> TakeAsync(Step step) => step switch
    {
        Step.SwitchEncoding change => _restores.SwitchEncodingAsync(change.Bucket),
        Step.Wait wait => DoneAsync(_site.WaitAsync(TimeSpan.FromMinutes(wait.Minutes))),
        Step.WaitDays wait => DoneAsync(WaitDaysAsync(wait.Days)),
        Step.StopNode node => DoneAsync(_site.StopNodeAsync(node.Index)),
        Step.StartNode => DoneAsync(_site.StartNodeAsync()),
        Step.Restart => DoneAsync(RestartAsync()),
        Step.Kill kill => KillAsync(kill),
        Step.Snapshot => _restores.TakeSnapshotAsync(),
        Step.BackUp backup => _restores.BackUpAsync(backup),
        Step.ReleaseHold => _restores.ReleaseHoldAsync(),
        Step.RestoreSnapshot => _restores.RestoreSnapshotAsync(),
        Step.RestoreArchive restore => _restores.RestoreArchiveAsync(restore),
        Step.CheckReads => DoneAsync(CheckReadsAsync()),
        Step.CheckSpace => CheckSpaceAsync(),
        Step.CheckIdle => _space.RequireRestAsync(),
        _ => ChangeAsync(step),
    };

    private async Task<string> ChangeAsync(Step step)
    {
        if (step is Step.Delete deletion)
            await _census.LocateAsync(deletion.Bucket);
        if (step is Step.Overwrite overwrite)
            await _census.LocateAsync(overwrite.Bucket);
        await SendAsync(step);
        return await _clients.SettleAsync();
    }

    private Task SendAsync(Step step) => step switch
    {
        Step.Put put => _clients.PutAsync(put),
        Step.Fill fill => _clients.FillAsync(fill),
        Step.Overwrite overwrite => _clients.OverwriteAsync(overwrite),
        Step.Copy copy => _clients.CopyAsync(copy),
        Step.Lock locking => _clients.LockAsync(locking),
        Step.Delete deletion => _clients.DeleteAsync(deletion),
        _ => throw new UnreachableException($"No client takes the step {step}."),
    };

    private async Task WaitDaysAsync(int days)
    {
        await _site.StartNodeAsync();
        for (int day = 0; day < days; day++)
            await _site.AdvanceAsync(TimeSpan.FromDays(1));
    }

    private async Task RestartAsync()
    {
        await _site.StopAsync();
        await _site.StartAsync();
    }

    private async Task<string> KillAsync(Step.Kill step)
    {
        await _site.StopAsync(withSnapshot: false);
        await using ServerProcessHandle process = await _site.First.StartProcessAsync();
        LedgerClient ledger = new(_site.First.Gateway);
        ulong last = (await ledger.GetInfoAsync()).HeadHeight + (ulong)step.Blocks;
        Task writing = SendAsync(step.During);
        Task waiting = _site.WaitAsync(TimeSpan.FromHours(2));
        await Until("the ledger has grown", async () => waiting.IsCompleted || (await ledger.GetInfoAsync()).HeadHeight >= last);
        _clients.ExpectsKill = true;
        await process.KillAsync();
        await writing;
        _clients.ExpectsKill = false;
        Exception? interruption = await Record.ExceptionAsync(() => waiting);
        Assert.True(interruption is null or HttpRequestException, $"{interruption}");

        await _site.StartAsync();
        string outcome = await _clients.SettleAsync();
        await CheckReadsAsync();

        // The clock may have jumped just before the server was killed. A real server would have run maintenance during the skipped time, so
        // let maintenance catch up now.
        await _site.WaitAsync(TimeSpan.FromSeconds(1));
        return outcome;
    }

    private Task CheckReadsAsync() => _requests.RequireReadsAsync(_timeline.Now.Intact, "acknowledged versions");

    private async Task<string> CheckSpaceAsync()
    {
        await _site.StartNodeAsync();
        HashSet<string?> held = await _restores.ListHeldBlobsAsync();
        await _site.WaitAsync(TimeSpan.FromHours(2));
        return await _space.RequireRoomAsync(held);
    }

    private async Task<string> DescribeAsync()
    {
        try
        {
            using HttpResponseMessage health = await _site.First.Gateway.GetAsync(new Uri("/health", UriKind.Relative));
            string status = JsonSerializer.Serialize(await _site.GetStatusAsync(), S3Json.Default.S3StatusBody);
            return $"Status: {status}\nHealth: {await health.Content.ReadAsStringAsync()}";
        }
        catch (Exception ex) when (ex is S3ClientException or HttpRequestException)
        {
            return $"S3 has no status: {ex.Message}";
        }
    }
}
