using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>A block's header and transaction count, which are much cheaper to read from the journal than the whole block.</summary>
internal sealed record BlockOutline(BlockHeader Header, int Transactions)
{
    private const int BlockEntry = 1, SealedBlockEntry = 3;

    /// <summary>Returns null if the record is not a block.</summary>
    public static BlockOutline? Of(ReadOnlyMemory<byte> record)
    {
        BcsReader reader = new(record.Span);
        return reader.Uleb() is BlockEntry or SealedBlockEntry ? new BlockOutline(BlockHeader.Read(ref reader), reader.Uleb()) : null;
    }
}
