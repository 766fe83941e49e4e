using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Watching;
using Walrus.Ledger;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Fees;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Runtime.Replication.Replica;

/// <summary>Publishes this process's view of the ledger as metrics. The gauges read the replica only when they are collected.</summary>
internal sealed class LedgerGauges(IMeterFactory meters, LedgerReplica replica, NetworkClock clock) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        Meter meter = meters.Create(WalrusTelemetry.Name);
        Observe(
            meter, "walrus.ledger.lag", "s",
            "Age of the last block that this process has executed; negative while the ledger is ahead of the clock.",
            machine => (clock.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds((long)machine.Head.Header.TimestampMs)).TotalSeconds);
        meter.CreateObservableGauge(
            "walrus.clock.leap", () => clock.Confirmed.Leap.TotalSeconds, "s",
            "How far the machine's clock is ahead of the time that this process uses, or behind it if negative; 0 while it is trusted.");
        Observe(meter, "walrus.epoch.number", "{epoch}", "The current epoch.", static machine => machine.Epoch.Value);
        Observe(meter, "walrus.epoch.overdue", "s", "Time since the next step of the epoch was due; 0 before.",
            machine => machine.EpochStatus.NextDeadline() is { } due ? Math.Max(0, (clock.GetUtcNow() - due).TotalSeconds) : 0);
        Observe(meter, "walrus.capacity.sold", "By", "Encoded bytes that are sold for the current epoch.", static machine =>
            machine.UsedCapacity);
        Observe(meter, "walrus.capacity.offered", "By", "Encoded bytes that may be sold for each epoch.", static machine =>
            machine.TotalCapacity);
        meter.CreateObservableGauge("walrus.epoch.phase", Phases, unit: null, "1 for the phase that the epoch is in, 0 for the others.");
        ObserveFees(meter);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private void ObserveFees(Meter meter)
    {
        ObserveFee("walrus.fee.store", "{frost}", "About what one store pays in fees.", static fees => fees.StoreFee);
        ObserveFee("walrus.fee.unit_price", "{frost}", "The price of a million units.", static fees => fees.UnitPrice);
        ObserveFee("walrus.fee.state_price", "{frost}", "The price of a million bytes of state.", static fees => fees.StatePrice);
        ObserveFee("walrus.fee.surge", "{times}", "The higher of both prices, as a multiple of the floor.",
            static fees => (double)Math.Max(fees.UnitPrice, fees.StatePrice) / fees.FloorPrice);
        ObserveFee("walrus.fee.block_use", "{share}", "The share of the budget for paying transactions that the last blocks used.",
            static fees => (double)fees.RecentUnits / fees.Budget);

        void ObserveFee(string name, string unit, string description, Func<FeeStatus, double> value) =>
            Observe(meter, name, unit, description, machine => machine.Fees is { IsCharged: true } fees ? value(fees) : 0);
    }

    private void Observe(Meter meter, string name, string unit, string description, Func<LedgerMachine, double> value) =>
        meter.CreateObservableGauge(
            name,
            () => HasStarted ? [new Measurement<double>(replica.Read(value))] : Array.Empty<Measurement<double>>(), unit, description);

    private IEnumerable<Measurement<int>> Phases()
    {
        if (!HasStarted)
            return [];
        EpochPhaseKind current = replica.Read(static machine => machine.EpochStatus.Phase.Kind);
        return Enum.GetValues<EpochPhaseKind>().Select(phase =>
            new Measurement<int>(phase == current ? 1 : 0, new KeyValuePair<string, object?>("phase", phase.ToString())));
    }

    /// <summary>Whether the genesis has been read. There is no state to measure before that.</summary>
    private bool HasStarted => replica.Position > 0;
}
