using Walrus.Ledger.Blocks;
using Walrus.Storage.Journals;

namespace Walrus.Grains.Ledger;

/// <summary>Blocks of any age, from the journal.</summary>
public sealed class LedgerArchive(ILedgerJournal journal, LedgerReplica replica)
{
    /// <summary>The block at a height that the replica has reached, or null if it has not. Block 0 is computed, not stored.</summary>
    public async Task<Block?> FindAsync(ulong height, CancellationToken cancellation = default)
    {
        (ulong head, Block genesis) = replica.Read(static machine => (machine.Head.Height, machine.GenesisBlock));
        if (height > head)
            return null;
        return height == 0 ? genesis : await JournalBlocks.FindAsync(journal, height, cancellation);
    }
}
