using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard.Explorer;

/// <summary>Reads blocks and transactions of any age from the journal, together with the events that this process retains.</summary>
internal sealed class LedgerBook(LedgerReplica replica, LedgerArchive archive, LedgerHistory history, ReceiptBook receipts)
{
    private const ulong EventsBack = 50_000;
    private const int Page = 1000;

    /// <summary>Returns up to <paramref name="count"/> blocks, starting at a height and going downwards.</summary>
    /// <param name="from">The first height.</param>
    /// <param name="count">The maximum number of blocks.</param>
    /// <param name="known">Blocks that need not be read again.</param>
    /// <param name="cancellation">Cancels the operation between two blocks.</param>
    public async Task<IReadOnlyList<Block>> ListAsync(ulong from, int count, IEnumerable<Block> known, CancellationToken cancellation)
    {
        Dictionary<ulong, Block> read = known.ToDictionary(static block => block.Header.Height);
        List<Block> blocks = [];
        for (ulong i = 0; i < (ulong)count && i <= from; i++)
        {
            if ((read.GetValueOrDefault(from - i) ?? await archive.FindAsync(from - i, cancellation)) is { } block)
                blocks.Add(block);
        }

        return blocks;
    }

    /// <summary>Returns the block at a height, or null if it does not exist yet.</summary>
    /// <exception cref="EventsUnreadableException">The event log is damaged, or its device has failed.</exception>
    public async Task<BlockRecord?> FindBlockAsync(ulong height, CancellationToken cancellation)
    {
        if (await archive.FindAsync(height, cancellation) is not { } block)
            return null;
        TransactionEffects?[] effects =
            replica.Read(machine => block.Transactions.Select(signed => machine.FindEffects(signed.Digest)).ToArray());
        // The genesis has events without transactions.
        IReadOnlyList<LedgerEvent>? events = height == 0 || effects.Contains(null)
            ? await history.OfBlockAsync(height, cancellation)
            : null;
        ILookup<uint, LedgerEvent>? byTransaction = events?.ToLookup(static item => item.TransactionIndex);
        TransactionRecord[] transactions = Describe(
            block, await receipts.OfBlockAsync(block, cancellation),
            index => effects[index]?.Events ?? (IReadOnlyList<LedgerEvent>?)byTransaction?[(uint)index].ToArray());
        return new BlockRecord(block.Header, transactions, [.. byTransaction?[LedgerEvent.NoTransaction] ?? []]);
    }

    /// <summary>Returns a block's transactions for a list, which needs no events. An outcome that cannot be read is unknown.</summary>
    public async Task<IReadOnlyList<TransactionRecord>> ListOutcomesAsync(Block block, CancellationToken cancellation)
    {
        try
        {
            TransactionReceipt?[] kept = await receipts.OfBlockAsync(block, cancellation);
            // A block may be older than the receipts. Its events still show which transactions have succeeded.
            return kept.Contains(null) && await FindBlockAsync(block.Header.Height, cancellation) is { } whole
                ? whole.Transactions
                : Describe(block, kept, static _ => null);
        }
        catch (EventsUnreadableException)
        {
            return Describe(block, new TransactionReceipt?[block.Transactions.Length], static _ => null);
        }
    }

    /// <summary>Searches for a block's hash or a transaction's digest, in the blocks below a height or from the newest down.</summary>
    /// <exception cref="EventsUnreadableException">The event log is damaged, or its device has failed.</exception>
    internal Task<ReceiptSearch> SearchAsync(Bytes32 key, long? before, CancellationToken cancellation) =>
        receipts.SearchAsync(key, from: 0, before > 0 ? (ulong)before : ulong.MaxValue, cancellation);

    /// <summary>Returns a transaction of a block, or null if the block does not have it.</summary>
    /// <exception cref="EventsUnreadableException">The event log is damaged, or its device has failed.</exception>
    public async Task<TransactionRecord?> FindTransactionAsync(TransactionDigest digest, ulong height, CancellationToken cancellation) =>
        (await FindBlockAsync(height, cancellation))?.Transactions.FirstOrDefault(transaction => transaction.Signed.Digest == digest);

    /// <summary>Returns the time of the event at a position, or null if this process no longer retains the event.</summary>
    public async Task<DateTimeOffset?> FindTimeAsync(ulong position, CancellationToken cancellation)
    {
        try
        {
            ulong height = (await history.ReadAsync(position, 1, cancellation))[0].Height;
            BlockHeader? header = replica.Headers.Find(height) ?? (await archive.FindAsync(height, cancellation))?.Header;
            return header is null ? null : Views.Words.At(header.TimestampMs);
        }
        catch (Exception ex) when (ex is EventsNotKeptException or EventsUnreadableException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns a blob's recent events, oldest first. They are needed because the ledger's state has no record of an expired blob.
    /// </summary>
    /// <exception cref="EventsUnreadableException">The event log is damaged, or its device has failed.</exception>
    public async Task<IReadOnlyList<LedgerEvent>> RecallAsync(BlobId blob, CancellationToken cancellation)
    {
        ulong end = replica.Read(static machine => machine.NextEventPosition);
        List<LedgerEvent> found = [];
        for (ulong next = Math.Max(history.First, end > EventsBack ? end - EventsBack : 0); next < end;)
        {
            IReadOnlyList<LedgerEvent> page = await history.ReadAsync(next, Page, cancellation);
            found.AddRange(page.Where(item => BlobStory.SubjectOf(item.Body) == blob));
            next = page[^1].Position + 1;
        }

        return found;
    }

    /// <summary>Returns a blob's certificate, or null if the blob is not certified or this process no longer retains the event.</summary>
    /// <exception cref="EventsUnreadableException">The event log is damaged, or its device has failed.</exception>
    public async Task<BlobCertificate?> FindCertificateAsync(BlobId blob, CancellationToken cancellation)
    {
        if (replica.Read(machine => machine.FindBlob(blob)?.CertifiedPosition) is not { } position || position < history.First)
            return null;
        LedgerEvent certified = (await history.ReadAsync(position, 1, cancellation))[0];
        return await FindBlockAsync(certified.Height, cancellation) is { } block
            ? BlobCertificate.Find(block.Transactions[(int)certified.TransactionIndex], blob)
            : null;
    }

    private static TransactionRecord[] Describe(Block block, TransactionReceipt?[] kept, Func<int, IReadOnlyList<LedgerEvent>?> eventsOf) =>
        [.. block.Transactions.Select((signed, i) => new TransactionRecord(signed, block.Header, eventsOf(i)) { Receipt = kept[i] })];
}
