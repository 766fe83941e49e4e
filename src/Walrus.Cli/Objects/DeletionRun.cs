using Walrus.Cli.Network;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;

namespace Walrus.Cli.Objects;

/// <summary>Deletes items in as few transactions as they fit in. An item that the ledger refuses does not stop the others.</summary>
/// <param name="remains">Asks the nodes about the deleted blobs, or null if they are not to be asked.</param>
internal sealed class DeletionRun(AccountSession session, RemainingCopies? remains)
{
    private const int QueriesAtOnce = 8;

    /// <summary>Returns the outcome of each item, in the same order.</summary>
    public async Task<List<Deletion>> CarryOutAsync(List<Deletion> items, CancellationToken cancellationToken)
    {
        List<Deletion> done = [];
        foreach (Deletion[] batch in Batch(items))
        {
            BlobStatus?[] before = await QueryAsync(batch, earlier: null, cancellationToken);
            Deletion[] outcomes = await DeleteTogetherAsync(batch, cancellationToken);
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
        ParallelOptions turns = new() { MaxDegreeOfParallelism = QueriesAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, items.Length, turns, async (index, stop) =>
        {
            if (remains is null || items[index] is not { Refusal: null, Blob: { } blob })
                return;
            statuses[index] =
                await (earlier is null ? remains.QueryAsync(blob, stop) : remains.QueryAfterAsync(blob, earlier[index], stop));
        });
        return statuses;
    }

    private async Task<Deletion[]> DeleteTogetherAsync(Deletion[] batch, CancellationToken cancellationToken)
    {
        if (batch.Count(static item => item.Objects.Count > 0) <= 1)
            return await DeleteEachAsync(batch, cancellationToken);
        try
        {
            await SubmitAsync(batch.SelectMany(static item => item.Objects), cancellationToken);
            return batch;
        }
        catch (Exception ex) when (NetworkFailure.Explain(ex) is { } explained)
        {
            // A second attempt after a transaction in doubt could report a deleted object as missing.
            return MayHaveTakenEffect(ex)
                ? Array.ConvertAll(batch, item => item.Objects.Count == 0 ? item : Refuse(item, deleted: [], explained))
                : await DeleteEachAsync(batch, cancellationToken);
        }
    }

    private async Task<Deletion[]> DeleteEachAsync(Deletion[] batch, CancellationToken cancellationToken)
    {
        List<Deletion> outcomes = [];
        foreach (Deletion item in batch)
            outcomes.Add(await DeleteAsync(item, cancellationToken));
        return [.. outcomes];
    }

    private async Task<Deletion> DeleteAsync(Deletion item, CancellationToken cancellationToken)
    {
        List<LedgerBlob> deleted = [];
        try
        {
            foreach (LedgerBlob[] some in item.Objects.Chunk(TransactionLimits.MaxCommands))
            {
                await SubmitAsync(some, cancellationToken);
                deleted.AddRange(some);
            }

            return item;
        }
        catch (Exception ex) when (NetworkFailure.Explain(ex) is { } explained)
        {
            return Refuse(item, deleted, explained);
        }
    }

    private static Deletion Refuse(Deletion item, List<LedgerBlob> deleted, CommandFailedException cause) =>
        item with { Objects = deleted, Refusal = $"{cause.Message} {cause.Next}" };

    private Task<TransactionEffects> SubmitAsync(IEnumerable<LedgerBlob> objects, CancellationToken cancellationToken) =>
        session.SubmitAsync(objects.Select(static blob => new DeleteBlob(blob.Id)), cancellationToken);
}
