using Walrus.Storage.Devices;

namespace Walrus.Storage.Journals;

/// <summary>
/// Finds a record in a segment that has not been scanned yet. Each record header contains the record's position, its length and the chained
/// checksum, so a scan can start from the first header after any offset. Records have similar lengths, so the first probe is usually close
/// enough.
/// </summary>
internal static class JournalSearch
{
    // The search stops within this many bytes of the record, because scanning the rest is just as fast.
    private const long Near = 8 << 10;
    private const int PieceBytes = 4 << 10;

    /// <summary>Returns a record boundary at or shortly before a position.</summary>
    /// <param name="file">The segment.</param>
    /// <param name="seed">The checksum seed of the segment's record headers.</param>
    /// <param name="from">A record boundary at or before the position.</param>
    /// <param name="end">A record boundary after the position. Its chained checksum is not used.</param>
    /// <param name="position">The record's position.</param>
    public static async ValueTask<JournalPoint> ApproachAsync(
        IStorageFile file, uint seed, JournalPoint from, JournalPoint end, long position, CancellationToken cancellationToken)
    {
        for (bool isGuess = true; ; isGuess = !isGuess)
        {
            long bytes = end.Offset - from.Offset;
            double ahead = (double)(position - from.Position) / (end.Position - from.Position) * bytes;
            if (ahead <= Near)
                return from;
            // Every second probe bisects the remaining range, in case record lengths vary widely.
            long offset = from.Offset + (isGuess ? (long)ahead - Near / 2 : bytes / 2);
            JournalPoint? found = await FindPointAsync(file, seed, from.Segment, offset, end.Offset, cancellationToken);
            if (found is { } point && point.Position <= position)
                from = point;
            else
                end = end with { Offset = offset, Position = found?.Position ?? end.Position };
        }
    }

    /// <summary>Returns the point after the first record whose intact header starts in the range, or null if there is none.</summary>
    private static async ValueTask<JournalPoint?> FindPointAsync(
        IStorageFile file, uint seed, long segment, long begin, long end, CancellationToken cancellationToken)
    {
        byte[] piece = new byte[PieceBytes];
        // Consecutive reads overlap by one header length, so that a header on the boundary is not missed.
        for (long offset = begin; offset < end; offset += PieceBytes - JournalRecordHeader.Size)
        {
            int read = await file.ReadAsync(offset, piece, cancellationToken);
            if (FindPoint(piece.AsSpan(0, read), seed, segment, offset) is { } point)
                return point;
            if (read < PieceBytes)
                return null;
        }
        return null;
    }

    private static JournalPoint? FindPoint(ReadOnlySpan<byte> bytes, uint seed, long segment, long offset)
    {
        for (int begin = 0, found; (found = bytes[begin..].IndexOf(JournalRecordHeader.Magic)) >= 0; begin++)
        {
            begin += found;
            if (JournalRecordHeader.TryRead(bytes[begin..], seed, out JournalRecordHeader header))
                return new JournalPoint(segment, offset + begin, header.Position, Chain: 0).After(header);
        }
        return null;
    }
}
