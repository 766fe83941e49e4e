using Walrus.Core.Identifiers;
using Walrus.Ledger.State;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger.Queries;

/// <summary>A queue of object ids, ordered by end epoch. No ledger rule depends on it.</summary>
internal sealed class IdsByEnd
{
    private static readonly KeyFormat<(Epoch, ObjectId)> Keys = KeyFormats.Epoch.Then(KeyFormats.ObjectId);

    private readonly SortedKeys<(Epoch End, ObjectId Id)> _ids;
    private readonly Table<Epoch, Total> _countByEnd = new();

    public IdsByEnd(StoreSession? session, Section ids, Section counts)
    {
        _ids = new(session, ids, Keys);
        session?.Mirror(counts, _countByEnd, KeyFormats.Epoch, Total.Format);
    }

    public bool IsEmpty => _countByEnd.Count() == 0;

    /// <summary>Lazily enumerates the entries after a position in the queue, up to and including an end epoch.</summary>
    /// <remarks>The count is checked first, so that the store does not scan deleted keys when the range is empty.</remarks>
    public IEnumerable<(Epoch End, ObjectId Id)> List((Epoch End, ObjectId Id) after, Epoch lastEnd) =>
        Count(after.End, lastEnd) == 0 ? [] : _ids.Between(after, (lastEnd, KeyFormats.ObjectId.Last)).SkipWhile(item => item == after);

    /// <summary>Returns the number of objects whose end epoch is in the inclusive range.</summary>
    public long Count(Epoch firstEnd, Epoch lastEnd) =>
        _countByEnd.Unordered().Where(entry => entry.Key >= firstEnd && entry.Key <= lastEnd).Sum(static entry => (long)entry.Value.Value);

    /// <summary>Changes an object's end epoch. A null epoch means that the object is not in the queue.</summary>
    public void Move(ObjectId id, Epoch? before, Epoch? after)
    {
        if (before == after)
            return;
        _ids.Replace(before is null ? null : (before.Value, id), after is null ? null : (after.Value, id));
        if (before is { } former)
            AddToCount(former, -1);
        if (after is { } end)
            AddToCount(end, 1);
    }

    private void AddToCount(Epoch end, int change)
    {
        long count = (long)(_countByEnd.Find(end)?.Value ?? 0) + change;
        if (count == 0)
            _countByEnd.Remove(end);
        else
            _countByEnd.Set(end, new Total((ulong)count));
    }
}
