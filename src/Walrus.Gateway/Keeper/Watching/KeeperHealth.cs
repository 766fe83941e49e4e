using System.Numerics;
using Walrus.Client.Health;
using Walrus.Client.Text;
using Walrus.Evm;
using Walrus.Evm.Chains;
using Walrus.Gateway.Keeper.Indexing;
using Walrus.Gateway.Keeper.Work;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Gateway.Keeper.Watching;

/// <summary>Reports problems to <c>/health</c> after each round, and builds the report for the dashboard and the metrics.</summary>
internal sealed class KeeperHealth(
    Chain chain, KeeperSettings settings, ChainMonitor monitor, EscrowIndex index, Planner planner, ProcessAccount gateway,
    HealthRegistry registry, KeeperMetrics metrics)
{
    // The account should have enough gas for this many transactions.
    private const int GasReserve = 10;

    private const int EndowmentsNamed = 5;

    private readonly Problem _unreachable = new(Problems.KeeperChainUnreachable) { Grace = 3 * settings.Timeout };

    public KeeperReport Report { get; private set; } = new(chain.Name, settings.Key.Address, settings.Escrow);

    public string? RoundFailure { get; set; }

    public string? StoreFailure { get; set; }

    /// <summary>The reason for <see cref="Problems.KeeperFailing"/> as of the last update, or null if there is none.</summary>
    public string? Failure { get; private set; }

    /// <summary>Whether the network and chain clocks differed at the last update. Reading the chain again may resolve this.</summary>
    public bool AreClocksOff { get; private set; }

    public void Update()
    {
        string consequence = monitor.View is null ? " No endowment is renewed until the chain has been read once." : "";
        registry.Report(_unreachable, monitor.Failure is { } failure ? failure.Message + consequence : null);
        if (monitor.View is not { } view)
            return;
        Market market = planner.ReadMarket(view);
        var orders = index.Orders.Select(order => planner.Plan(order, market)).ToArray();
        var endowments = index.Endowments.Select(entry => (Entry: entry, entry.Terms)).Where(static known => known.Terms is not null)
            .Select(known => planner.Plan(known.Entry, known.Terms!, market)).ToArray();
        metrics.Report = Report = Report with
        {
            View = view with { FinalBlock = index.LastBlock },
            IsStale = monitor.Failure is not null,
            Orders = [.. orders.Select(static plan => plan.Report)],
            Endowments = [.. endowments.Select(static plan => plan.Report)],
        };

        BigInteger needed = orders.Select(static plan => plan.Job).Concat(endowments.Select(static plan => plan.Job))
            .Select(static job => job?.Cost ?? 0).Append(market.CostOfStoring(market.SizeOf(0), 1, market.Keeping.MaxEpochsAhead)).Max();
        registry.Report(Problems.KeeperWalLow, settings.Prices.Tokens.Length > 0 && market.Funds < needed
            ? $"The account {gateway.Account.Address} has {HumanText.Wal(market.Funds)}, and the keeper needs "
                + $"{HumanText.Wal(ulong.CreateSaturating(needed))}. Send WAL to it."
            : null);
        registry.Report(Problems.KeeperGasLow, view.Balance < GasReserve * market.GasCost
            ? $"The account {settings.Key.Address} has {view.Balance} wei, which pays for under {GasReserve} transactions. Fund it."
            : null);
        JudgeLightClient(view, market);
        JudgeCredit(market);
        AreClocksOff = monitor.Failure is null && !view.Client.IsFrozen && view.Balance >= market.GasCost && market.Obstacle is not null;
        Failure = RoundFailure ?? StoreFailure ?? (AreClocksOff ? $"No proof passes, because {market.Obstacle}." : null);
    }

    /// <summary>
    /// Reports endowments that will end early because of gas costs. Only endowments that are already renewed on credit count, so a brief
    /// spike in the gas price is not reported.
    /// </summary>
    private void JudgeCredit(Market market)
    {
        BigInteger[] ending =
        [
            .. from endowment in Report.Endowments
               where endowment.IsStrandedByGas && endowment.Terms.PaidUntil <= market.Now
               where endowment.LastsUntil <= market.Now + market.Lifetime
               orderby endowment.LastsUntil
               select endowment.Id,
        ];
        registry.Report(Problems.KeeperCreditEnding, ending.Length > 0
            ? $"Endowments will end with money left, because their rates do not cover today's gas: {ending.Length} in all, "
                + $"starting with number {string.Join(", ", ending.Take(EndowmentsNamed))}. `walrus status` shows the dates."
            : null);
    }

    /// <summary>Reports a frozen or expiring light client. The network's time is also used, because the chain may be unreachable.</summary>
    private void JudgeLightClient(ChainView view, Market market)
    {
        ulong left = view.Client.TrustedUntil - Math.Min(view.Client.TrustedUntil, market.Now);
        string name = $"The light client {view.Deployment.LightClient.Address}";
        registry.Report(Problems.LightClientFrozen, view.Client.IsFrozen
            ? $"{name} is frozen for good. Deploy a new one with `walrus evm deploy`."
            : null);
        registry.Report(Problems.LightClientExpiring, !view.Client.IsFrozen && left < view.Deployment.Terms.TrustingPeriod / 3
            ? $"{name} freezes in {left} s unless it is refreshed. {RoundFailure}".TrimEnd()
            : null);
    }
}
