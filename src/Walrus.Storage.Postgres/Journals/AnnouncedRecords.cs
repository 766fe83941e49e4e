using System.Buffers.Text;
using System.Globalization;

namespace Walrus.Storage.Journals;

/// <summary>
/// Small records travel in the notice of their append, so followers have them one round trip before a query could return them.
/// A notice is the first position, then each record in base64, separated by spaces. Whatever is missing here is read from the table.
/// </summary>
internal sealed class AnnouncedRecords
{
    // PostgreSQL refuses a notice of 8000 bytes.
    private const int MaxNoticeLength = 7_900;
    private const int MaxKept = 64;

    private readonly Queue<JournalRecord> _records = [];

    /// <summary>The notice for an append; empty if the records are too large.</summary>
    public static string ToNotice(long position, IReadOnlyList<ReadOnlyMemory<byte>> records) =>
        records.Sum(static record => Base64.GetMaxEncodedToUtf8Length(record.Length) + 1L) > MaxNoticeLength
            ? ""
            : string.Join(' ', [position.ToString(CultureInfo.InvariantCulture), .. records.Select(
                static record => Convert.ToBase64String(record.Span))]);

    /// <summary>Keeps the records of a notice. Ignores a notice of any other form.</summary>
    public void Add(string notice)
    {
        string[] words = notice.Split(' ');
        if (!long.TryParse(words[0], NumberStyles.None, CultureInfo.InvariantCulture, out long position))
            return;
        lock (_records)
        {
            foreach (string word in words.Skip(1).TakeWhile(static word => Base64.IsValid(word)))
                _records.Enqueue(new JournalRecord(position++, Convert.FromBase64String(word)));
            while (_records.Count > MaxKept)
                _records.Dequeue();
        }
    }

    /// <summary>Whether the record at this position is here. Drops all earlier ones.</summary>
    public bool Has(long position)
    {
        lock (_records)
        {
            while (_records.Count > 0 && _records.Peek().Position < position)
                _records.Dequeue();
            return _records.Count > 0 && _records.Peek().Position == position;
        }
    }

    /// <summary>Hands out a record only once, so that a later read, such as the scrub's, checks the table.</summary>
    public JournalRecord? Take(long position)
    {
        lock (_records)
            return Has(position) ? _records.Dequeue() : null;
    }

    public void Clear()
    {
        lock (_records)
            _records.Clear();
    }
}
