using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Index;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// Frees the space of deleted records once their deletion is durable. The index only supplies candidate ranges and segments, and each is
/// verified against the log before it is freed. Must run on the write queue.
/// </summary>
internal sealed class LogReclaim(SliverLog log, IndexContents contents)
{
    private const int PageSize = 16384, SliversAtATime = 8;

    private static readonly ILookup<uint, Confirmation> NoGarbage = Array.Empty<Confirmation>().ToLookup(SegmentOf);

    private readonly DeadRecords _dead = new(log);

    /// <summary>Erases deleted records, and removes the segments that have no live record.</summary>
    /// <param name="durable">Deletions before this point are durable.</param>
    /// <returns>Whether there was anything to erase.</returns>
    public async ValueTask<bool> RunAsync(LogPoint durable)
    {
        bool hasErased = false;
        while (contents.NextGarbage(durable, PageSize) is { Count: > 0 } page)
        {
            await FreeAsync(await ConfirmAsync(page), durable);
            SaveSizes(durable);
            contents.Commit(contents.State.Applied, durable);
            hasErased = true;
        }
        if (hasErased || durable.Segment > log.DurablePoint.Segment)
            await RemoveDeadAsync(NoGarbage, durable);
        SaveSizes(durable);
        return hasErased;
    }

    /// <summary>Reclaims space, and also retries the work that was postponed because of errors.</summary>
    public async ValueTask RunAgainAsync(LogPoint durable)
    {
        contents.RewindGarbage();
        Array.ForEach(log.Snapshot(), static segment => segment.IsPostponed = false);
        if (!await RunAsync(durable))
            await RemoveDeadAsync(NoGarbage, durable);
    }

    /// <summary>
    /// Finds the segments whose deleted records are still readable, or could be after a power failure. They block the removal of later
    /// segments that contain the deletion records.
    /// </summary>
    public List<LogSegment> FindBlocking(LogPoint durable) => Classify(NoGarbage, durable).Blocking;

    /// <summary>Erases the entries of a blob that is being deleted, when the disk has no room for the deletion record.</summary>
    /// <returns>The number of entries.</returns>
    public ValueTask<int> EraseBlobAsync(BlobId blob) =>
        EraseRowsAsync(blob, contents.Catalog.EntriesOf(blob), LogRecordKind.DeleteBlob, new EntryKey(blob, 0));

    /// <summary>
    /// Erases some of a shard's slivers to make room on a full disk. Deleting the whole shard needs that room, because it appends a record
    /// to the log.
    /// </summary>
    /// <returns>The number of slivers erased, or zero if the shard is already empty.</returns>
    public async ValueTask<int> EraseFromShardAsync(EntryKey deletion)
    {
        ShardIndex shard = new((ushort)deletion.Slot);
        int erased = 0;
        foreach (Axis axis in (Axis[])[Axis.Primary, Axis.Secondary])
        {
            foreach (SliverKey sliver in contents.Catalog.ListSlivers(shard, axis, after: null, SliversAtATime))
            {
                List<IndexRow> rows = contents.Catalog.EntriesOf(sliver.Blob).FindAll(row => row.Slot == EntryKey.SlotOf(shard, axis));
                erased += await EraseRowsAsync(sliver.Blob, rows, LogRecordKind.DeleteShard, deletion);
            }
        }

        return erased;
    }

    private async ValueTask<int> EraseRowsAsync(BlobId blob, List<IndexRow> rows, LogRecordKind kind, EntryKey key)
    {
        LogRecordHeader deletion = new(kind, key, 0, 0, log.End, default);
        List<LogRange> dead = [];
        foreach (Garbage garbage in IndexRow.ToGarbage(blob, rows, log.End))
            dead.AddRange((await _dead.ConfirmAsync(garbage, deletion)).Dead);

        // Update the index first, so that after a crash it does not list entries that have been erased.
        rows.ForEach(row => contents.RemoveErased(new EntryKey(blob, row.Slot), row.Location));
        contents.Commit(contents.State.Applied, contents.State.Durable);
        contents.Persist();
        await log.EraseAsync(dead);
        return rows.Count;
    }

    /// <summary>
    /// Checks a page of garbage against the log. This must finish before any erasing, because a deletion record may be garbage.
    /// </summary>
    private async ValueTask<ILookup<uint, Confirmation>> ConfirmAsync(List<Garbage> page)
    {
        List<Confirmation> confirmed = [];
        foreach (Garbage garbage in page.OrderBy(static garbage => garbage.Range.Start))
        {
            if (await _dead.ConfirmAsync(garbage) is not { } found)
            {
                log.Find(garbage.Range.Segment)?.IsPostponed = true;
                continue;
            }

            confirmed.Add(found);
            if (!found.ContradictsIndex)
                continue;
            contents.RecordUnerased(garbage.Range.Segment);
            log.Find(garbage.Range.Segment)!.ContradictsIndex = true;
        }
        return confirmed.ToLookup(SegmentOf);
    }

