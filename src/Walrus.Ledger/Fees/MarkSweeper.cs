using Walrus.Core.Identifiers;
using Walrus.Ledger.Queries;
using Walrus.Ledger.State;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger.Fees;

/// <summary>
/// Removes past renewal marks, a few with each block, because millions may end with one epoch. Rules, hashes and snapshots ignore them,
/// so replicas need not agree on how far they have swept.
/// </summary>
internal sealed class MarkSweeper(StoreSession? session)
{
    private const int MarksPerBlock = 256;

    private readonly IdsByEnd _marks = new(session, Section.MarkQueue, Section.MarkQueueCounts);
    private (Epoch, ObjectId) _swept;

    public void Add(ObjectId id, RenewalMark mark) => _marks.Move(id, before: null, mark.Until);

    /// <summary>Adds removals to a block's layer before it is committed, and takes up the block's own marks.</summary>
    public void Sweep(LedgerState head, LedgerState block)
    {
        Table<ObjectId, RenewalMark> marks = block.Fees.Renewed;

        // It removes more than the block adds, and so cannot fall behind.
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
