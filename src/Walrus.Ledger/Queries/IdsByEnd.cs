using Walrus.Core.Identifiers;
using Walrus.Ledger.State;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger.Queries;

/// <summary>A queue of objects, earliest end first. No rule of the ledger reads it.</summary>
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

    /// <summary>Those that come after a place in the queue, up to an end. Only what is read costs time.</summary>
    /// <remarks>The count spares a store from stepping over the deleted keys of an empty range.</remarks>
    public IEnumerable<(Epoch End, ObjectId Id)> List((Epoch End, ObjectId Id) after, Epoch lastEnd) =>
        Count(after.End, lastEnd) == 0 ? [] : _ids.Between(after, (lastEnd, KeyFormats.ObjectId.Last)).SkipWhile(item => item == after);

    /// <summary>How many end in these epochs, both included.</summary>
    public long Count(Epoch firstEnd, Epoch lastEnd) =>
        _countByEnd.Unordered().Where(entry => entry.Key >= firstEnd && entry.Key <= lastEnd).Sum(static entry => (long)entry.Value.Value);

    /// <summary>Moves an object from one end to another. Null means that it is not in the queue.</summary>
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
