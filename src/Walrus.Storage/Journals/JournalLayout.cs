using Walrus.Storage.Devices;

namespace Walrus.Storage.Journals;

/// <summary>What the names of a local journal's files say at one moment. The beginning with the highest position is valid.</summary>
/// <param name="First">The position of the valid beginning, or <see cref="ILedgerJournal.Whole"/> if there is none.</param>
/// <param name="Segments">The first positions of the segments that may have records after that one, in ascending order.</param>
/// <param name="Obsolete">The names of older beginnings, and of segments that have only dropped records.</param>
internal sealed record JournalLayout(long First, List<long> Segments, List<string> Obsolete)
{
    public bool IsPruned => First != ILedgerJournal.Whole;

    /// <summary>The first position that the segments must have. A beginning holds record 0 and the first record itself.</summary>
    public long FirstInSegments => IsPruned ? First + 1 : 0;

    public static JournalLayout Of(IStorageDevice device)
    {
        List<long> segments = [], beginnings = [];
        foreach (string name in device.List())
        {
            if (JournalSegmentHeader.TryParseName(name, out long segment))
                segments.Add(segment);
            else if (BeginningFile.TryParseName(name, out long beginning))
                beginnings.Add(beginning);
        }

        if (beginnings is not [.., long first])
            return new JournalLayout(ILedgerJournal.Whole, segments, []);
        int dropped = Math.Max(0, segments.FindLastIndex(segment => segment <= first + 1));
        List<string> obsolete =
            [.. segments.Take(dropped).Select(JournalSegmentHeader.FileName), .. beginnings.SkipLast(1).Select(BeginningFile.Name)];
        return new JournalLayout(first, segments[dropped..], obsolete);
    }
}
