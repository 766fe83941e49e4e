using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Gateway.Administration;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Storage.Spooling;

namespace Walrus.Hosting.Process;

/// <summary>Puts the state of the parts of a process on its health board.</summary>
internal sealed class ProcessProblems(HealthBoard board, IReadOnlyList<string> faults, IServiceProvider services) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        LedgerReplica replica = services.GetRequiredService<LedgerReplica>();
        ClockWatch clock = services.GetRequiredService<ClockWatch>();
        board.Report(new Problem("node_not_started") { IsLogged = false }, faults.Count > 0 ? string.Join(' ', faults) : null);
        board.Watch(new Problem("ledger_stalled") { IsLogged = false }, () => replica.Trouble);
        board.Watch(new Problem("clock_wrong") { IsLogged = false }, () => clock.Trouble);
        if (services.GetService<GatewayDrain>() is { } drain)
            WatchGateway(drain, services.GetRequiredService<SpoolSpace>());
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private void WatchGateway(GatewayDrain drain, SpoolSpace spool)
    {
        board.Watch(
            new Problem("spool_full"),
            () => spool.IsDiskFull ? $"The disk of {spool.Folder} is full, so the gateway refuses uploads. Free some space." : null);
        board.Watch(
            new Problem("drained", Stops: ListenerRoles.Gateway | ListenerRoles.S3),
            () => drain.IsOn ? "An operator has drained this gateway. POST /admin/v1/gateway/resume puts it back into service." : null);
    }
}
