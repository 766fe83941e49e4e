using Walrus.Storage.Slivers.Index;

namespace Walrus.Storage.Slivers.Log;

/// <summary>Gives back to the file system what was deleted, once the deletion is durable. Runs in the writer's turn.</summary>
internal sealed class LogReclaim(SliverLog log, SliverBooks books)
{
    private const int AtATime = 16384;

    /// <summary>Erases deleted records, and removes segments in which nothing lives.</summary>
    /// <param name="durable">Deletions before this point are durable.</param>
    /// <returns>Whether there was anything to erase.</returns>
    public bool Run(LogPoint durable)
    {
        bool hasErased = false;
        while (books.ListGarbage(durable, AtATime) is { Count: > 0 } garbage)
        {
            foreach ((LogPoint deletion, LogRange range) in garbage)
                books.SettleGarbage(deletion, range);
            HashSet<uint> dead = FindDead(durable);
            Erase(garbage.Select(entry => entry.Range).Where(range => !dead.Contains(range.Segment)));
            SaveSizes(durable);
            books.Commit(books.State.Applied, durable);
            hasErased = true;
        }
        if (hasErased || durable.Segment > log.DurablePoint.Segment)
            RemoveDead(durable);
        SaveSizes(durable);
        return hasErased;
    }

    /// <summary>Zeroes records and frees their blocks, merging adjacent ranges.</summary>
    public void Erase(IEnumerable<LogRange> records) => LogRange.Merge(records).ForEach(range => Erase(range.Start, range.Length));

    /// <summary>Removes segments in which nothing lives.</summary>
    /// <param name="durable">Deletions before this point are durable.</param>
    public void RemoveDead(LogPoint durable)
    {
        HashSet<uint> dead = FindDead(durable);
        if (dead.Count == 0)
            return;
        // An index that forgot the deletions after a crash could not find them in the log any more.
        books.Commit(books.State.Applied, durable);
        books.Persist();
        // In order: while one stays, because the disk refuses, so do the deletions behind it.
        foreach (uint number in dead.Order().TakeWhile(number => TryRemove(log.Find(number)!)))
            books.RemoveSegment(number);
        books.Commit(books.State.Applied, durable);
    }

    /// <summary>
    /// Segments that keep others from being removed in which nothing but deletions is left: what was deleted can be read in them, or could
    /// be after a power failure.
    /// </summary>
    public List<LogSegment> FindBlocking(LogPoint durable) => Judge(durable).Blocking;

    /// <summary>Enters the sizes of closed segments in the open batch, so that the next start need not measure them.</summary>
    private void SaveSizes(LogPoint durable)
    {
        foreach (uint segment in log.Sizes.TakeUnsaved(open: durable.Segment))
            books.NoteSize(segment, log.Sizes.Of(segment));
    }

    private HashSet<uint> FindDead(LogPoint durable) => Judge(durable).Dead;

    /// <summary>Only segments before the durable point may be dead: behind it the next start looks for every one.</summary>
    private (HashSet<uint> Dead, List<LogSegment> Blocking) Judge(LogPoint durable)
    {
        HashSet<uint> dead = [];
        List<LogSegment> unerased = [];
        int blocking = 0;
        foreach (LogSegment segment in log.Snapshot())
        {
            SegmentUse use = books.UseOf(segment.Number);
            bool isEmpty = use is { Live: 0, PendingGarbage: 0 } && segment.Number < durable.Segment;
            // A record that deletes must stay as long as an older segment may bring back what it deletes.
            if (isEmpty && !(use.HasDeletes && unerased.Count > 0))
            {
                dead.Add(segment.Number);
                continue;
            }
            blocking = isEmpty ? unerased.Count : blocking;
            if (use.HasUnerased || use.PendingGarbage > 0 || segment.HasUnsyncedHoles)
                unerased.Add(segment);
        }
        return (dead, unerased[..blocking]);
    }

    private void Erase(LogPoint begin, long length)
    {
        if (log.Find(begin.Segment) is not { } segment)
            return;
        if (segment.File.TryPunch(begin.Offset, length))
            segment.HasUnsyncedHoles = true;
        else
            books.NoteUnerased(begin.Segment, hasUnerased: true);
    }

    private bool TryRemove(LogSegment segment)
    {
        try
        {
            log.Remove(segment);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It stays, like any segment that is still needed, and is tried again with the next garbage.
            return false;
        }
    }
}
