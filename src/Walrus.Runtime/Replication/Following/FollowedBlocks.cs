using Walrus.Ledger.Blocks;
using Walrus.Ledger.Errors;
using Walrus.Runtime.Replication.Ordering;

namespace Walrus.Runtime.Replication.Following;

/// <summary>
/// Writes another operator's blocks to the journal and the replica. Each block is executed first, so that a source cannot put a block in
/// the journal that would break the next startup. Several sources may deliver blocks concurrently.
/// </summary>
internal sealed class FollowedBlocks(JournalWriter writer, BlockDates dates) : IDisposable
{
    private readonly SemaphoreSlim _lock = new(1, 1);
    private TimeSpan _journaledOffset;

    /// <summary>The steady clock's timestamp when the last block was written.</summary>
    public long LastWrite { get; private set; } = dates.Time.GetTimestamp();

    /// <summary>Writes the new blocks, stopping at the first one that is dated in the future or was ordered by the committee.</summary>
    /// <exception cref="LedgerDivergedException">
    /// A block does not follow from its predecessor. The blocks before it have been written.
    /// </exception>
    public async Task WriteAsync(IEnumerable<Block> blocks, CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken);
        try
        {
            foreach (Block block in blocks.Where(block => block.Header.Height > writer.Machine.Head.Height))
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (writer.Machine.OrdersByCommittee || !dates.Admits(block.Header))
                    return;
                await AppendAsync(Execute(block));
            }
        }
        finally
        {
            _lock.Release();
        }
    }

    public void Dispose() => _lock.Dispose();

    private PreparedBlock Execute(Block block)
    {
        PreparedBlock prepared = writer.Machine.PrepareClaimed(block);
        return prepared.Produced.Block.Header == block.Header
            ? prepared
            : throw new LedgerDivergedException(block.Header.Height, "its transactions produce a different header");
    }

    private async Task AppendAsync(PreparedBlock block)
    {
        TimeSpan offset = dates.Offset;
        await writer.WriteAsync(block, offset == _journaledOffset ? null : offset);
        _journaledOffset = offset;
        LastWrite = dates.Time.GetTimestamp();
    }
}
