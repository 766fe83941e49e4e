using System.Buffers.Text;
using System.Globalization;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Postgres.Journals;

/// <summary>
/// Caches the small records that arrive in append notifications, which saves followers a round trip. A notification consists of the first
/// position and then each record in Base64, separated by spaces. Records that are not cached are read from the table.
/// </summary>
internal sealed class AnnouncedRecords
{
    // PostgreSQL rejects a notification payload of 8000 bytes or more.
    private const int MaxNoticeLength = 7_900;
    private const int MaxKept = 64;

    private readonly Queue<JournalRecord> _records = [];

    // The position after the last notification's records, or -1 if that notification had none.
    private long _end = -1;

    /// <summary>Builds the notification for an append. It is empty if the records are too large.</summary>
    public static string ToNotice(long position, IReadOnlyList<ReadOnlyMemory<byte>> records) =>
        records.Sum(static record => Base64.GetMaxEncodedToUtf8Length(record.Length) + 1L) > MaxNoticeLength
            ? ""
            : string.Join(' ', [position.ToString(CultureInfo.InvariantCulture), .. records.Select(
                static record => Convert.ToBase64String(record.Span))]);

    /// <summary>Caches the records in a notification. Malformed notifications are ignored.</summary>
    public void Add(string notice)
    {
        string[] words = notice.Split(' ');
        bool isValid = long.TryParse(words[0], NumberStyles.None, CultureInfo.InvariantCulture, out long position);
        lock (_records)
        {
            _end = -1;
            foreach (string word in words.Skip(1).TakeWhile(word => isValid && Base64.IsValid(word)))
            {
                _records.Enqueue(new JournalRecord(position++, Convert.FromBase64String(word)));
                _end = position;
            }

            while (_records.Count > MaxKept)
                _records.Dequeue();
        }
    }

    /// <summary>Returns whether the last notification brought the record before this position, and no later one.</summary>
    public bool EndsAt(long position)
    {
        lock (_records)
            return _end == position;
    }

    /// <summary>Returns whether the record at this position is cached, and discards all earlier records.</summary>
    public bool Has(long position)
    {
        lock (_records)
        {
            while (_records.Count > 0 && _records.Peek().Position < position)
                _records.Dequeue();
            return _records.Count > 0 && _records.Peek().Position == position;
        }
    }

    /// <summary>Returns a cached record and removes it from the cache, so that a later read, such as a scrub, checks the table.</summary>
    public JournalRecord? Take(long position)
    {
        lock (_records)
            return Has(position) ? _records.Dequeue() : null;
    }

    public void Clear()
    {
        lock (_records)
        {
            _records.Clear();
            _end = -1;
        }
    }
}
