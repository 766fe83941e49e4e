using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Failovers;

/// <summary>Runs a cluster under load through the ordinary work of a database's administrator. The cluster knows only one name.</summary>
[Suite(Suite.Failovers)]
[Collection(nameof(BusyClusterCollection))]
[Needs(Tool.PgBouncer, Tool.Postgres, Tool.Shell)]
public sealed class MaintenanceCampaign
{
    private const int Nodes = 2, Gateways = 2;
    private const string LoginRefused = "database_login_refused";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15), Delay = TimeSpan.FromSeconds(5);

    [Fact]
    public Task A_cluster_survives_the_maintenance_of_a_database_whose_name_moves() => RunAsync(isPooled: false);

    [Fact]
    public Task A_cluster_survives_the_maintenance_of_a_database_behind_PgBouncer() => RunAsync(isPooled: true);

    private static async Task RunAsync(bool isPooled)
    {
        await using MovingDatabase database = new();
        await database.StartAsync(isPooled);
        await using S3Cluster cluster = new(database.ConnectionString, Nodes, Gateways);
        using FailoverJudge judge = new(cluster, Nodes + Gateways);
        await cluster.StartAllAsync();
        await judge.UntilHealthyAsync(standbys: 1);
        await using ModelledLoad load = new(cluster, Gateways);
        await load.StartAsync();
        await judge.UntilServedAsync(load, load.Now);

        List<Failover> failovers =
        [
            await MeasureAsync("A restart", () => RestartAsync(database)),
            await MeasureAsync("A smart shutdown", () => ShutDownSmartlyAsync(database, load, isPooled)),
            await MeasureAsync("A changed password", () => ChangePasswordAsync(database, judge)),
            await MeasureAsync("A switchover", () => SwitchOverAsync(database, load)),
        ];

        FailoverJudge.Note(await load.VerifyAsync());
        FailoverJudge.CheckTimes(load, failovers);
        await judge.CheckProcessesAsync(database.ConnectionString, LoginRefused);

        async Task<Failover> MeasureAsync(string fault, Func<Task> cause)
        {
            TimeSpan began = load.Now;
            await cause();
            await database.WriteAsync();
            TimeSpan writable = load.Now, served = await judge.UntilServedAsync(load, writable);
            await judge.UntilHealthyAsync(standbys: 1);
            return new Failover(fault, began, writable, served, Limit);
        }
    }

    private static async Task RestartAsync(MovingDatabase database)
    {
        await database.StopAsync("fast");
        await database.StartAgainAsync();
    }

    /// <summary>PgBouncer keeps its own connections, so only a fast shutdown ends the wait, as after CloudNativePG's timeout.</summary>
    private static async Task ShutDownSmartlyAsync(MovingDatabase database, ModelledLoad load, bool isPooled)
    {
        TimeSpan began = load.Now;
        Task stopping = database.StopAsync("smart");
        if (isPooled)
        {
            await Until("the smart shutdown has had its time", () => load.Now > began + Delay);
            await database.StopAsync("fast");
        }

        await stopping;
        Assert.InRange(load.Now - began, TimeSpan.Zero, Limit);
        await database.StartAgainAsync();
    }

    private static async Task ChangePasswordAsync(MovingDatabase database, FailoverJudge judge)
    {
        string password = await database.ChangePasswordAsync();
        await judge.UntilReportedAsync(LoginRefused);
        await database.EndSessionsAsync();
        await database.TellPasswordAsync(password);
    }

    private static async Task SwitchOverAsync(MovingDatabase database, ModelledLoad load)
    {
        await database.SwitchOverAsync();
        TimeSpan switched = load.Now;
        await Until("the cluster has had time to connect to the standby", () => load.Now > switched + Delay);
        database.MoveName();
    }
}
