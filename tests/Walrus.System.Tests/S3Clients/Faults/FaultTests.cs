using Walrus.Client.Http;
using Walrus.System.Tests.S3Clients.Clients;
using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Faults;

/// <summary>Runs the fault tests with the gateway, database and nodes in one process, so they all crash together.</summary>
[Suite(Suite.S3Faults)]
[Needs(Tool.LatestS3Clients)]
public sealed class OneServerFaultTests() : FaultTests(new OneServer { Nodes = 4, Day = "4s" })
{
    protected override string[][] Victims => [[OneServer.Name]];

    protected override string[] GatewayDatabaseAndNodes => [OneServer.Name];
}

[Suite(Suite.S3Faults)]
[Needs(Tool.LatestS3Clients, Tool.Nginx, Tool.Postgres)]
public sealed class TwoGatewaysFaultTests() : FaultTests(new TwoGateways { Nodes = 4, SeparatesNodes = true, Day = "4s" })
{
    // Killing two of the four nodes breaks the quorum.
    protected override string[][] Victims =>
        [
            [TwoGateways.Database], ["node-0", "node-1"], ["gateway-0"], ["gateway-1", "node-2"],
            [TwoGateways.Database, "gateway-0", "node-3"],
        ];

    protected override string[] GatewayDatabaseAndNodes => [TwoGateways.Database, "node-0", "node-1", "gateway-1"];
}

/// <summary>Checks that objects survive process crashes. Each test uses its own network.</summary>
public abstract class FaultTests(Place place) : IAsyncLifetime
{
    private readonly Terminal _shell = new(place, prefersCurrent: true);

    /// <summary>Groups of processes that are killed at the same moment.</summary>
    protected abstract string[][] Victims { get; }

    protected abstract string[] GatewayDatabaseAndNodes { get; }

    [Fact]
    public async Task Random_crashes_during_ten_thousand_changes_lose_no_objects_and_leak_no_blobs()
    {
        Report($"{TestSeed.Variable}={TestSeed.Value}");
        Random dice = new(TestSeed.Value);
        string[][] rounds = [.. Enumerable.Range(0, 8).Select(round => Victims[round % Victims.Length])];
        dice.Shuffle(rounds);
        using ChangeLoad load = await ChangeLoad.CreateAsync(place, dice);

        foreach (string[] victims in rounds)
        {
            int keepersStart = load.Acknowledged + dice.Next(100, 700), kill = keepersStart + dice.Next(150);
            Task changing = load.RunAsync(changes: 1250);
            await WaitAsync(changing, () => load.Acknowledged >= keepersStart);
            Task<Exception?> keeping = Record.ExceptionAsync(() => place.AdvanceAsync(minutes: 10)).AsTask();
            await WaitAsync(changing, () => load.Acknowledged >= kill);
            Report($"{load}; keepers {(keeping.IsCompleted ? "done" : "at work")}");
            await CrashAsync(victims);
            await changing;
            Assert.True(await keeping is not { } failure || ConnectionFailure.IsBroken(failure), $"{await keeping}");
        }

        Report($"{load}");
        await load.AbortUploadsAsync();
        await load.WaitForLifecycleAsync();
        for (int minutes = 0; minutes < 60; minutes += 3)
            await place.AdvanceAsync(minutes: 3);
        Report("An hour has passed");
        Report(await BlobCensus.CheckAsync(place, await load.VerifyAsync(), await load.VerifyLocksAsync()));
    }

    [Fact]
    public async Task Every_file_that_rclone_uploads_during_a_crash_is_readable()
    {
        int files = Terminal.CampaignFiles * 5 / 2, largerFiles = files / 20;
        _shell.WriteTree(files - largerFiles);
        for (int index = 0; index < largerFiles; index++)
            _shell.WriteFile($"tree/larger/{index}", 70_000 + index);

        // Only the larger files need the nodes. One transfer starts with the largest files, and the others start with the smallest.
        using CancellationTokenSource stop = new();
        Task copying = _shell.RunAsync(
            "rclone copy -v --check-first --order-by size,mixed,75 --retries 10 --low-level-retries 20 tree s3:$BUCKET", stop.Token);
        try
        {
            await WaitAsync(copying, () => _shell.Lines.Count(IsCopied) >= files / 5);
            await CrashAsync(GatewayDatabaseAndNodes);
            await copying;
        }
        finally
        {
            await stop.CancelAsync();
        }

        // Each file must be copied only once. Otherwise, a retry by rclone could hide a lost file by uploading it again.
        Assert.Distinct(_shell.Lines.Where(IsCopied).Select(static line => line.Split(": ")[1]));
        await place.AdvanceAsync(minutes: 6);
        await _shell.RunAsync("rclone check --download tree s3:$BUCKET");
        Assert.Contains(_shell.Lines, line => line.EndsWith($" {files} matching files", StringComparison.Ordinal));

        static bool IsCopied(string line) => line.Contains(": Copied (", StringComparison.Ordinal);
    }

    public ValueTask InitializeAsync() => place.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        _shell.Dispose();
        await place.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    private async Task CrashAsync(string[] victims)
    {
        Report($"kill -9 {string.Join(' ', victims)}");
        await Task.WhenAll(victims.Select(place.KillAsync));
        foreach (string victim in victims)
            await place.StartAsync(victim);
    }

    private static async Task WaitAsync(Task work, Func<bool> hasProgressed)
    {
        await Until("the work has progressed", () => work.IsCompleted || hasProgressed(), limit: TimeSpan.FromMinutes(10));
        if (!work.IsCompleted)
            return;
        await work;
        Assert.Fail("The work ended before the processes were killed.");
    }

    private static void Report(string text) => TestContext.Current.TestOutputHelper!.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {text}");
}
