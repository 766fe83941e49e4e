using Walrus.Storage.Devices;

namespace Walrus.Storage.Journals;

/// <summary>Cuts the end off a copy of a journal. The ledger's own journal never loses its end.</summary>
internal static class JournalTruncation
{
    /// <summary>
    /// Removes all records at or after the given position. The journal must not be open for writing. It is safe to call this again after a
    /// crash.
    /// </summary>
    /// <exception cref="JournalCorruptedException">A record before that position is damaged or missing.</exception>
    public static async Task TruncateAsync(IStorageDevice device, long position, CancellationToken cancellationToken)
    {
        List<long> segments = JournalFiles.ListSegments(device);
        int kept = segments.Count(segment => segment < position);
        if (kept == 0)
            throw new JournalCorruptedException(device.Location, 0, $"the segment with record {position - 1} is missing");

        using IStorageFile file = device.Open(JournalSegmentHeader.FileName(segments[kept - 1]), FileAccess.ReadWrite);
        JournalPoint end = await FindAsync(device, file, position, cancellationToken);
        await MoveHeadAsync(device, end, cancellationToken);
        foreach (long later in segments.Skip(kept).Reverse())
        {
            device.Delete(JournalSegmentHeader.FileName(later));
            device.SyncNames();
        }

        file.Truncate(end.Offset);
        await file.SyncAsync();
    }

    private static async Task<JournalPoint> FindAsync(
        IStorageDevice device, IStorageFile file, long position, CancellationToken cancellationToken)
    {
        JournalSegmentHeader header = await JournalFiles.ReadHeaderAsync(device, file, cancellationToken)
            ?? throw JournalFiles.Corrupted(device, file, 0, "the segment's header is incomplete or damaged");
        using JournalWalk walk = new(file, header.Seed, JournalPoint.StartOf(header));
        while (walk.Point.Position < position)
        {
            if (!await walk.NextAsync(cancellationToken))
                throw JournalFiles.Corrupted(device, file, walk.Point.Offset, walk.Flaw ?? $"record {walk.Point.Position} is missing");
        }

        return walk.Point;
    }

    /// <summary>
    /// Writes the journal's new end position to both slots of the head file. If one slot kept the old position, it would point past the
    /// end, and the journal would look damaged.
    /// </summary>
    private static async Task MoveHeadAsync(IStorageDevice device, JournalPoint end, CancellationToken cancellationToken)
    {
        using JournalHeadFile head = new(device);
        await head.ReadAsync(cancellationToken);
        await head.WriteAsync(end);
        await head.WriteAsync(end);
        await head.SyncAsync();
    }
}
