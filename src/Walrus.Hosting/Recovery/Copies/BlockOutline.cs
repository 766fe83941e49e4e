using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>The start of a block in the journal. It is much cheaper to read than the block's transactions.</summary>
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
