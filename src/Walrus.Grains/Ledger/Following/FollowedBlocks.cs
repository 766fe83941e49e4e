using Walrus.Ledger.Blocks;
using Walrus.Ledger.Errors;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Takes another operator's blocks into the journal and the replica. Each is executed first, so that no source can leave a block in the
/// journal that stops the next start. Several sources may deliver at once.
/// </summary>
internal sealed class FollowedBlocks(JournalWriter writer, BlockDates dates) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private TimeSpan _journaledOffset;

    /// <summary>The timestamp of the steady clock at which the last block was taken.</summary>
    public long LastWrite { get; private set; } = dates.Time.GetTimestamp();

    /// <summary>Takes the blocks that are new, up to the first that is dated ahead or that the committee has ordered.</summary>
    /// <exception cref="LedgerDivergedException">A block does not follow from the one before it. The earlier ones are taken.</exception>
    public async Task WriteAsync(IEnumerable<Block> blocks, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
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
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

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
