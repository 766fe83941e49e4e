using Walrus.Cli.Network;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;

namespace Walrus.Cli.Objects;

/// <summary>
/// Deletes items in as few transactions as they fit in. An item that the ledger refuses does not stop the others, but any other error does.
/// </summary>
/// <param name="remains">Asks the nodes about the deleted blobs, or null if they are not to be asked.</param>
internal sealed class DeletionRun(AccountSession session, RemainingCopies? remains)
{
    private const int QueriesAtOnce = 8;

    private readonly HashSet<ObjectId> _deleted = [], _inDoubt = [];
    private bool _hasStopped;

    /// <summary>Returns the outcome of each item, in the same order.</summary>
    public async Task<List<Deletion>> CarryOutAsync(List<Deletion> items, CancellationToken cancellationToken)
    {
        List<Deletion> done = [];
        foreach (Deletion[] batch in Batch(items))
        {
            BlobStatus?[] before = await QueryAsync(batch, earlier: null, cancellationToken);
            Deletion[] outcomes = await DeleteAsync(batch, cancellationToken);
            BlobStatus?[] after = await QueryAsync(outcomes, before, cancellationToken);
            done.AddRange(outcomes.Zip(after, static (outcome, status) => outcome with { Status = status }));
        }

        return done;
    }

    /// <summary>Groups neighbors whose objects fit in one transaction. An item that needs several stays alone.</summary>
    private static IEnumerable<Deletion[]> Batch(List<Deletion> items)
    {
        for (int first = 0, end; first < items.Count; first = end)
        {
            int objects = items[first].Objects.Count;
            for (end = first + 1; end < items.Count && objects + items[end].Objects.Count <= TransactionLimits.MaxCommands; end++)
                objects += items[end].Objects.Count;
            yield return [.. items[first..end]];
        }
    }

    private static bool MayHaveTakenEffect(Exception failure) =>
        failure is LedgerApiException { Reason: LedgerApiException.OutcomeUnknown } or OperationCanceledException;

    /// <summary>Gets the status of each item that is not refused. After a deletion, it waits for that to differ from the earlier.</summary>
    private async Task<BlobStatus?[]> QueryAsync(Deletion[] items, BlobStatus?[]? earlier, CancellationToken cancellationToken)
    {
        var statuses = new BlobStatus?[items.Length];
        if (remains is null || _hasStopped)
            return statuses;
        ParallelOptions turns = new() { MaxDegreeOfParallelism = QueriesAtOnce, CancellationToken = cancellationToken };
        try
        {
            await Parallel.ForAsync(0, items.Length, turns, QueryOneAsync);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The user still needs the report of what has been deleted.
            _hasStopped = true;
        }

        return statuses;

        async ValueTask QueryOneAsync(int index, CancellationToken stop)
        {
            if (items[index] is not { Refusal: null, Blob: { } blob })
                return;
            statuses[index] =
                await (earlier is null ? remains.QueryAsync(blob, stop) : remains.QueryAfterAsync(blob, earlier[index], stop));
        }
    }

    private async Task<Deletion[]> DeleteAsync(Deletion[] batch, CancellationToken cancellationToken)
    {
        if (_hasStopped)
            return Fail(batch, "The command stopped before this item.");

        // Several items can name the same object.
        ObjectId[] objects = [.. batch.SelectMany(static item => item.Objects).Select(static blob => blob.Id).Where(IsLeft).Distinct()];
        try
        {
            foreach (ObjectId[] some in objects.Chunk(TransactionLimits.MaxCommands))
            {
                await session.SubmitAsync(some.Select(static id => new DeleteBlob(id)), cancellationToken);
                _deleted.UnionWith(some);
            }

            return batch;
        }
        catch (Exception ex) when (NetworkFailure.Explain(ex) is { } explained)
        {
            if (MayHaveTakenEffect(ex))
                _inDoubt.UnionWith(objects.Where(IsLeft));
            _hasStopped = ex is not TransactionAbortedException;
            return _hasStopped || batch.Count(static item => item.Objects.Count > 0) == 1
                ? Fail(batch, $"{explained.Message} {explained.Next}")
                : await DeleteEachAsync(batch, cancellationToken);
        }
    }

    private async Task<Deletion[]> DeleteEachAsync(Deletion[] batch, CancellationToken cancellationToken)
    {
        List<Deletion> outcomes = [];
        foreach (Deletion item in batch)
            outcomes.AddRange(await DeleteAsync([item], cancellationToken));
        return [.. outcomes];
    }

    private bool IsLeft(ObjectId id) => !_deleted.Contains(id);

    private Deletion[] Fail(Deletion[] batch, string cause) => Array.ConvertAll(batch, item => Fail(item, cause));

    /// <summary>Marks an item as failed if it has objects left.</summary>
    private Deletion Fail(Deletion item, string cause) => !item.Objects.Any(blob => IsLeft(blob.Id)) ? item : item with
    {
        Objects = [.. item.Objects.Where(blob => !IsLeft(blob.Id))],
        Refusal = cause,
        IsInDoubt = item.Objects.Any(blob => _inDoubt.Contains(blob.Id)),
    };
}
