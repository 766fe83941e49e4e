namespace Walrus.Storage.Journals;

/// <summary>A boundary between two records, from which a scan can start.</summary>
/// <param name="Segment">The first position in the segment file.</param>
/// <param name="Offset">The offset in the file, in bytes.</param>
/// <param name="Position">The position of the record that starts at this point.</param>
/// <param name="Chain">The chained checksum of all preceding records.</param>
internal readonly record struct JournalPoint(long Segment, long Offset, long Position, uint Chain)
{
    /// <summary>Returns the point before the first record of a segment.</summary>
    public static JournalPoint StartOf(JournalSegmentHeader header) =>
        new(header.First, JournalSegmentHeader.Length, header.First, header.Chain);

    /// <summary>Returns the point after the record that starts here.</summary>
    public JournalPoint After(JournalRecordHeader record) =>
        new(Segment, Offset + JournalRecordHeader.Size + record.Length, Position + 1, record.Chain);
}
