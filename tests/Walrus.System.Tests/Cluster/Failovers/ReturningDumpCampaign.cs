using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Failovers;

/// <summary>Puts a complete dump into an empty database, while four nodes and two gateways run under load.</summary>
[Suite(Suite.Failovers)]
[Needs(Tool.Postgres)]
[Collection(nameof(BusyClusterCollection))]
public sealed class ReturningDumpCampaign(ITestOutputHelper output) : IAsyncDisposable
{
    private const int Nodes = 4, Gateways = 2;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    private readonly PostgresServer _postgres = new();
    private S3Cluster _cluster = null!;

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _postgres.DisposeAsync();
    }

    [Fact]
    public async Task A_cluster_under_load_goes_on_with_a_dump_that_is_put_back_and_has_every_acknowledged_write()
    {
        string database = await _postgres.CreateDatabaseAsync("walrus"), lost = await _postgres.CreateDatabaseAsync("lost");
        _cluster = new S3Cluster(database, Nodes, Gateways);
        await _cluster.StartAllAsync();
        await using ModelledLoad load = new(_cluster, Gateways);
        await load.StartAsync();
        await UntilServedAsync(load, load.Now + TimeSpan.FromSeconds(5));

        // The dump is taken when the hosts no longer reach the database, so it is complete.
        await _postgres.SwapDatabasesAsync(database, lost);
        string dump = await _postgres.SaveDumpAsync(lost, "--format", "custom");
        await Until("every host reports the loss", () => Enumerable.Range(0, Nodes + Gateways).All(HasReportedLoss));
        await _postgres.RestoreAsync(database, dump);
        TimeSpan restored = load.Now;

        TimeSpan served = await UntilServedAsync(load, restored);
        await UntilServedAsync(load, restored + Limit);
        CommandRun recover = await CommandRun.OfAsync(_cluster.Credentials, "cluster", "recover");
        output.WriteLine(await load.VerifyAsync());
        Attempt? lastFailure = load.Attempts.Where(static attempt => !attempt.Succeeded).MaxBy(static attempt => attempt.Start);
        TimeSpan took = (lastFailure?.Start > served ? lastFailure.Start : served) - restored;
        Timing.Report("requests succeed after the dump is back", took, Limit);
        Assert.True(took <= Limit, $"{took}. The last failure was {lastFailure}.");
        Assert.True(recover.ExitCode == 0, recover.Error);
        Assert.Contains("There is nothing to recover.", recover.Out, StringComparison.Ordinal);
        Assert.All(Enumerable.Range(0, Nodes + Gateways), process => Assert.False(_cluster[process].HasExited));
    }

    private static async Task<TimeSpan> UntilServedAsync(ModelledLoad load, TimeSpan after)
    {
        await Until(
            "both gateways serve every kind of request", () => load.FindServedAfter(after) is not null,
            () => string.Join('\n', load.Attempts.TakeLast(30)));
        return load.FindServedAfter(after)!.Value;
    }

    private bool HasReportedLoss(int process) =>
        _cluster[process].Output.Any(static line => line.Contains("database_went_back", StringComparison.Ordinal));
}
