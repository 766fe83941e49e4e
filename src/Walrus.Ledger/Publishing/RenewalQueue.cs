using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;

namespace Walrus.Ledger.Publishing;

/// <summary>The shared blobs that ask to be renewed, earliest end first. No rule of the ledger reads it.</summary>
internal sealed class RenewalQueue
{
    private readonly SortedSet<(Epoch End, ObjectId Id)> _blobs = [];
    private readonly Dictionary<Epoch, long> _countByEnd = [];

    public bool IsEmpty => _blobs.Count == 0;

    /// <summary>Those that come after a place in the queue, up to an end. Only what is read costs time.</summary>
    public IEnumerable<(Epoch End, ObjectId Id)> List((Epoch End, ObjectId Id) after, Epoch lastEnd) =>
        after.End > lastEnd ? [] : _blobs.GetViewBetween(after, (lastEnd.Plus(1), default)).SkipWhile(blob => blob == after);

    /// <summary>How many end in these epochs, both included.</summary>
    public long Count(Epoch firstEnd, Epoch lastEnd) =>
        _countByEnd.Where(entry => entry.Key >= firstEnd && entry.Key <= lastEnd).Sum(static entry => entry.Value);

    public void Follow(LedgerObject? before, LedgerObject? after)
    {
        if (before is SharedBlob former && _blobs.Remove((former.Blob.End, former.Id)) && --_countByEnd[former.Blob.End] == 0)
            _countByEnd.Remove(former.Blob.End);
        if (after is SharedBlob shared && Keeping.AsksForRenewal(shared) && _blobs.Add((shared.Blob.End, shared.Id)))
            _countByEnd[shared.Blob.End] = _countByEnd.GetValueOrDefault(shared.Blob.End) + 1;
    }
}
