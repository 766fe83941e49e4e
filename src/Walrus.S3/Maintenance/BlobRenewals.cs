using Walrus.Core.Identifiers;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Tells the renewal service which of S3's blobs are due. Deletable blobs are due when half of the maximum lifetime is left, and permanent
/// blobs according to their <see cref="LockTerms"/>.
/// </summary>
internal sealed class BlobRenewals(
    CatalogDatabase catalog, BlobAccount account, BlobMaintenance maintenance, RenewalService renewals, LockTerms terms,
    S3Metrics metrics, NetworkClock clock)
{
    /// <summary>The name of this task in metrics and in <c>/health</c>.</summary>
    public const string TaskName = "prolong";

    // Limits the length of a round, because the backlog is reported only between rounds.
    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(30);

    // The position of the current pass, so that blobs that cannot be renewed do not block the rest.
    private EndingBlob? _cursor;

    /// <summary>
    /// Renews blobs for a limited time, starting with those that expire first. Returns the reason if a blob could not be renewed, or null
    /// otherwise.
    /// </summary>
    public async Task<string?> RunRoundAsync(CancellationToken cancellationToken)
    {
        long started = clock.Underlying.GetTimestamp();
        string? failure = null;
        do
        {
            List<EndingBlob> page = await FindPageAsync();
            if (page is [] || page[0].EndEpoch > renewals.LatestEndToRenew?.Value)
            {
                _cursor = null;
                break;
            }

            RenewalResult result = await RenewAsync(page, cancellationToken);
            await SaveEndsAsync(page, cancellationToken);
            metrics.CountTask(TaskName, "done", result.Renewed);
            failure ??= result.Failure;
            _cursor = page[^1];
        }
        while (clock.Underlying.GetElapsedTime(started) < RoundTime);

        return failure;
    }

    private Task<List<EndingBlob>> FindPageAsync() =>
        catalog.QueryAsync(db => db.FindEndingBlobsAsync(terms.FindRenewal(), _cursor, RenewalService.PageSize));

    private async Task<RenewalResult> RenewAsync(List<EndingBlob> page, CancellationToken cancellationToken)
    {
        await account.CatchUpAsync(cancellationToken);
        long units = await catalog.QueryAsync(UsageTable.CountUnitsAsync);
        await account.TopUpAsync(account.CostPerEpoch(units * 2 * terms.Margin));

        // When funds are low, extend all blobs by a few epochs instead of extending a few blobs fully.
        uint affordable = (uint)Math.Clamp(account.EpochsCovered(units) / 2 ?? ulong.MaxValue, 1, account.MaxEpochs);
        List<DueBlob> due = [];
        foreach (EndingBlob row in page.Where(MatchesLedger))
        {
            Epoch wanted = row.LockedEpoch is { } locked ? terms.EndFor(locked) : account.Epoch.Plus(account.MaxEpochs);
            Epoch until = new((uint)Math.Min(wanted.Value, row.EndEpoch + affordable));
            due.Add(new DueBlob(row.Object, until));
        }

        return await renewals.RenewAsync(account.Payer, due, cancellationToken);
    }

    private async Task SaveEndsAsync(List<EndingBlob> page, CancellationToken cancellationToken)
    {
        ObjectId[] changed = [.. page.Where(row => !MatchesLedger(row)).Select(static row => row.Object)];
        if (changed.Length > 0)
            await maintenance.CopyFromLedgerAsync(changed, cancellationToken);
    }

    private bool MatchesLedger(EndingBlob row) => account.FindHeld(row.Object)?.End.Value == row.EndEpoch;
}
