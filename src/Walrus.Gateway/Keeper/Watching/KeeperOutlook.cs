using System.Globalization;
using System.Numerics;
using Walrus.Client.Text;
using Walrus.Evm;
using Walrus.Gateway.Keeper.Work;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Gateway.Keeper.Watching;

/// <summary>Reports when the keeper's WAL and gas will run out, how much payment it has forfeited, and which endowments end next.</summary>
internal sealed class KeeperOutlook(KeeperSettings settings, KeeperHealth health, Planner planner, ProcessAccount gateway) : IOutlookSource
{
    private const int EndowmentsShown = 5;
    private const double WeiPerCoin = 1e18;

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken)
    {
        if (health.Report is not { View: { } view } report)
            return ValueTask.FromResult<IReadOnlyList<OutlookEntry>>([]);

        Market market = planner.ReadMarket(view);
        EndowmentReport[] stored = [.. report.Endowments.Where(static endowment => endowment.StoredUntil is not null)];
        IEnumerable<EndowmentReport> next = stored
            .OrderBy(static endowment => endowment.ClaimObstacle is null)
            .ThenByDescending(static endowment => endowment.IsStrandedByGas)
            .ThenBy(static endowment => endowment.LastsUntil)
            .Take(EndowmentsShown);
        return ValueTask.FromResult<IReadOnlyList<OutlookEntry>>(
            [DescribeWal(stored, market), DescribeGas(report.Endowments, market), .. next.Select(Describe)]);
    }

    private OutlookEntry DescribeWal(EndowmentReport[] stored, Market market) =>
        new(OutlookKind.Account, "keeper", "The keeper's account", $"{HumanText.Wal(market.Funds)} left.")
        {
            RunsOut = FindShortfall(stored, market),
            Consequence = "The keeper then stops storing orders and renewing endowments.",
            Remedy = "Send WAL to the account.",
            Command = $"walrus send-wal --to {gateway.Account.Address} --amount 1000",
            LosesData = stored.Length > 0,
        };

    /// <summary>
    /// Returns the first date on which the account may be unable to pay for a renewal, or null if it can pay for all funded renewals.
    /// </summary>
    private static DateTimeOffset? FindShortfall(EndowmentReport[] stored, Market market)
    {
        (uint covered, uint tooFar) = (0, int.MaxValue);
        if (CostBy(tooFar) <= market.Funds)
            return null;
        while (tooFar - covered > 1)
        {
            uint middle = covered + (tooFar - covered) / 2;
            (covered, tooFar) = CostBy(middle) <= market.Funds ? (middle, tooFar) : (covered, middle);
        }

        return DateOf(market.Now + market.SecondsOf(covered));

        double CostBy(uint epochs) =>
            stored.Sum(endowment => (double)endowment.CostPerEpoch * CountEpochsBought(endowment, market, epochs));
    }

    /// <summary>
    /// Returns the maximum number of epochs that the keeper buys for an endowment within a period. Each renewal buys many epochs ahead.
    /// </summary>
    private static long CountEpochsBought(EndowmentReport endowment, Market market, uint within)
    {
        long left = (long)endowment.StoredUntil!.Value.Value - market.Epoch.Value;
        if (left - within > market.Keeping.Window + 1 || endowment.LastsUntil <= market.Now)
            return 0;
        long funded = market.EpochsIn(endowment.LastsUntil - market.Now);
        return Math.Max(Math.Min(funded, within + market.Keeping.MaxEpochsAhead) - left, 0);
    }

    private OutlookEntry DescribeGas(EndowmentReport[] endowments, Market market)
    {
        double coins = (double)market.Chain.Balance / WeiPerCoin;
        string state = $"{Number(coins)} of the chain's coin left.{DescribeForfeits(endowments)}";
        return new OutlookEntry(OutlookKind.Gas, "keeper", "The keeper's gas", state)
        {
            Left = coins,
            RunsOut = market.Chain.Balance < market.GasCost ? DateOf(market.Now) : null,
            Consequence = "The keeper then cannot claim its pay, and the light client freezes.",
            Remedy = $"Send the chain's coin to {settings.Key.Address}.",
        };
    }

    private static OutlookEntry Describe(EndowmentReport endowment)
    {
        string state = endowment switch
        {
            { Obstacle: { } obstacle } => $"Not renewed: {obstacle}.",
            { Shortfall: { } shortfall } => $"It ends before its balance does: {shortfall}.",
            { IsAtLoss: true } => "The keeper renews it until then, at a loss at today's prices.",
            _ => "The keeper renews it until then.",
        };
        return new OutlookEntry(
            OutlookKind.Endowment, $"{endowment.Id}", $"Endowment {endowment.Id}", state + DescribeForfeits([endowment]))
        {
            RunsOut = DateOf(endowment.LastsUntil),
            Consequence = "Its blobs expire then.",
            Remedy = endowment.ClaimObstacle is { } cause
                ? $"Its balance would last longer. Let the keeper claim again: {cause.AsName()}."
                : "Its owner can add funds, or raise its rate.",
            LosesData = true,
            IsForOperator = endowment.ClaimObstacle is not null,
        };
    }

    private static string DescribeForfeits(EndowmentReport[] endowments)
    {
        string[] sums =
        [
            .. from endowment in endowments
               where endowment.Forfeited > 0
               group endowment.Forfeited by endowment.Terms.Token into token
               select $"{token.Aggregate(BigInteger.Add)} {(token.Key.IsZero ? "wei" : $"units of {token.Key}")}",
        ];
        return sums is [] ? "" : $" Pay forfeited for unclaimed days: {string.Join(", ", sums)}.";
    }

    private static DateTimeOffset DateOf(ulong seconds) => EpochDeadlines.At((UInt128)seconds * 1000);

    private static string Number(double value) => value.ToString(value < 1 ? "0.#########" : "#,0.##", CultureInfo.InvariantCulture);
}
