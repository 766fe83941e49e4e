using Walrus.Ledger.Availability;
using Walrus.Ledger.Execution;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Blocks;

/// <summary>
/// A block that has been executed but is not yet part of the ledger. The orderer writes it to the journal first, and commits it once it is
/// durable. Discarding it has no effect on the ledger.
/// </summary>
internal sealed class PreparedBlock
{
    internal PreparedBlock(LedgerState head, LedgerHead parent, BlockDraft draft, SparseMerkleMap availability, ProducedBlock produced) =>
        (Base, Parent, Draft, Availability, Produced) = (head, parent, draft, availability, produced);

    /// <summary>The block and the outcomes of the transactions that were submitted for it.</summary>
    public ProducedBlock Produced { get; }

    /// <summary>The state on which the block was executed.</summary>
    internal LedgerState Base { get; }

    internal LedgerHead Parent { get; }

    internal BlockDraft Draft { get; }

    internal SparseMerkleMap Availability { get; }
}
