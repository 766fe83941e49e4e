using Walrus.Core.Bcs;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Journals;
using Walrus.Storage.Journals;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Takes another operator's blocks into the journal and the replica. Each is executed first, so that no source can leave a block in the
/// journal that stops the next start. Several sources may deliver at once.
/// </summary>
internal sealed class BlockWriter(ILedgerJournal journal, LedgerLead lead, BlockDates dates, Func<LedgerMachine, bool> until) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private TimeSpan _journaledOffset;

    /// <summary>The timestamp of the steady clock at which the last block was taken.</summary>
    public long LastWrite { get; private set; } = dates.Time.GetTimestamp();

    /// <summary>Takes the blocks that are new, up to the first that is dated ahead.</summary>
    /// <exception cref="LedgerDivergedException">A block does not follow from the one before it. The earlier ones are taken.</exception>
    public async Task WriteAsync(IEnumerable<Block> blocks, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            foreach (Block block in blocks.Where(block => block.Header.Height > lead.Machine.Head.Height))
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (until(lead.Machine) || !dates.Admits(block.Header))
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
        PreparedBlock prepared = lead.Machine.Prepare(block.Transactions, block.Header.TimestampMs);
        return prepared.Produced.Block.Header == block.Header
            ? prepared
            : throw new LedgerDivergedException(block.Header.Height, "its transactions give another header");
    }

    private async Task AppendAsync(PreparedBlock block)
    {
        TimeSpan offset = dates.Offset;
        byte[] entry = BcsFormat.ToBytes<JournalEntry>(new JournalEntry.Appended(block.Produced.Block));
        ReadOnlyMemory<byte>[] entries =
            offset == _journaledOffset ? [entry] : [BcsFormat.ToBytes<JournalEntry>(new JournalEntry.ClockMoved(offset)), entry];
        long position = await journal.AppendAsync(lead.Position, entries);
        (_journaledOffset, LastWrite) = (offset, dates.Time.GetTimestamp());
        await lead.CommitAsync(block, position, entry.Length);
    }
}
