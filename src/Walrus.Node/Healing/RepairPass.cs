using Microsoft.Extensions.Logging;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Ledger.Queries;

namespace Walrus.Node.Healing;

/// <summary>One pass over a range of certified blobs. It heals blobs concurrently, and reports their outcomes in order.</summary>
internal sealed partial class RepairPass(
    LocalNode node, RepairRange range, NodeRepair repair, BlobRebuilder rebuilder, LedgerReplica replica, TimeProvider time, ILogger logger)
{
    /// <summary>The maximum number of blobs between the cursor and the most recently started blob.</summary>
    public const int Window = 2 * RepairBudget.MaxBlobs;

    private readonly Backoff _backoff = CreateBackoff(time);
    private volatile bool _isAbandoned;
    private int _failuresInARow;
    private long _complete;

    /// <summary>The exception from the most recent blob that failed.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>The number of complete blobs that the pass had to check in order to retry other blobs.</summary>
    public long CompleteInSparseRange { get; private set; }

    public bool IsInterrupted => _isAbandoned || node.Stopped || rebuilder.Budget.IsStopped;

    public static Backoff CreateBackoff(TimeProvider time) => new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(10), time);

    public void Abandon() => _isAbandoned = true;

    /// <summary>Heals the blobs of the range, and returns whether an outcome was reported for every blob.</summary>
    public async Task<bool> RunAsync(Action<BlobOutcome> report)
    {
        Queue<Task<BlobOutcome>> started = new();
        using IEnumerator<CertifiedBlob> blobs = replica.ListCertified(range.From, range.Until).GetEnumerator();
        while (!IsInterrupted)
        {
            bool hasRoom = started.Count == 0 || (started.Count < Window && !started.Peek().IsCompleted);
            if (hasRoom && blobs.MoveNext())
                started.Enqueue(VisitAsync(blobs.Current));
            else if (started.TryDequeue(out Task<BlobOutcome>? oldest))
                await ReportAsync(await oldest, report);
            else
                return true;
        }

        await Task.WhenAll(started);
        return false;
    }

    private async Task ReportAsync(BlobOutcome outcome, Action<BlobOutcome> report)
    {
        if (IsInterrupted)
            return;
        report(outcome);
        if (outcome.WasComplete)
        {
            CompleteInSparseRange += range.IsSparse ? 1 : 0;
            if (++_complete % Window == 0)
                await rebuilder.Budget.GiveWayAsync();
        }
        else if (outcome.Failure is null)
        {
            _failuresInARow = 0;
            _backoff.Reset();
        }
        else
        {
            Failure = outcome.Failure;
            bool isNewLoss = outcome.IsLost && !range.IsLost;
            if (isNewLoss || ++_failuresInARow % Window != 0)
                return;

            // The other nodes or the disk are unavailable. The pass continues anyway, because these blobs may be permanently lost.
            Log.Failing(logger, node.Name, _failuresInARow, Failure);
            await _backoff.PauseAsync(CancellationToken.None);
        }
    }

    private async Task<BlobOutcome> VisitAsync(CertifiedBlob certified)
    {
        BlobId blob = certified.BlobId;
        BlobOutcome outcome = new(certified.Position);
        try
        {
            if (node.Store.HoldsAll(blob, repair.Cursor.Shards))
                return outcome with { WasComplete = true };
            outcome = outcome with { Lacking = node.Store.WithoutPair(blob, repair.Cursor.Shards) };
            IReadOnlyList<ShardIndex> rebuilt = await Task.Run(() => rebuilder.CompleteAsync(node, blob, CancellationToken.None));
            if (node.Store.HoldsAll(blob, repair.Cursor.Shards) || !IsCertified(blob))
                return outcome with { Lacking = rebuilt };
            return outcome with { Failure = new IOException($"Blob {blob} is still incomplete after its repair.") };
        }
        catch (Exception failure)
        {
            if (IsInterrupted)
                return outcome with { Failure = failure };
            return IsCertified(blob)
                ? outcome with { Failure = failure, IsLost = rebuilder.ShowsLoss(failure, repair.Restored, node) }
                : new BlobOutcome(certified.Position);
        }
    }

    private bool IsCertified(BlobId blob) => replica.Read(machine => machine.IsCertified(blob));

    private static partial class Log
    {
        [LoggerMessage(3, LogLevel.Information, "Node {Node} has failed to repair {Count} blobs in a row, and slows down.")]
        public static partial void Failing(ILogger logger, string node, int count, Exception failure);
    }
}

internal static class CertifiedPages
{
    private const int PageSize = 256;

    /// <summary>Lists the blobs that were certified between two event positions. The replica is locked for one page at a time.</summary>
    public static IEnumerable<CertifiedBlob> ListCertified(this LedgerReplica replica, ulong from, ulong until)
    {
        while (from < until && replica.Read(machine => machine.CertifiedBlobs(from, PageSize)) is [.., var last] page)
        {
            foreach (CertifiedBlob blob in page.TakeWhile(blob => blob.Position < until))
                yield return blob;
            from = last.Position + 1;
        }
    }
}
