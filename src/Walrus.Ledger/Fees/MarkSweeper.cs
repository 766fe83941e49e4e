using Walrus.Core.Identifiers;
using Walrus.Ledger.Queries;
using Walrus.Ledger.State;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger.Fees;

/// <summary>
/// Removes expired renewal marks a few at a time, because millions may expire in the same epoch. Rules, hashes and snapshots ignore expired
/// marks, so replicas do not need to agree on how far they have swept.
/// </summary>
internal sealed class MarkSweeper(StoreSession? session)
{
    private const int MarksPerBlock = 256;

    private readonly IdsByEnd _marks = new(session, Section.MarkQueue, Section.MarkQueueCounts);
    private (Epoch, ObjectId) _swept;

    public void Add(ObjectId id, RenewalMark mark) => _marks.Move(id, before: null, mark.Until);

    /// <summary>Removes some expired marks in a block's layer before it is committed, and indexes the marks that the block added.</summary>
    public void Sweep(LedgerState head, LedgerState block)
    {
        Table<ObjectId, RenewalMark> marks = block.Fees.Renewed;

        // Remove more marks than the block adds, so that the sweep cannot fall behind.
        foreach ((Epoch until, ObjectId id) in _marks.List(_swept, head.Now).Take(MarksPerBlock + marks.ChangedKeys.Count))
        {
            if (marks.Find(id)?.Until == until)
                marks.Remove(id);
            _swept = (until, id);
        }

        foreach (ObjectId id in marks.ChangedKeys)
            _marks.Move(id, head.Fees.Renewed.Find(id)?.Until, marks.Find(id)?.Until);
    }
}