    /// <summary>Erases confirmed garbage. If a segment becomes empty and can be removed right away, its file is deleted instead.</summary>
    private async ValueTask FreeAsync(ILookup<uint, Confirmation> confirmed, LogPoint durable)
    {
        HashSet<uint> emptied = [.. from segment in confirmed where contents.UseOf(segment.Key).Live == 0 select segment.Key];
        await EraseAsync(confirmed.Where(segment => !emptied.Contains(segment.Key)), durable);
        if (emptied.Count == 0)
            return;

        ILookup<uint, Confirmation> unerased = emptied.SelectMany(segment => confirmed[segment]).ToLookup(SegmentOf);
        HashSet<uint> removed = await RemoveDeadAsync(unerased, durable);
        await EraseAsync(unerased.Where(segment => !removed.Contains(segment.Key)), durable);
    }

    /// <summary>
    /// Erases the garbage in the segments, and then syncs them. Syncing last lets the syncs share one commit of the file system's journal.
    /// </summary>
    private async ValueTask EraseAsync(IEnumerable<IGrouping<uint, Confirmation>> segments, LogPoint durable)
    {
        List<IGrouping<uint, Confirmation>> erased = [];
        foreach (IGrouping<uint, Confirmation> confirmed in segments)
        {
            if (await TryAsync(confirmed.Key, _ => ZeroAsync(confirmed)))
                erased.Add(confirmed);
        }

        // Sync the holes, because records that reappear after a power failure would contradict the index. The newest segments are
        // synced by the next flush.
        foreach (IGrouping<uint, Confirmation> confirmed in erased)
        {
            if (confirmed.Key >= durable.Segment || await TryAsync(confirmed.Key, static segment => segment.SyncHolesAsync()))
                Settle(confirmed);
        }
    }

    private async ValueTask ZeroAsync(IEnumerable<Confirmation> confirmed)
    {
        await log.EraseAsync(confirmed.SelectMany(static found => found.Dead));
        foreach (LogRange header in confirmed.SelectMany(static found => found.BundleHeaders))
        {
            if (await _dead.HasNoPartsAsync(header))
                await log.EraseAsync([header]);
        }
    }

    /// <summary>Changes a segment. Returns false on a disk error, in which case the segment's garbage stays in the index.</summary>
    private async ValueTask<bool> TryAsync(uint number, Func<LogSegment, ValueTask> change)
    {
        if (log.Find(number) is not { } segment)
            return true;
        try
        {
            await change(segment);
            return true;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException or StoreUnwritableException)
        {
            segment.IsPostponed = true;
            return false;
        }
    }

    /// <summary>Removes the segments that contain only erased records and confirmed garbage, and returns their numbers.</summary>
    private async ValueTask<HashSet<uint>> RemoveDeadAsync(ILookup<uint, Confirmation> confirmed, LogPoint durable)
    {
        HashSet<uint> removed = [];
        List<LogSegment> dead = Classify(confirmed, durable).Dead;
        if (dead.Count == 0)
            return removed;
        // Persist the index first. If a crash lost these deletions from it, they could no longer be replayed from the log.
        contents.Commit(contents.State.Applied, durable);
        contents.Persist();
        // If a segment cannot be removed, the deletion records in later segments must also be kept.
        foreach (LogSegment segment in dead)
        {
            if (!await TryRemoveAsync(segment, confirmed[segment.Number]))
                break;
            Settle(confirmed[segment.Number]);
            contents.RemoveSegment(segment.Number);
            removed.Add(segment.Number);
        }
        contents.Commit(contents.State.Applied, durable);
        return removed;
    }

    private async ValueTask<bool> TryRemoveAsync(LogSegment segment, IEnumerable<Confirmation> confirmed)
    {
        try
        {
            if (await _dead.HasRecordsAsync(segment, confirmed.SelectMany(static found => found.Dead).ToHashSet()))
            {
                segment.ContradictsIndex = true;
                return false;
            }

            log.Remove(segment);
            return true;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException or StoreUnreachableException)
        {
            // Postpone the segment, because retrying a bad sector on every flush would stall the writer.
            segment.IsPostponed = true;
            return false;
        }
    }

    private void Settle(IEnumerable<Confirmation> confirmed)
    {
        foreach (Confirmation found in confirmed)
            contents.SettleGarbage(found.Garbage.Deletion, found.Garbage.Range);
    }

    private static uint SegmentOf(Confirmation found) => found.Garbage.Range.Segment;

    /// <summary>Adds the sizes of closed segments to the open batch, so that the next start need not measure them.</summary>
    private void SaveSizes(LogPoint durable)
    {
        foreach (uint segment in log.Sizes.TakeUnsaved(open: durable.Segment))
            contents.RecordSize(segment, log.Sizes.Of(segment));
    }

    /// <summary>
    /// Finds dead and blocking segments. Only segments before the durable point can be dead, because startup expects all later ones to
    /// exist.
    /// </summary>
    private (List<LogSegment> Dead, List<LogSegment> Blocking) Classify(ILookup<uint, Confirmation> confirmed, LogPoint durable)
    {
        List<LogSegment> dead = [], unerased = [];
        int blocking = 0;
        foreach (LogSegment segment in log.Snapshot())
        {
            SegmentUse use = contents.UseOf(segment.Number);
            bool isInDoubt = segment.ContradictsIndex || segment.IsPostponed;
            bool hasGarbage = use.PendingGarbage > confirmed[segment.Number].Count();
            bool isEmpty = use.Live == 0 && !hasGarbage && segment.Number < durable.Segment && !isInDoubt;
            // A deletion record must be kept while the records that it deletes could reappear in an older segment.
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
