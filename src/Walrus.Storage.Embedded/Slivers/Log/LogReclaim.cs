using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Index;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// Frees the space of deleted records once their deletion is durable. The index only nominates ranges and segments: no byte is freed
/// until the log has confirmed that it is dead. Runs in the writer's turn.
/// </summary>
internal sealed class LogReclaim(SliverLog log, SliverBooks books)
{
    private const int PageSize = 16384;

    private readonly DeadRecords _dead = new(log);

    /// <summary>Erases deleted records, and removes the segments that have no live record.</summary>
    /// <param name="durable">Deletions before this point are durable.</param>
    /// <returns>Whether there was anything to erase.</returns>
    public async ValueTask<bool> RunAsync(LogPoint durable)
    {
        bool hasErased = false;
        while (books.NextGarbage(durable, PageSize) is { Count: > 0 } page)
        {
            await EraseAsync(page);
            SaveSizes(durable);
            books.Commit(books.State.Applied, durable);
            hasErased = true;
        }
        if (hasErased || durable.Segment > log.DurablePoint.Segment)
            await RemoveDeadAsync(durable);
        SaveSizes(durable);
        return hasErased;
    }

    /// <summary>Removes the segments that have no live record.</summary>
    /// <param name="durable">Deletions before this point are durable.</param>
    public async ValueTask RemoveDeadAsync(LogPoint durable)
    {
        List<LogSegment> dead = Classify(durable).Dead;
        if (dead.Count == 0)
            return;
        // After a crash, an index that had forgotten the deletions could no longer find them in the log.
        books.Commit(books.State.Applied, durable);
        books.Persist();
        // If a segment has to stay, so do the deletions after it.
        foreach (LogSegment segment in dead)
        {
            if (!await TryRemoveAsync(segment))
                break;
            books.RemoveSegment(segment.Number);
        }
        books.Commit(books.State.Applied, durable);
    }

    /// <summary>
    /// Finds the segments that keep later segments of deletions from being removed, because their deleted records are still readable
    /// or could be after a power failure.
    /// </summary>
    public List<LogSegment> FindBlocking(LogPoint durable) => Classify(durable).Blocking;

    /// <summary>Erases the entries of a blob that is being deleted, when the disk has no room for the deletion record.</summary>
    /// <returns>The number of entries.</returns>
    public async ValueTask<int> EraseBlobAsync(BlobId blob)
    {
        List<IndexRow> rows = books.Catalog.EntriesOf(blob);
        LogRecordHeader deletion = new(LogRecordKind.DeleteBlob, new EntryKey(blob, 0), 0, 0, log.End, default);
        List<LogRange> dead = [];
        foreach (Garbage garbage in IndexRow.ToGarbage(blob, rows, log.End))
            dead.AddRange((await _dead.ConfirmAsync(garbage, deletion)).Dead);

        // The index goes first. After a crash in between, it must not claim entries that are gone.
        rows.ForEach(row => books.RemoveErased(new EntryKey(blob, row.Slot), row.Location));
        books.Commit(books.State.Applied, books.State.Durable);
        books.Persist();
        await EraseRangesAsync(dead);
        return rows.Count;
    }

    /// <summary>The whole page is confirmed first, because a record that confirms one deletion may itself be garbage.</summary>
    private async ValueTask EraseAsync(List<Garbage> page)
    {
        List<(Garbage Garbage, Confirmation Found)> confirmed = [];
        foreach (Garbage garbage in page)
        {
            if (await _dead.ConfirmAsync(garbage) is { } found)
                confirmed.Add((garbage, found));
        }

        HashSet<uint> refused = await EraseRangesAsync(confirmed.SelectMany(static entry => entry.Found.Dead));
        List<LogRange> bundleHeaders = [];
        foreach (LogRange header in confirmed.SelectMany(static entry => entry.Found.BundleHeaders))
        {
            if (await _dead.HasNoPartsAsync(header))
                bundleHeaders.Add(header);
        }
        await EraseRangesAsync(bundleHeaders);

        // Garbage that could not be read or erased stays in the index, and the next start tries again.
        foreach ((Garbage garbage, Confirmation found) in confirmed.Where(entry => !refused.Contains(entry.Garbage.Range.Segment)))
        {
            books.SettleGarbage(garbage.Deletion, garbage.Range);
            if (!found.ContradictsIndex)
                continue;
            books.NoteUnerased(garbage.Range.Segment);
            log.Find(garbage.Range.Segment)!.ContradictsIndex = true;
        }
    }

    /// <returns>The segments in which a range could not be erased.</returns>
    private async ValueTask<HashSet<uint>> EraseRangesAsync(IEnumerable<LogRange> ranges)
    {
        HashSet<uint> refused = [];
        foreach (LogRange range in LogRange.Merge(ranges))
        {
            if (!await log.TryEraseAsync(range))
                refused.Add(range.Segment);
        }
        return refused;
    }

    private async ValueTask<bool> TryRemoveAsync(LogSegment segment)
    {
        try
        {
            if (await _dead.HasRecordsAsync(segment))
            {
                segment.ContradictsIndex = true;
                return false;
            }

            log.Remove(segment);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or StoreUnreachableException)
        {
            // Retrying a bad sector with every flush would stall the writer.
            segment.IsPostponed = true;
            return false;
        }
    }

    /// <summary>Adds the sizes of closed segments to the open batch, so that the next start need not measure them.</summary>
    private void SaveSizes(LogPoint durable)
    {
        foreach (uint segment in log.Sizes.TakeUnsaved(open: durable.Segment))
            books.NoteSize(segment, log.Sizes.Of(segment));
    }

    /// <summary>Only segments before the durable point may be dead, because the next start expects all later ones.</summary>
    private (List<LogSegment> Dead, List<LogSegment> Blocking) Classify(LogPoint durable)
    {
        List<LogSegment> dead = [], unerased = [];
        int blocking = 0;
        foreach (LogSegment segment in log.Snapshot())
        {
            SegmentUse use = books.UseOf(segment.Number);
            bool isInDoubt = segment.ContradictsIndex || segment.IsPostponed;
            bool isEmpty = use is { Live: 0, PendingGarbage: 0 } && segment.Number < durable.Segment && !isInDoubt;
            // A deletion must stay for as long as an older segment could bring back the records that it deletes.
            if (isEmpty && !(use.HasDeletes && unerased.Count > 0))
            {
                dead.Add(segment);
                continue;
            }
            blocking = isEmpty ? unerased.Count : blocking;
            if (use.HasUnerased || use.PendingGarbage > 0 || segment.HasUnsyncedHoles || isInDoubt)
                unerased.Add(segment);
        }
        return (dead, unerased[..blocking]);
    }
}
