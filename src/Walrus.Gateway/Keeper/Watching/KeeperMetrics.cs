using System.Diagnostics.Metrics;
using System.Numerics;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Walrus.Client.Watching;
using Walrus.Evm;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;

namespace Walrus.Gateway.Keeper.Watching;

/// <summary>Publishes the keeper's metrics and logs each of its transactions.</summary>
internal sealed partial class KeeperMetrics
{
    private readonly ILogger _logger;
    private readonly Counter<long> _transactions;

    public KeeperMetrics(IMeterFactory meters, ILogger<KeeperMetrics> logger)
    {
        _logger = logger;
        Meter meter = meters.Create(WalrusTelemetry.Name);
        _transactions = meter.CreateCounter<long>("walrus.keeper.transactions", "{transaction}", "The keeper's transactions in blocks.");
        meter.CreateObservableGauge(
            "walrus.keeper.balance", () => Measure(static view => (double)view.Balance), unit: null, "Wei in the keeper's account.");
        meter.CreateObservableGauge(
            "walrus.keeper.trust_left", () => Measure(TrustLeft), unit: null, "The part of the trusting period that is left.");
        meter.CreateObservableGauge("walrus.keeper.orders", CountOrders, "{order}", "Recent orders that name the keeper, by state.");
        meter.CreateObservableGauge("walrus.keeper.endowments", CountEndowments, "{endowment}", "Endowments that name the keeper.");
    }

    public KeeperReport? Report { get; set; }

    public void Count(string call, Receipt receipt)
    {
        string result = receipt.Succeeded ? "ok" : "reverted", hash = Hex.Of(receipt.Hash);
        _transactions.Add(1, new KeyValuePair<string, object?>("call", call), new KeyValuePair<string, object?>("result", result));
        LogMined(call, hash, result, receipt.Cost);
    }

    private static double TrustLeft(ChainView view) => (double)view.TrustLeft / view.Deployment.Terms.TrustingPeriod;

    private static Measurement<int> InState(string state, int count) => new(count, new KeyValuePair<string, object?>("state", state));

    private IEnumerable<Measurement<double>> Measure(Func<ChainView, double> read) => Report?.View is { } view ? [new(read(view))] : [];

    private IEnumerable<Measurement<int>> CountOrders() => Enum.GetValues<OrderProgress>().Select(progress => InState(
        JsonNamingPolicy.SnakeCaseLower.ConvertName($"{progress}"), Report?.Orders.Count(order => order.Progress == progress) ?? 0));

    private IEnumerable<Measurement<int>> CountEndowments() =>
    [
        InState("kept", Report?.Endowments.Count(static endowment => endowment.Obstacle is null) ?? 0),
        InState("not_kept", Report?.Endowments.Count(static endowment => endowment.Obstacle is not null) ?? 0),
    ];

    [LoggerMessage(1, LogLevel.Information, "The keeper's {Call} is in a block: {Hash}, {Result}, {Wei} wei.")]
    private partial void LogMined(string call, string hash, string result, BigInteger wei);
}
