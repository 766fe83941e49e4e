using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Client.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Maintenance;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.OldData;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Watching;

/// <summary>Tests that a production server destroys nothing because of its clock, and catches up after it was switched off.</summary>
[LinuxOnly]
public sealed class WrongClockTests : IAsyncDisposable
{
    private const string Photo = "/photos/first", Deed = "/vault/deed", Log = "/logs/today";

    private const string ExpireInAWeek = """
        <LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/><Expiration><Days>7</Days></Expiration>
            <AbortIncompleteMultipartUpload><DaysAfterInitiation>7</DaysAfterInitiation></AbortIncompleteMultipartUpload>
        </Rule></LifecycleConfiguration>
        """;

    private static readonly TimeSpan Day = TimeSpan.FromDays(1), Week = 7 * Day, Month = 30 * Day;

    private readonly MovableClock _clock = new();
    private readonly RecoverySite _site;
    private readonly SocketsHttpHandler _connections = new();
    private string _lockedVersion = "";

    public WrongClockTests() => _site = new RecoverySite { Clock = _clock };

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private S3Probe Root => new(_site.Data) { Clock = _clock };

    private S3Client Management => new(
        _connections, new Uri(Root.Variables["AWS_ENDPOINT_URL"]), Root.Variables["AWS_ACCESS_KEY_ID"],
        Root.Variables["AWS_SECRET_ACCESS_KEY"], _clock);

    private NetworkClock ServerClock => _site.Services.GetRequiredService<NetworkClock>();

    [Fact]
    public async Task A_start_with_a_fast_clock_ends_no_undo_period_lock_hold_or_upload()
    {
        DateTimeOffset moment = await FillAsync();

        await RestartAsync(error: 9 * Day);
        await PassProbationOfLedgerAsync();
        await AssertAllIsKeptAsync();
        await RestartAsync(error: 9 * Day);

        await AssertAllIsKeptAsync();
        await AssertPhotoComesBackAsync(moment);
    }

    [Fact]
    public async Task A_leap_while_the_server_runs_ends_nothing()
    {
        DateTimeOffset moment = await FillAsync();

        _clock.Error = 9 * Day;
        await PassProbationOfLedgerAsync();

        await AssertAllIsKeptAsync();
        await Management.SetUndoAsync("photos", Month, Test);
        await AssertPhotoComesBackAsync(moment);
    }

    [Fact]
    public async Task After_a_fast_clock_is_corrected_a_rewind_puts_what_it_has_dated_in_the_right_place()
    {
        await FillAsync();
        await Root.CallAsync("PUT /photos/report", "old");
        DateTimeOffset beforeLeap = _clock.GetUtcNow();
        _clock.Pass(TimeSpan.FromSeconds(1));
        await RestartAsync(error: 9 * Day);
        await Root.CallAsync("PUT /photos/report", "new");
        await Management.CreateBucketAsync("late", isPublic: false, Test, undo: Week);
        await Root.CallAsync("PUT /late/file", "late");
        await RestartAsync(error: TimeSpan.Zero);
        DateTimeOffset afterLeap = _clock.GetUtcNow();
        await MaintainAsync();
        await Root.DeleteAsync("/late/file");

        await RewindAsync("late", afterLeap);
        await RewindAsync("photos", afterLeap);
        Assert.Equal(("late", "new"), (await Root.CallAsync("GET /late/file"), await Root.CallAsync("GET /photos/report")));

        S3RewindBody rewind = await RewindAsync("photos", beforeLeap);
        Assert.Equal("old", await Root.CallAsync("GET /photos/report"));

        await RewindAsync("photos", rewind.Began);
        Assert.Equal("new", await Root.CallAsync("GET /photos/report"));
    }

    [Fact]
    public async Task The_trusted_time_comes_back_from_the_disks_although_the_ledger_has_the_wrong_one()
    {
        await FillAsync();
        await RestartAsync(error: 9 * Day);
        await PassProbationOfLedgerAsync();
        await Root.CallAsync("PUT /photos/large", new string('x', S3Users.Large));
        await _site.CrashAsync();
        _site.LoseDataFolder();

        (await _site.RunAsync("restore", "--from-disks")).Succeeded();
        await RestartAsync(error: 9 * Day);

        await AssertAllIsKeptAsync();
    }

