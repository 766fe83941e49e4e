using Walrus.Storage.Devices;

namespace Walrus.Storage.Journals;

/// <summary>
/// Finds a record in a segment that has not been walked yet. Every record's header tells its position, where the next record begins, and
/// the chain up to there, so a look anywhere gives a point. Records are of similar length: the first look is mostly close enough.
/// </summary>
internal static class JournalSearch
{
    // So few bytes are walked as fast as they are searched.
    private const long Near = 8 << 10;
    private const int PieceBytes = 4 << 10;

    /// <summary>A point at or before a position, not far from it.</summary>
    /// <param name="file">The segment.</param>
    /// <param name="seed">Of the segment's headers.</param>
    /// <param name="from">A point at or before the position.</param>
    /// <param name="end">A point behind it, of which the chain need not be known.</param>
    /// <param name="position">The record's position.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public static async ValueTask<JournalPoint> ApproachAsync(
        IStorageFile file, uint seed, JournalPoint from, JournalPoint end, long position, CancellationToken cancellationToken)
    {
        for (bool isGuess = true; ; isGuess = !isGuess)
        {
            long bytes = end.Offset - from.Offset;
            double ahead = (double)(position - from.Position) / (end.Position - from.Position) * bytes;
            if (ahead <= Near)
                return from;
            // Where lengths differ much, every other look halves what is left.
            long offset = from.Offset + (isGuess ? (long)ahead - Near / 2 : bytes / 2);
            JournalPoint? found = await FindPointAsync(file, seed, from.Segment, offset, end.Offset, cancellationToken);
            if (found is { } point && point.Position <= position)
                from = point;
            else
                end = end with { Offset = offset, Position = found?.Position ?? end.Position };
        }
    }

    /// <summary>The point behind the first whole header that begins in a range; null when none does.</summary>
    private static async ValueTask<JournalPoint?> FindPointAsync(
        IStorageFile file, uint seed, long segment, long begin, long end, CancellationToken cancellationToken)
    {
        byte[] piece = new byte[PieceBytes];
        // Each piece overlaps the next by a header, so that none is missed at the border.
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
