using Microsoft.Win32.SafeHandles;
using Walrus.Client.Collections;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Evm;
using Walrus.Gateway.Keeper.Indexing;
using Walrus.Gateway.Keeper.Watching;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Keeper.Work;

/// <summary>
/// Reads manifests and stores fully uploaded orders. This work needs the blob data, so it runs in the process that has the data.
/// </summary>
internal sealed class OrderStorer(
    KeeperSettings settings, EscrowIndex index, ChainMonitor monitor, Planner planner, KeeperBlobs blobs, StagedBlobs staged,
    LedgerReplica replica, NetworkClock clock, KeeperHealth health, FailureLog failures, EscrowMonitor events) : IJob
{
    private const int AtOnce = 4;

    // Each block settles at most one order, so orders in a longer queue could miss their deadlines.
    private const int MaxUnsettled = 16;

    // Reading a manifest needs a timeout, because reads pause during a storage challenge.
    private static readonly TimeSpan ManifestLimit = TimeSpan.FromSeconds(10);

    public JobOptions Options { get; } =
        new("keeper_stores") { StartsAtOnce = true, MaxBackoffPeriods = 1, IsReportedElsewhere = true };

    public TimeSpan Period => settings.Period;

    /// <summary>Processes all orders and endowments. A failure in one does not block the others.</summary>
    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        string? failure = null;
        foreach (Entry entry in index.Orders.Concat<Entry>(index.Endowments))
        {
            try
            {
                if (entry is { Tree: null, Flaw: null, Collection: { } collection } && blobs.IsCertified(collection))
                    await ListAsync(entry, collection, cancellationToken);
                if (entry is OrderEntry { Staged.IsEmpty: false } order)
                    await StoreAsync(order, cancellationToken);
            }
            catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
            {
                failure = failures.Record($"The blobs of {Path.GetFileName(entry.Folder)} cannot be read or stored", ex);
            }
        }

        health.StoreFailure = failure;
        return StepResult.FailedIf(failure);
    }

    private async Task ListAsync(Entry entry, BlobId collection, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(ManifestLimit, clock.Underlying);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            entry.List(await blobs.ListAsync(collection, either.Token));
        }
        catch (InvalidManifestException exception)
        {
            entry.Decline(exception.Message);
        }
    }

    private async Task StoreAsync(OrderEntry order, CancellationToken cancellationToken)
    {
        await replica.RequireCaughtUpAsync(cancellationToken);
        await order.Turn.WaitAsync(cancellationToken);
        try
        {
            if (!events.IsCurrent || monitor is not { Failure: null, View: { } view })
                return;
            Market market = planner.ReadMarket(view);
            (OrderReport report, Job? job) = planner.Plan(order, market);
            // An order that is declined because of its price or deadline may be accepted later, so its uploads are kept.
            if (order.Flaw is not null || report.Progress is OrderProgress.Settled or OrderProgress.Expired || job?.Unstored is [])
                staged.Delete(order);
            else if (job is not null && job.Cost <= market.Funds && CanSettle(market))
                await StoreAllAsync(order, job, cancellationToken);
        }
        finally
        {
            order.Turn.Release();
        }
    }

    private bool CanSettle(Market market) =>
        market.Obstacle is null && market.Chain.GasPrice <= settings.Sending.MaxFee
        && index.Orders.Count(order => order.IsWatched && planner.Plan(order, market).Job is { Unstored: [] }) < MaxUnsettled;

    /// <summary>
    /// Extends the existing copies, then stores the uploads. If a copy expired in the meantime, the payer could withhold that blob and get
    /// the other blobs stored for free.
    /// </summary>
    private async Task StoreAllAsync(OrderEntry order, Job job, CancellationToken cancellationToken)
    {
        await blobs.ExtendAsync(order.Blobs, job.End, cancellationToken);
        ParallelOptions turns = new() { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(job.Unstored, turns, async (blob, stop) =>
        {
            using SafeFileHandle file = StagedBlobs.Open(order, blob);
            await blobs.StoreAsync(new FileBlobSource(file), order.Id, job.End, stop);
        });
    }
}