    [Fact]
    public async Task A_server_that_was_off_for_a_month_starts_healthy_and_catches_up_after_six_hours_of_running()
    {
        await FillAsync();

        await RestartAsync(error: Month);
        NetworkStatusBody status = await WaitForNoticeAsync("for another 6");
        Assert.Equal("Healthy", status.Status);
        await PassProbationOfLedgerAsync();
        _clock.Pass(TimeSpan.FromHours(4));
        await AssertAllIsKeptAsync();
        await _site.RestartAsync();
        await WaitForNoticeAsync("for another 1");
        await PassProbationOfLedgerAsync();
        _clock.Pass(TimeSpan.FromHours(2));

        await Until("everything has expired", async () => await ListKeptAsync() is []);
        await _site.Gateway.WaitForAsync("the notice has ended", static status => status.Status == "Healthy" && FindNotice(status) is null);
    }

    [Fact]
    public async Task Periods_that_begin_while_the_clock_is_behind_last_as_long_as_others()
    {
        await FillAsync();
        DateTimeOffset moment = _clock.GetUtcNow();

        await RestartAsync(error: -Month);
        await Root.CallAsync("PUT /photos/second", "good");
        await Root.CallAsync("PUT /photos/second", "bad");
        await Root.CallAsync("PUT /logs/second", "entry");
        await Root.CallAsync("PUT /vault/second", "deed");
        await WaitForNoticeAsync("New objects get the trusted time");
        await RestartAsync(error: TimeSpan.FromMinutes(30));
        await Root.CallAsync("PUT /photos?tagging", "<Tagging><TagSet/></Tagging>", expected: HttpStatusCode.NoContent);
        await MaintainAsync();

        Assert.Equal(2, (await Root.CallAsync("GET /photos?versions&prefix=second")).ValuesOf("Version").Length);
        Assert.True(DateTimeOffset.Parse((await Root.CallAsync("GET /logs?prefix=second")).ValueOf("LastModified"), null) >= moment);
        string until = (await Root.CallAsync("GET /vault/second?retention")).ValueOf("RetainUntilDate");
        Assert.True(DateTimeOffset.Parse(until, null) >= moment + Week, until);
    }

    [Fact]
    public async Task The_operator_can_accept_a_clock_that_is_behind_but_not_one_that_is_ahead()
    {
        await FillAsync();
        await RestartAsync(error: Month);
        S3ClientException refusal = await Assert.ThrowsAsync<S3ClientException>(() => Management.AcceptClockAsync(Test));
        Assert.Contains("30 days ahead of", refusal.Message, StringComparison.Ordinal);
        await PassProbationOfLedgerAsync();
        _clock.Pass(Calendar.Probation);
        await MaintainAsync();
        await RestartAsync(error: -_clock.Passed);
        await WaitForNoticeAsync("walrus s3 accept-clock");

        CommandRun run = await HostedCommand.RunAsync("s3", "accept-clock", "--data", _site.Data);
        await _site.RestartAsync();
        await Root.CallAsync("PUT /logs/second", "entry");

        run.Succeeded();
        DateTimeOffset modified = DateTimeOffset.Parse((await Root.CallAsync("GET /logs?prefix=second")).ValueOf("LastModified"), null);
        Assert.Equal(_clock.GetUtcNow(), modified, TimeSpan.FromMinutes(5));
    }

    public async ValueTask DisposeAsync()
    {
        await _site.DisposeAsync();
        _connections.Dispose();
    }

    private static OutlookBody? FindNotice(NetworkStatusBody status) =>
        status.Outlook?.FirstOrDefault(static row => row.Name == OutlookBody.Clock);

    /// <summary>Stores one of each thing that ends within a week. Returns a moment at which the photo still existed.</summary>
    private async Task<DateTimeOffset> FillAsync()
    {
        await _site.RestartAsync();
        await Management.CreateBucketAsync("photos", isPublic: false, Test, undo: Week);
        await Root.CallAsync($"PUT {Photo}", "photo");

        await Root.CallAsync("PUT /vault", headers: new() { ["x-amz-bucket-object-lock-enabled"] = "true" });
        await Root.CallAsync("PUT /vault?object-lock", """
            <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>
                <Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>7</Days></DefaultRetention></Rule></ObjectLockConfiguration>
            """);
        await Management.SetUndoAsync("vault", Day, Test);
        await Root.CallAsync($"PUT {Deed}", "deed");
        _lockedVersion = (await Root.CallAsync("GET /vault?versions")).ValueOf("VersionId");
        await Root.DeleteAsync(Deed);

        await Root.CallAsync("PUT /logs");
        await Root.CallAsync("PUT /logs?lifecycle", ExpireInAWeek);
        await Root.CallAsync($"PUT {Log}", "entry");
        await Root.CallAsync("POST /logs/upload?uploads");
        DateTimeOffset moment = _clock.GetUtcNow();
        await Management.CreateHoldAsync("backup", Week, Test);
        await Root.DeleteAsync(Photo);
        return moment;
    }

