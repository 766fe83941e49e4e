using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Failovers;

/// <summary>Runs a cluster under load while its database replaces the primary again and again.</summary>
[Suite(Suite.Failovers)]
[Collection(nameof(BusyClusterCollection))]
[Needs(Tool.Patroni, Tool.Postgres, Tool.Shell)]
public sealed class PatroniCampaign : IAsyncDisposable
{
    private const int Nodes = 4, Gateways = 2, Rounds = 3;

    private readonly PatroniDatabase _database = new();
    private readonly S3Cluster _cluster;
    private readonly FailoverJudge _judge;

    public PatroniCampaign()
    {
        _cluster = new S3Cluster(_database.ConnectionString, Nodes, Gateways);
        _judge = new FailoverJudge(_cluster, Nodes + Gateways);
    }

    private enum Fault { Switchover, Kill, Freeze }

    [Fact]
    public async Task A_cluster_survives_switchovers_kills_and_freezes_of_its_primary()
    {
        await _database.StartAsync();
        await _cluster.StartAllAsync();
        await _judge.UntilHealthyAsync(standbys: 2);
        await using ModelledLoad load = new(_cluster, Gateways);
        await load.StartAsync();
        await _judge.UntilServedAsync(load, load.Now);
        List<Failover> failovers = [];
        foreach (Fault fault in Enumerable.Repeat(Enum.GetValues<Fault>(), Rounds).SelectMany(static faults => faults))
            failovers.Add(await FailOverAsync(fault, load));
        FailoverJudge.Note(await load.VerifyAsync());
        FailoverJudge.CheckTimes(load, failovers);
        await _judge.CheckProcessesAsync(_database.ConnectionString);
        await CheckCommandsAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _judge.Dispose();
        await _cluster.DisposeAsync();
        await _database.DisposeAsync();
    }

    private async Task<Failover> FailOverAsync(Fault fault, ModelledLoad load)
    {
        (PatroniMember old, PatroniMember standby) = await _database.UntilSettledAsync();
        FailoverJudge.Note($"{fault} of {old.Name}");
        TimeSpan began = load.Now;
        Task causing = fault switch
        {
            Fault.Switchover => PatroniDatabase.SwitchOverAsync(old, standby),
            Fault.Kill => old.KillAsync(),
            _ => old.FreezeAsync(),
        };
        await _database.UntilReplacedAsync(old);
        TimeSpan writable = load.Now;
        await causing;
        TimeSpan served = await _judge.UntilServedAsync(load, writable);
        FailoverJudge.Note($"{standby.Name} confirmed a write after {writable - began}, and requests succeeded {served - writable} later");

        if (fault == Fault.Kill)
            old.Start();
        if (fault == Fault.Freeze)
        {
            // While its Patroni is frozen, the old primary believes that it still is one.
            await old.FreezePostgresAsync(false);
            await _judge.UntilServedAsync(load, load.Now + TimeSpan.FromSeconds(2));

            // This stands for the manual's watchdog. A Patroni that thaws can take the leader's key back, and so lose commits.
            await old.KillAsync();
            old.Start();
        }

        await _database.UntilSettledAsync();
        await _judge.UntilHealthyAsync(standbys: 2);
        return new Failover($"{fault}", began, writable, served, TimeSpan.FromSeconds(fault == Fault.Freeze ? 30 : 15));
    }

    private async Task CheckCommandsAsync()
    {
        CommandRun status = await _cluster.RunAsync("status");
        Assert.True(status.ExitCode == 0, status.Out + status.Error);
        Assert.Matches(@"standby +Commits wait for a standby, so nothing is lost .* db\d \(synchronous\)", status.Out);
        using TemporaryFolder folder = new();
        CommandRun genesis = await CommandRun.OfAsync(_cluster.Credentials, "cluster", "genesis", "--out", folder.Of("genesis.bin"));
        Assert.True(genesis.ExitCode == 0, genesis.Out + genesis.Error);
    }
}
