using System.Net;
using Walrus.Core.Bcs;
using Walrus.Storage.Bookmarks;

namespace Walrus.Runtime.Replication.Pruning;

/// <summary>
/// Remembers how far each disk and follower has come, so that an absent one still holds the journal. Its times are those for which this
/// release has run, summed over all starts, so no leap of the clock and no standstill of the server shortens a wait. Thread-safe.
/// </summary>
/// <param name="file">Keeps the record between starts. If it is lost, all waits begin again.</param>
internal sealed class KnownBookmarks(ILedgerBookmark file)
{
    // Followers are known only by their addresses, so anybody can add one.
    private const int MaxFollowers = 256;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _disks = [], _followers = [];

    /// <param name="MovedAt">The <see cref="Age"/> at which the bookmark last changed.</param>
    private sealed record Entry(ulong Height, TimeSpan MovedAt);

    /// <summary>For how long every process has run this release. Only the job that prunes changes it.</summary>
    public TimeSpan Age { get; private set; }

    /// <summary>For how long the journal has been due for a pruning.</summary>
    public TimeSpan Overdue { get; private set; }

    public void NoteDisk(string store, ulong height) => Note(_disks, store, height, int.MaxValue);

    /// <summary>Notes that somebody has asked for the blocks after a height.</summary>
    public void NoteFollower(IPAddress? address, ulong height) => Note(_followers, $"{address}", height, MaxFollowers);

    public void Pass(TimeSpan time, bool isDue)
    {
        lock (_lock)
        {
            (Age, Overdue) = (Age + time, isDue ? Overdue + time : TimeSpan.Zero);
            foreach (string absent in _followers.Where(follower => !Holds(follower.Value)).Select(static pair => pair.Key).ToList())
                _followers.Remove(absent);
        }
    }

    /// <summary>Begins all waits again, because a process of an older release has been seen.</summary>
    public void StartOver()
    {
        lock (_lock)
        {
            (Age, Overdue) = (TimeSpan.Zero, TimeSpan.Zero);
            _disks.Clear();
            _followers.Clear();
        }
    }

    /// <summary>Forgets the bookmarks that a pruning has passed.</summary>
    public void RecordPruning(ulong firstHeight)
    {
        lock (_lock)
        {
            Overdue = TimeSpan.Zero;
            foreach (string passed in _disks.Where(disk => disk.Value.Height < firstHeight).Select(static pair => pair.Key).ToList())
                _disks.Remove(passed);
        }
    }

    /// <summary>Lists the disks whose bookmarks have moved recently.</summary>
    public List<JournalHold> ListDisks() => List(_disks, "a disk");

    /// <summary>Lists the followers that have moved recently. Together they delay a pruning no longer than one of them may.</summary>
    public List<JournalHold> ListFollowers() => Overdue < IJournalHolds.MaxAbsence ? List(_followers, "a follower") : [];

    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        if (await file.ReadAsync(cancellationToken) is not { } bytes)
            return;
        BcsReader reader = new(bytes.Span);
        lock (_lock)
        {
            (Age, Overdue) = (ReadTime(ref reader), ReadTime(ref reader));
            foreach (Dictionary<string, Entry> entries in new[] { _disks, _followers })
            {
                foreach ((string key, Entry entry) in reader.Vector(ReadEntry))
                    entries[key] = entry;
            }
        }
    }

    public ValueTask SaveAsync(CancellationToken cancellationToken)
    {
        BcsWriter writer = new();
        lock (_lock)
        {
            writer.U64((ulong)Age.Ticks);
            writer.U64((ulong)Overdue.Ticks);
            writer.Vector(_disks, WriteEntry);
            writer.Vector(_followers, WriteEntry);
        }

        return file.WriteAsync(writer.Written, cancellationToken);
    }

    private static TimeSpan ReadTime(ref BcsReader reader) => TimeSpan.FromTicks((long)reader.U64());

    private static (string Key, Entry Entry) ReadEntry(ref BcsReader reader) =>
        (reader.String(), new Entry(reader.U64(), ReadTime(ref reader)));

    private static void WriteEntry(BcsWriter writer, KeyValuePair<string, Entry> pair)
    {
        writer.String(pair.Key);
        writer.U64(pair.Value.Height);
        writer.U64((ulong)pair.Value.MovedAt.Ticks);
    }

    private bool Holds(Entry entry) => Age - entry.MovedAt < IJournalHolds.MaxAbsence;

    private List<JournalHold> List(Dictionary<string, Entry> entries, string holder)
    {
        lock (_lock)
            return [.. entries.Values.Where(Holds).Select(entry => new JournalHold(holder, entry.Height))];
    }

    private void Note(Dictionary<string, Entry> entries, string key, ulong height, int maxCount)
    {
        lock (_lock)
        {
            if (entries.TryGetValue(key, out Entry? known) ? known.Height != height : entries.Count < maxCount)
                entries[key] = new Entry(height, Age);
        }
    }
}
