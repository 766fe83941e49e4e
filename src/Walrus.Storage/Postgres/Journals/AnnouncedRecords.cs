using System.Buffers.Text;
using System.Globalization;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Postgres.Journals;

/// <summary>
/// Caches the small records that arrive in append notifications, which saves followers a round trip. A notification consists of the first
/// position and then each record in Base64, separated by spaces. A remark may follow, in Base64 after an exclamation mark.
/// Records that are not cached are read from the table.
/// </summary>
internal sealed class AnnouncedRecords
{
    // PostgreSQL rejects a notification payload of 8000 bytes or more.
    private const int MaxNoticeLength = 7_900;
    private const int MaxKept = 64;
    private const string RemarkStart = " !";

    private readonly Queue<JournalRecord> _records = [];

    // The position after the last notification's records, or -1 if that notification had none.
    private long _end = -1;

    /// <summary>Builds the notification for an append. It leaves out the records if they are too large.</summary>
    public static string ToNotice(long position, IReadOnlyList<ReadOnlyMemory<byte>> records, ReadOnlySpan<byte> remark = default)
    {
        string end = remark.IsEmpty ? "" : RemarkStart + Convert.ToBase64String(remark);
        if (records.Sum(static record => Base64.GetMaxEncodedToUtf8Length(record.Length) + 1L) + end.Length > MaxNoticeLength)
            return end;
        IEnumerable<string> words = records.Select(static record => Convert.ToBase64String(record.Span));
        return string.Join(' ', words.Prepend(position.ToString(CultureInfo.InvariantCulture))) + end;
    }

    /// <summary>Returns the remark of a notification, which is empty if there is none or it is malformed.</summary>
    public static byte[] RemarkOf(string notice) =>
        notice.Split(RemarkStart) is [_, string remark] && Base64.IsValid(remark) ? Convert.FromBase64String(remark) : [];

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
