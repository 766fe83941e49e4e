using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Renewing;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.Pool;

namespace Walrus.Gateway.Blobs.Renewing;

/// <summary>
/// Renews blobs on behalf of S3, the keeper and kept blobs. Callers specify only which blobs are due and who pays. The service plans from
/// the ledger, submits the plan, and repeats for the remaining blobs. It has no persistent state, so it can be stopped at any point and can
/// run on any number of gateways.
/// </summary>
internal sealed class RenewalService(IRenewalLedger ledger)
{
    /// <summary>The number of blobs needed to fill the pipeline.</summary>
    public const int PageSize = RenewalPipeline.Depth * TransactionLimits.MaxCommands;

    private const int MaxFruitlessAttempts = 3;

    // Stale plans are retried many times, because a stale plan only means that another of the account's renewals was applied first.
    private const int MaxStalePlans = 100;

    private readonly RenewalPipeline _pipeline = new(ledger);
    private readonly ConcurrentDictionary<string, BacklogMonitor> _watches = new(StringComparer.Ordinal);

    /// <summary>During a price spike, only blobs that end by this epoch are renewed. Null if there is no spike.</summary>
    public Epoch? LatestEndToRenew =>
        ledger.Read<Epoch?>(static machine => machine.IsPriceSpike ? PriceSpikes.UrgentUntil(machine.State) : null);

    /// <summary>The backlog of each payer in this process, ordered by name.</summary>
    public IReadOnlyList<RenewalBacklog> Backlogs =>
    [
        .. _watches.Values
            .Select(monitor => monitor.Read(Now, LatestEndToRenew))
            .OrderBy(static backlog => backlog.Name, StringComparer.Ordinal),
    ];

    private Epoch Now => ledger.Read(static machine => machine.Epoch);

    /// <summary>Records the renewals that are still due after a payer's round.</summary>
    public void ReportBacklog(string payerName, long due, Epoch? earliestEnd) =>
        WatchOf(payerName).RecordBacklog(due, earliestEnd, Now, LatestEndToRenew);

    /// <summary>Funds the payer's signers in advance, because that transaction could be outbid by the time the first blob is due.</summary>
    public Task PrepareAsync(RenewalPayer payer, CancellationToken cancellationToken) =>
        _pipeline.OpenSignersAsync(payer, needsOne: false, cancellationToken);

    /// <summary>Extends each blob at most once, and returns when this process's replica shows the result.</summary>
    /// <exception cref="LedgerSilentException">The ledger does not respond.</exception>
    public async Task<RenewalResult> RenewAsync(RenewalPayer payer, IReadOnlyCollection<DueBlob> due, CancellationToken cancellationToken)
    {
        RenewalResult result = RenewalResult.None;
        if (due.Count == 0)
            return result;

        // Catch up first. A stale replica must not cause an account to pay, or report that a blob no longer exists.
        if (!payer.UsesBlobFunds)
            await ledger.CatchUpAsync(cancellationToken);
        DueBlob[][] pages = [.. SortByEnd(due).Chunk(PageSize)];
        uint fairShare = payer.UsesBlobFunds ? uint.MaxValue : FindFairShare(payer, pages);
        foreach (DueBlob[] page in pages)
            result = result.Plus(await RenewPageAsync(payer, [.. page], fairShare, cancellationToken));
        if (!payer.CannotWait && result != RenewalResult.None)
            WatchOf(payer.Name).RecordResult(result);
        return result;
    }

    private static Epoch? EndOf(LedgerMachine machine, DueBlob blob) => machine.FindBlobObject(blob.Id)?.End;

    private IEnumerable<DueBlob> SortByEnd(IEnumerable<DueBlob> due) =>
        due.DistinctBy(static blob => blob.Id).OrderBy(blob => ledger.Read(machine => EndOf(machine, blob)));

    private uint FindFairShare(RenewalPayer payer, DueBlob[][] pages)
    {
        RenewalCost cost = default;
        foreach (DueBlob[] page in pages)
            cost = ledger.Read(machine => new RenewalPlanner(machine, payer).AddCost(cost, page));
        return ledger.Read(machine => new RenewalPlanner(machine, payer).FindFairShare(cost));
    }

    private async Task<RenewalResult> RenewPageAsync(
        RenewalPayer payer, List<DueBlob> open, uint fairShare, CancellationToken cancellationToken)
    {
        Dictionary<DueBlob, Epoch?> formerEnds = ledger.Read(machine => open.ToDictionary(blob => blob, blob => EndOf(machine, blob)));
        string? refusal = null;
        for (int fruitless = 0; ; fruitless++)
        {
            long position = ledger.Position;
            if (ledger.Read(machine => open.RemoveAll(blob => EndOf(machine, blob) > formerEnds[blob])) > 0)
                fruitless = 0;
            RenewalPlan plan = ledger.Read(machine => new RenewalPlanner(machine, payer).Plan(open, fairShare));
            if (plan.Batches.Length == 0)
                return ToResult(plan, plan.Obstacle);
            if (fruitless >= (refusal == SubmissionRefusals.StalePlan ? MaxStalePlans : MaxFruitlessAttempts))
                return ToResult(plan, $"The ledger refuses the renewals for {payer.Name}: {refusal ?? "it skips them"}.");

            refusal = await _pipeline.SendAsync(payer, plan.Batches, position, cancellationToken);
            if (refusal is not null)
                await ledger.CatchUpAsync(cancellationToken);
        }

        RenewalResult ToResult(RenewalPlan last, string? failure) => new(formerEnds.Count - open.Count, last.Waiting, failure)
        {
            StillDue = last.Due.Count,
            EarliestEnd = last.Due.Count > 0 ? last.Due[0] : null,
        };
    }

    private BacklogMonitor WatchOf(string payerName) => _watches.GetOrAdd(payerName, static name => new BacklogMonitor(name));
}

internal static class RenewalServices
{
    public static IServiceCollection AddRenewals(this IServiceCollection services)
    {
        services.TryAddSingleton<IRenewalLedger, RenewalLedger>();
        services.TryAddSingleton<RenewalService>();
        return services;
    }
}
