using Walrus.Core.Buffers;
using Walrus.Ledger.Blocks;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Caches the blocks whose signatures this process has verified, until it reads them back from the journal. Verifying the signature is two
/// thirds of a transaction's cost, and the same bytes need no second check. The cache is bounded, and a block that does not fit is verified
/// again. This class is thread-safe.
/// </summary>
internal sealed class CheckedSignatures
{
    private static readonly long BytesMax = MemoryPlan.Current.Cache(64 << 20);

    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, Block> _blocks = [];
    private long _bytes;

    /// <summary>Adds a block whose signatures have all been verified.</summary>
    public void Add(Block block)
    {
        long length = LengthOf(block);
        lock (_lock)
        {
            if (block.Transactions.IsEmpty || _bytes + length > BytesMax || !_blocks.TryAdd(block.Header.Height, block))
                return;
            _bytes += length;
        }
    }

    /// <summary>Copies the cached verification results to the matching transactions of a block that was read from the journal.</summary>
    public void Settle(Block read)
    {
        Block? known;
        lock (_lock)
        {
            if (!_blocks.Remove(read.Header.Height, out known))
                return;
            _bytes -= LengthOf(known);
        }

        for (int i = 0; i < Math.Min(known.Transactions.Length, read.Transactions.Length); i++)
            read.Transactions[i].TakeSignatureCheck(known.Transactions[i]);
    }

    private static long LengthOf(Block block) => block.Transactions.Sum(static transaction => (long)transaction.Length);
}
