using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard.Explorer;

/// <summary>Reads blocks and transactions of any age from the journal, together with the events that this process retains.</summary>
internal sealed class LedgerBook(LedgerReplica replica, LedgerArchive archive, LedgerHistory history)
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
        TransactionRecord[] transactions =
        [
            .. block.Transactions.Select((signed, index) => new TransactionRecord(
                signed, block.Header, effects[index],
                effects[index]?.Events ?? (IReadOnlyList<LedgerEvent>?)events?.Where(item => item.TransactionIndex == index).ToArray())),
        ];
        return new BlockRecord(
            block.Header, transactions, events?.Where(static item => item.TransactionIndex == LedgerEvent.NoTransaction).ToArray() ?? []);
    }

    /// <summary>
    /// Finds a transaction. An expired transaction is found only if the height of its block is given. Otherwise, returns null.
    /// </summary>
    /// <exception cref="EventsUnreadableException">The event log is damaged, or its device has failed.</exception>
    public async Task<TransactionRecord?> FindTransactionAsync(TransactionDigest digest, ulong? height, CancellationToken cancellation)
    {
        ulong? place = replica.Read(machine => machine.FindEffects(digest))?.Height ?? height;
        return place is { } known && await FindBlockAsync(known, cancellation) is { } block
            ? block.Transactions.FirstOrDefault(transaction => transaction.Signed.Digest == digest)
            : null;
    }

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
}
