using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.OldData;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Recovery;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests a cluster whose database is lost, or replaced by an older one.</summary>
[Needs(Tool.Postgres)]
public sealed class ClusterRecoveryTests(PostgresServer postgres) : IAsyncDisposable
{
    private const int Gateway = HostedCluster.Nodes, OtherGateway = Gateway + 1;
    private const string Problem = "database_went_back";

    private HostedCluster _cluster = null!;
    private S3Users _users = null!;

    public async ValueTask DisposeAsync()
    {
        _users?.Dispose();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task An_older_dump_is_refused_by_every_gateway_until_the_right_database_returns()
    {
        await StartAsync(gateways: 2);
        using S3Users idle = new(_cluster.DataOf(OtherGateway));
        string other = await postgres.CopyDatabaseAsync(_cluster.Database);
        await _users.PutBothSizesAsync("later");

        await postgres.SwapDatabasesAsync(_cluster.Database, other);

        await Until("the idle gateway reports the loss", async () =>
        {
            Assert.Equal(HttpStatusCode.ServiceUnavailable, await idle.FindAsync("later-small"));
            return HasProblem(OtherGateway);
        });
        Assert.False(await _users.TryPutAsync("refused", S3Users.Small));
        await Until("every host reports the loss", () => Enumerable.Range(0, OtherGateway).All(HasProblem));
        await postgres.SwapDatabasesAsync(_cluster.Database, other);
        await Until("the cluster takes large objects again", () => _users.TryPutAsync("large", S3Users.Large));
        await Until("no host reports the loss", async () =>
            await idle.FindAsync("later-small") == HttpStatusCode.OK && !Enumerable.Range(0, OtherGateway + 1).Any(HasProblem));
        await _users.VerifyAsync();
    }

    [Fact]
    public async Task A_new_orderer_finds_a_loss_that_only_another_process_knows()
    {
        await StartAsync(gateways: 1);
        int[] hosts = [.. Enumerable.Range(0, OtherGateway)];
        string lost = JsonSerializer.Serialize(RecordDigest.Of(new JournalRecord(Position: 1_000_000, new byte[1])));
        foreach (int host in hosts)
            _cluster[host].Services.GetRequiredService<Witnesses>().Offer("ledger", _ => Task.FromResult<string?>(lost));
        ILedgerGrain orderer = _cluster[Gateway].Services.GetRequiredService<IGrainFactory>().GetGrain<ILedgerGrain>(0);

        await orderer.AsReference<Orleans.Core.Internal.IGrainManagementExtension>().DeactivateOnIdle();

        await Until(
            "the next orderer refuses, and reports the loss",
            async () => await Record.ExceptionAsync(orderer.GetHeadAsync) is not null && hosts.Any(HasProblem));
    }

    [Fact]
    public async Task A_complete_dump_raises_no_alarm()
    {
        await StartAsync(gateways: 1);
        await _cluster.StopAllAsync();

        _cluster.Database = await postgres.CopyDatabaseAsync(_cluster.Database);
        await _cluster.StartAllAsync();

        await _users.PutBothSizesAsync("later");
        await _users.VerifyAsync();
        Assert.Contains("\"postgres\"", await _cluster[Gateway].Gateway.GetTextAsync("/v1/network/status"), StringComparison.Ordinal);
        Assert.DoesNotContain(_cluster[Gateway].Log, static line => line.Contains(Problem, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_loss_that_only_an_absent_gateway_knows_stops_all_when_it_returns_and_the_flag_accepts_it()
    {
        await StartAsync(gateways: 2);
        using S3Users other = new(_cluster.DataOf(OtherGateway));
        await StopGatewayAsync(OtherGateway);
        await StopGatewayAsync(Gateway);
        Directory.Delete(_cluster.DataOf(OtherGateway), recursive: true);
        await _cluster.QueryAsync("DELETE FROM walrus_s3.commit_count WHERE process <> ''");
        await _cluster.StartAsync(OtherGateway);
        Assert.Equal(HttpStatusCode.OK, await other.FindAsync("first-small"));

        await _cluster.StartAsync(Gateway);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, await _users.FindAsync("first-small"));
        await Until("the other gateway refuses too", async () => await other.FindAsync("any") == HttpStatusCode.ServiceUnavailable);
        await StopGatewayAsync(Gateway);
        await _cluster.StartAsync(Gateway, "--ledger-was-restored");
        await _users.VerifyAsync();
        Assert.Equal(HttpStatusCode.OK, await other.FindAsync("first-small"));
    }

    [Fact]
    public async Task A_recovery_takes_a_newer_snapshot_sets_the_database_aside_and_reports_what_is_lost()
    {
        await StartAsync(gateways: 2);
        string older = await postgres.CopyDatabaseAsync(_cluster.Database);
        await _users.PutAsync("without-bytes", S3Users.Large);
        ObjectId erased = await FindNewestBlobAsync();
        await _users.PutBothSizesAsync("saved");
        await _users.ChangeSettingsAsync();
        await _users.Management.TakeSnapshotAsync(CancellationToken.None);
        await Service<BlobAccount>().SubmitAsync([new DeleteBlob(erased)], CancellationToken.None);
        DateTimeOffset beforeLoss = DateTimeOffset.UtcNow;
        await _users.PutAsync("lost", S3Users.Large);
        ObjectId orphan = await FindNewestBlobAsync();
        await postgres.SwapDatabasesAsync(_cluster.Database, older);

        RecoveryOutcome report = await _cluster.RecoverAsync();

        RecoveredCatalog names = report.Names!;
        Assert.Equal((0ul, 0), (report.Ledger!.LostBlocks, report.Silent.Length));
        Assert.Equal(2L, await _cluster.QueryAsync($"SELECT count(*) FROM {names.SetAside}.object"));
        Assert.InRange(beforeLoss, names.Lost!.From!.Value, names.Lost.Until);
        Assert.Equal([$"{S3Users.Bucket}/without-bytes"], names.KeysWithoutBytes!);
        Assert.InRange(names.HeldUntil!.Value - beforeLoss, TimeSpan.FromDays(7), TimeSpan.FromDays(7.1));
        Assert.Equal(HttpStatusCode.NotFound, await _users.FindAsync("lost"));
        Array.ForEach(["lost", "without-bytes"], _users.Forget);
        await _users.PutBothSizesAsync("later");
        await _users.VerifyAsync();
        Assert.Equal(
            await _cluster.QueryAsync("SELECT count(*) FROM walrus_s3.object"),
            await _cluster.QueryAsync("SELECT sum(items)::bigint FROM walrus_s3.object_usage"));
        await Until("an incident keeps the report", async () =>
            (await _cluster[Gateway].Gateway.GetTextAsync("/v1/network/history")).Contains("1 object lacks", StringComparison.Ordinal));

        await Until("maintenance has found the lost object's blob", async () => await IsHeldAsync(orphan) is not null);
        Assert.True(await IsHeldAsync(orphan));
        await _users.Management.ReleaseReplacedAsync(CancellationToken.None);
        Assert.False(await IsHeldAsync(orphan));
    }

    [Fact]
    public async Task A_gateway_with_a_new_folder_does_not_start_while_a_host_waits_for_the_right_database()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(5));
        await StartAsync(gateways: 1);
        string other = await postgres.CopyDatabaseAsync(_cluster.Database);
        await _users.PutBothSizesAsync("later");
        await WaitForCopiesAsync();
        await _cluster.StopAllAsync();
        Directory.Delete(_cluster.DataOf(Gateway), recursive: true);
        await postgres.SwapDatabasesAsync(_cluster.Database, other);
        Task waiting = _cluster.StartOrWaitAsync(0, limit.Token);
        using RecoveryBoard board = new(_cluster.Database, TimeProvider.System);
        await Until("the storage host waits", () => board.IsLossSignaledAsync(limit.Token));

        string refusal = await HostedServer.RefusalAsync(_cluster.ArgumentsOf(Gateway), _cluster.SettingsOf(Gateway));

        Assert.Contains(LossSignal.Meaning, refusal, StringComparison.Ordinal);
        await limit.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await postgres.SwapDatabasesAsync(_cluster.Database, other);
        await _cluster.StartAllAsync();
        await _users.VerifyAsync();
    }

    [Fact]
    public async Task A_gateway_that_was_absent_adds_its_writes_to_the_report_and_the_newer_database_can_return()
    {
        await StartAsync(gateways: 2);
        // A gateway that stops tells the others of its commits, so the test adds some that they have not seen.
        CommitGuard absent = _cluster[OtherGateway].Services.GetRequiredService<CommitGuard>();
        await StopGatewayAsync(OtherGateway);
        CommitCount unseen = new(new CommitSample(1000, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()), Earlier: []);
        absent.Learn(new CommitMark(Generation: 0, new Dictionary<string, CommitCount> { ["absent"] = unseen }));
        await absent.Saved;
        string other = await postgres.CopyDatabaseAsync(_cluster.Database);
        await _users.PutAsync("lost", S3Users.Large);
        await postgres.SwapDatabasesAsync(_cluster.Database, other);
        long reported = (await _cluster.RecoverAsync(absent: OtherGateway)).Names!.Lost!.Commits;

        await _cluster.StartAsync(OtherGateway);

        await Until("the report has grown", async () => await CountLostCommitsAsync() > reported);
        Assert.Equal(reported + 1000, await CountLostCommitsAsync());
        Assert.Equal(HttpStatusCode.NotFound, await _users.FindAsync("lost"));
        await _users.Management.TakeSnapshotAsync(CancellationToken.None);
        await postgres.SwapDatabasesAsync(_cluster.Database, other);
        Assert.Null((await _cluster.RecoverAsync(keepsNames: true)).Names!.Snapshot);
        await _users.VerifyAsync();
    }

    [Fact]
    public async Task The_restores_of_the_names_go_back_without_an_alarm()
    {
        await StartAsync(gateways: 1);
        await _users.Management.TakeSnapshotAsync(CancellationToken.None);
        string archive = Path.Combine(_cluster.DataOf(Gateway), "names.zip");
        await _cluster.QueryAsync("SELECT pg_advisory_xact_lock(hashtextextended('walrus s3 names', 0)); DROP SCHEMA walrus_s3 CASCADE");
        await Until("S3 reports the loss", async () => await _users.FindAsync("any") != HttpStatusCode.NotFound && HasProblem(Gateway));

        await _users.Management.RestoreAsync(CancellationToken.None);
        await _users.VerifyAsync();

        await RunAsync(Gateway, "backup", archive);
        await _users.TryPutAsync("dropped", S3Users.Small);
        await _cluster.StopAllAsync();
        await RunAsync(Gateway, "restore", archive, "--only", "names", "--replace");
        await _cluster.StartAllAsync();
        await _users.VerifyAsync();
        Assert.Equal(HttpStatusCode.NotFound, await _users.FindAsync("dropped"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restore_of_the_names_follows_a_loss_that_was_accepted_while_a_clock_was_ahead(bool hasDatabase)
    {
        await StartAsync(gateways: 1);
        string archive = Path.Combine(_cluster.DataOf(Gateway), "names.zip");
        await RunAsync(Gateway, "backup", archive);
        long nextYear = DateTimeOffset.UtcNow.AddYears(1).ToUnixTimeMilliseconds();
        await _cluster.QueryAsync($"UPDATE walrus_s3.commit_count SET commits = {nextYear} WHERE process = ''");
        await _users.TryPutAsync("dropped", S3Users.Small);
        await _cluster[Gateway].Services.GetRequiredService<CommitGuard>().Saved;
        await _cluster.StopAllAsync();
        if (!hasDatabase)
            await _cluster.QueryAsync("DROP SCHEMA walrus_s3 CASCADE");

        await RunAsync(Gateway, "restore", archive, "--only", "names", "--replace");
        await _cluster.StartAllAsync();

        Assert.Equal(HttpStatusCode.NotFound, await _users.FindAsync("dropped"));
        await _users.VerifyAsync();
    }

    [Fact]
    public async Task Later_restores_follow_a_restore_that_was_dated_by_a_clock_that_was_ahead()
    {
        await StartAsync(gateways: 1);
        string archive = Path.Combine(_cluster.DataOf(Gateway), "all.zip");
        await RunAsync(Gateway, "backup", archive);
        await _cluster.StopAllAsync();
        await File.WriteAllTextAsync(Path.Combine(_cluster.DataOf(Gateway), "last-restore"), $"{DateTimeOffset.UtcNow.AddYears(1):O}");
        await RunAsync(Gateway, "restore", archive, "--replace", "--discard-newer");
        await _cluster.StartAllAsync();
        await _users.VerifyAsync();
        await StopGatewayAsync(Gateway);
        await _cluster.StopAllAsync();

        // Neither the database nor this host knows how far the gateway has counted.
        await _cluster.QueryAsync("DROP SCHEMA walrus_s3 CASCADE");
        await RunAsync(0, "restore", archive, "--only", "names", "--replace");
        await _cluster.StartAllAsync();

        Assert.Equal(HttpStatusCode.OK, await _users.FindAsync("first-small"));
        await _users.VerifyAsync();
    }

    [Fact]
    public async Task The_flag_accepts_a_loss_after_a_restore_that_was_dated_by_a_clock_that_was_ahead()
    {
        await StartAsync(gateways: 1);
        await StopGatewayAsync(Gateway);
        await File.WriteAllTextAsync(Path.Combine(_cluster.DataOf(Gateway), "last-restore"), "2100-01-01T00:00:00Z");
        await _cluster.StartAsync(Gateway);
        await _users.PutAsync("second", S3Users.Small);
        await StopGatewayAsync(Gateway);
        await _cluster.QueryAsync("DELETE FROM walrus_s3.commit_count WHERE process <> ''");

        await _cluster.StartAsync(Gateway, "--ledger-was-restored");

        await _users.VerifyAsync();
    }

    [Fact]
    public async Task A_restore_warns_of_a_mark_that_it_cannot_read_and_goes_on()
    {
        await StartAsync(gateways: 1);
        string archive = Path.Combine(_cluster.DataOf(Gateway), "names.zip");
        await RunAsync(Gateway, "backup", archive);
        await StopGatewayAsync(Gateway);
        await _cluster.StopAllAsync();
        string[] marks = Directory.GetFiles(Path.Combine(_cluster.DataOf(Gateway), "checkpoints"), "s3-commits*");
        foreach (string mark in marks)
        {
            File.Delete(mark);
            File.CreateSymbolicLink(mark, mark);
        }

        CommandRun result = await RunAsync(Gateway, "restore", archive, "--only", "names", "--replace");

        Assert.Contains("Cannot read which of S3's commits this host has seen", result.Error, StringComparison.Ordinal);
        Array.ForEach(marks, File.Delete);
        await _cluster.StartAllAsync();
        await _users.VerifyAsync();
    }

    [Fact]
    public async Task The_steps_of_release_1_5_still_bring_back_every_object_of_the_last_snapshot()
    {
        await StartAsync(gateways: 1);
        await _users.ChangeSettingsAsync();
        await _users.Management.TakeSnapshotAsync(CancellationToken.None);
        await WaitForCopiesAsync();
        await _cluster.StopAllAsync();

        _cluster.Database = await postgres.CreateDatabaseAsync($"empty_{Guid.NewGuid():N}");
        string refusal = await HostedServer.RefusalAsync(_cluster.ArgumentsOf(0), _cluster.SettingsOf(0));
        Assert.StartsWith("The database has no ledger, but this host has the data of one.", refusal, StringComparison.Ordinal);
        await RunAsync(0, "restore", "--from-disks");
        const string Flag = "--ledger-was-restored";
        await Task.WhenAll(_cluster.StartAsync(0), _cluster.StartAsync(1, Flag), _cluster.StartAsync(Gateway, Flag));
        await _users.Management.RestoreAsync(CancellationToken.None);

        await _users.PutBothSizesAsync("second");
        await _users.VerifyAsync();
        await WaitForCopiesAsync();
    }

    [Fact]
    public async Task A_new_gateway_whose_clock_is_behind_gets_the_trusted_time_from_the_database()
    {
        _cluster = new HostedCluster(await postgres.CreateDatabaseAsync($"clock_{Guid.NewGuid():N}"), gateways: 1);
        await _cluster.StartAllAsync();
        string data = _cluster.DataOf(Gateway);
        await new S3Probe(data).CallAsync("PUT /photos");
        DateTimeOffset before = DateTimeOffset.UtcNow;
        await new S3Probe(data).CallAsync("PUT /photos/first", "first");
        await StopGatewayAsync(Gateway);
        Directory.Delete(data, recursive: true);
        ShiftedClock behind = new(TimeSpan.FromHours(-3));
        _cluster.Clocks[Gateway] = behind;

        await _cluster.StartAsync(Gateway);

        S3Probe root = new(data) { Clock = behind };
        await root.CallAsync("PUT /photos/second", "second");
        string modified = (await root.CallAsync("GET /photos?prefix=second")).ValueOf("LastModified");
        Assert.True(DateTimeOffset.Parse(modified, null) >= before, modified);
    }

    private T Service<T>() where T : notnull => _cluster[Gateway].Services.GetRequiredService<T>();

    private bool HasProblem(int host) =>
        _cluster[host].Services.GetRequiredService<HealthRegistry>().Check().Any(static active => active.Problem.Name == Problem);

    private async Task StartAsync(int gateways)
    {
        _cluster = new HostedCluster(await postgres.CreateDatabaseAsync($"lost_{Guid.NewGuid():N}"), gateways);
        await _cluster.StartAllAsync();
        _users = new S3Users(_cluster.DataOf(Gateway));
        await _users.CreateBucketAsync();
        await _users.PutBothSizesAsync("first");
    }

    private async Task<long> CountLostCommitsAsync()
    {
        using RecoveryBoard board = new(_cluster.Database, TimeProvider.System);
        return (await board.ReadAsync(CancellationToken.None)).State!.Report.Names!.Lost!.Commits;
    }

    private async Task StopGatewayAsync(int host)
    {
        CommitGuard guard = _cluster[host].Services.GetRequiredService<CommitGuard>();
        await _cluster[host].StopAsync();
        await guard.Saved;
    }

    private async Task<CommandRun> RunAsync(int host, params string[] command) =>
        (await RecoveryChecks.RunAsync([.. command, .. _cluster.ArgumentsOf(host)], _cluster.SettingsOf(host))).Succeeded();

    private async Task<ObjectId> FindNewestBlobAsync() => BcsFormat.FromBytes<ObjectId>(
        (byte[])(await _cluster.QueryAsync($"SELECT object_id FROM walrus_s3.blob WHERE bucket <> 0 AND live >= {S3Users.Large} "
            + "ORDER BY id DESC LIMIT 1"))!);

    /// <summary>Returns what the deleter would find out about a blob, or null if the blob has no row yet.</summary>
    private Task<bool?> IsHeldAsync(ObjectId blob) => Service<CatalogDatabase>().ReadAsync(
        async db => await db.FindBlobAsync(blob) is { } row ? (await db.FindUsesAsync([row.Id]))[0].IsHeld : (bool?)null);

    private async Task WaitForCopiesAsync()
    {
        const string Ready = "The ledger can be rebuilt without its database. 2 hosts have a current copy.";
        await _cluster[Gateway].Gateway.WaitForAsync("both hosts have a copy", static status => status.DescribeRecovery() == Ready);
        await _cluster[0].Services.GetRequiredService<LedgerReplica>().CatchUpAsync();
        await _cluster[0].Services.WaitForCopiesAsync(1);
    }
}