    private async Task RestartAsync(TimeSpan error)
    {
        await _site.StopAsync();
        _clock.Error = error;
        await _site.RestartAsync();
    }

    /// <summary>Lets the minute pass after which the network's clock and the signatures follow the machine.</summary>
    private Task<TimeSpan> PassProbationOfLedgerAsync() => Until("the network's clock follows the machine", () =>
    {
        bool follows = ServerClock.Confirmed.Leap == TimeSpan.Zero && ServerClock.Machine.Leap == TimeSpan.Zero;
        _clock.Pass(follows ? TimeSpan.Zero : TimeSpan.FromSeconds(5));
        return follows;
    });

    private async Task MaintainAsync()
    {
        await Until("S3 serves requests", () => ServerClock.Calendar.IsResumed);
        await _site.Services.GetRequiredService<MaintenanceDriver>().SettleAsync(Test);
    }

    private Task<NetworkStatusBody> WaitForNoticeAsync(string words) => _site.Gateway.WaitForAsync(
        $"the status gives notice: {words}",
        status => FindNotice(status) is { Level: OutlookBody.Notice } row && row.Describe().Contains(words, StringComparison.Ordinal));

    private async Task<string[]> ListKeptAsync() =>
    [
        .. (await Root.CallAsync("GET /photos?versions&prefix=first")).ValuesOf("Version").Select(static _ => "photo"),
        .. (await Root.CallAsync("GET /vault?versions")).ValuesOf("Version").Select(static _ => "deed"),
        .. (await Root.CallAsync("GET /logs")).ValuesOf("Key"),
        .. (await Root.CallAsync("GET /logs?uploads")).ValuesOf("Key"),
        .. (await Management.GetStatusAsync(Test)).Holds?.Select(static hold => hold.Name) ?? [],
    ];

    private async Task AssertAllIsKeptAsync()
    {
        await MaintainAsync();
        Assert.Equal(["photo", "deed", "today", "upload", "backup"], await ListKeptAsync());

        string version = $"versionId={_lockedVersion}";
        S3ClientException refusal =
            await Assert.ThrowsAsync<S3ClientException>(() => Management.DeleteVersionAsync("vault", "deed", _lockedVersion, Test));
        Assert.Contains("compliance mode", refusal.Message, StringComparison.Ordinal);
        await Root.AssertDeniedAsync($"PUT {Deed}?retention&{version}", "<Retention/>");
    }

    private async Task<S3RewindBody> RewindAsync(string bucket, DateTimeOffset moment) =>
        await Management.ApplyRewindAsync(bucket, await Management.BeginRewindAsync(bucket, new S3RewindOrder(To: moment), Test), Test);

    private async Task AssertPhotoComesBackAsync(DateTimeOffset moment)
    {
        await RewindAsync("photos", moment);
        Assert.Equal("photo", await Root.CallAsync($"GET {Photo}"));
    }

    /// <summary>The clocks of a machine whose time of day can be wrong, and whose hours can pass at once. Its timers are real.</summary>
    private sealed class MovableClock : TimeProvider
    {
        private long _errorTicks, _passedTicks;

        public TimeSpan Error
        {
            get => new(Volatile.Read(ref _errorTicks));
            set => Volatile.Write(ref _errorTicks, value.Ticks);
        }

        public TimeSpan Passed => new(Volatile.Read(ref _passedTicks));

        public void Pass(TimeSpan time) => Interlocked.Add(ref _passedTicks, time.Ticks);

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Passed + Error;

        public override long GetTimestamp() => base.GetTimestamp() + (long)(Passed.TotalSeconds * TimestampFrequency);
    }
}
