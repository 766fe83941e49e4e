using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using Walrus.Client.Health;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Administration;
using Walrus.Gateway.Payments;
using Walrus.Hosting.Parts;
using Walrus.Ledger;
using Walrus.Node.Lifecycle;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Following;
using Walrus.Runtime.Replication.Joining;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Spooling;

namespace Walrus.Hosting.Health;

/// <summary>Reports the problems of a process's components to its health registry.</summary>
internal sealed class ProcessProblems(
    HealthRegistry registry, LedgerReplica replica, NetworkClock time, ProcessParts parts, IServiceProvider services) : IHostedService
{
    // A gateway's account should have enough funds to store 100 GiB of encoded data for one epoch.
    private const ulong ReserveMiB = 100 << 10;
    private const double NearlySold = 0.9;

    /// <summary>Registers the services that monitor other components and report their problems.</summary>
    public static void Register(IServiceCollection services, ProcessParts parts)
    {
        services.AddSingleton(provider => Identify(parts, provider));
        services.AddHostedService<ProcessProblems>();
        services.AddSingleton<ColumnProblems>().AddJob<NetworkProblems>();
        if (parts.Nodes.Count > 0)
        {
            services.AddSingleton<RebuildMonitor>();
            services.AddJob<UnreadableProblem>().AddJob<NodeProblems>();
            services.AddSingleton(static provider => new LossReport(provider.GetRequiredService<UnreadableProblem>().ListBlobs));
        }

        services.AddSingleton<Expulsions>();
        services.AddSingleton<IncidentSources>().AddSingleton<IncidentFile>().AddSingleton<IncidentRecorder>().AddJob<HistoryJob>();
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        ClockWatch clock = services.GetRequiredService<ClockWatch>();
        registry.Report(Problems.NodeNotStarted, parts.Faults.Count > 0 ? string.Join(' ', parts.Faults) : null);
        registry.Report(Problems.S3Off, parts.S3Fault is { } fault ? $"S3 is off, so nothing extends its objects: {fault}." : null);
        registry.Report(Problems.S3RefillOff, parts.Spending.TreasuryFault);
        registry.Report(Problems.LedgerInMemory, parts.StateObstacle is { } obstacle
            ? $"The ledger's state is kept in memory until the next start. {obstacle}"
            : null);
        if (parts.State is { } state)
            registry.Watch(Problems.LedgerDiskFull, state.FindLackOfSpace);
        services.GetService<RebuildMonitor>()?.ReportTo(registry);
        CatchUpProblems.Watch(registry, replica);
        registry.Watch(Problems.UpgradeRequired, () => replica.RequiredUpgrade);
        registry.Watch(Problems.LedgerStalled, () => replica.RequiredUpgrade is null ? replica.Trouble : null);
        registry.Watch(Problems.ClockWrong, () => clock.Trouble);
        if (services.GetService<SnapshotCertifier>() is { } certifier)
            registry.Watch(Problems.SnapshotFailed, () => certifier.Failure);
        if (services.GetService<LedgerSources>() is { } sources)
        {
            registry.Watch(Problems.LedgerAhead, () => replica.Copier?.Dates.Trouble);
            registry.Watch(Problems.LedgerContact, () => replica.Copier is null ? null : sources.PartialFailure);
        }

        if (parts.Gateway is not null)
            WatchGateway();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static ProcessIdentity Identify(ProcessParts parts, IServiceProvider services)
    {
        object? instance = services.GetService<MeterProvider>()?.GetResource().Attributes
            .FirstOrDefault(static attribute => attribute.Key == "service.instance.id").Value;
        (string Name, bool IsOn)[] roles =
        [
            ("node", parts.Nodes.Count > 0), ("gateway", parts.Gateway is not null),
            ("s3", parts.S3 is not null), ("dashboard", parts.Dashboard is not null),
        ];
        Dictionary<string, Address> accounts = [];
        if (parts.Gateway is not null)
            accounts["gateway"] = parts.Account.Address;
        if (parts.S3 is { } s3)
            accounts["s3"] = s3.Setup.Key.Account.Address;
        IConfiguration settings = services.GetRequiredService<IConfiguration>();
        (string name, string? resource) = ProcessNames.Choose(
            instance as string ?? services.GetRequiredService<ILocalSiloDetails>().Name,
            settings["OTEL_SERVICE_NAME"], settings["OTEL_RESOURCE_ATTRIBUTES"]);
        return new ProcessIdentity(name, [.. from role in roles where role.IsOn select role.Name], accounts, resource);
    }

    private void WatchGateway()
    {
        (SpoolSpace spool, GatewayDrain drain) = (services.GetRequiredService<SpoolSpace>(), services.GetRequiredService<GatewayDrain>());
        ReadSettler settler = services.GetRequiredService<ReadSettler>();
        registry.Watch(
            Problems.SpoolFull,
            () => spool.IsDiskFull ? $"The disk of {spool.Folder} is full, so the gateway refuses uploads. Free some space." : null);
        registry.Watch(
            Problems.Drained,
            () => drain.IsOn ? "An operator has drained this gateway. POST /admin/v1/gateway/resume puts it back into service." : null);
        registry.Watch(Problems.GatewayFunds, () => Read(FindLowFunds));
        registry.Watch(Problems.CapacityLow, () => Read(FindLowCapacity));
        registry.Watch(Problems.ReadsUnsettled, () => settler.Failure is { } cause
            ? $"The gateway cannot settle paid reads: {cause.TrimEnd('.')}. It keeps trying."
            : null);
    }

    /// <summary>
    /// Runs a check against the ledger. Returns null while the process is catching up, and before the first committee, when prices and
    /// capacity are still unknown.
    /// </summary>
    private string? Read(Func<LedgerMachine, string?> find) =>
        replica.Position == 0 ? null : replica.Read(machine => machine.Epoch.Value == 0 || IsBehind(machine) ? null : find(machine));

    private bool IsBehind(LedgerMachine machine) =>
        replica.Trouble is null && time.GetUtcNow() - EpochDeadlines.At(machine.Head.Header.TimestampMs) > NetworkProblems.OldBlock;

    private string? FindLowFunds(LedgerMachine machine)
    {
        ulong balance = machine.FindAccount(parts.Account.Address)?.Balance ?? 0;
        return balance < ((UInt128)machine.Prices.Storage + machine.Prices.Write) * ReserveMiB
            ? $"The gateway's account has only {HumanText.Frost(balance)} left to pay for uploads. "
                + $"Fund it: walrus send-wal --to {parts.Account.Address} --amount 1000"
            : null;
    }

    private string? FindLowCapacity(LedgerMachine machine)
    {
        ulong used = machine.UsedCapacity - machine.CountReusableBytes(parts.S3?.Setup.Key.Account.Address);
        return used >= NearlySold * machine.TotalCapacity
            ? $"{HumanText.Size(used)} of the capacity of {HumanText.Size(machine.TotalCapacity)} is in use. {machine.AdviseOnCapacity()}"
            : null;
    }
}
