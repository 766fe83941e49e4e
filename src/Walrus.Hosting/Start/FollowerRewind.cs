using System.Globalization;
using System.Text;
using Walrus.Client.Buffers;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Hosting.Options;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Blocks;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.History;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Start;

/// <summary>
/// Implements <c>--ledger-was-restored</c> for a follower by truncating its journal to the last block that the orderer still has. As in a
/// restore, the whole old journal is moved aside.
/// </summary>
internal static class FollowerRewind
{
    /// <summary>Truncates the journal if necessary, and returns whether it has blocks that the slivers can be compared with.</summary>
    /// <exception cref="OptionException">The orderer cannot be queried, or the journal is in use. Nothing was changed.</exception>
    public static async Task<bool> RunAsync(ServerOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        if (LedgerStore.OfJournal(options) is not { } store || !await store.HasJournalAsync(cancellationToken))
            return false;
        using FileStream spool = TemporaryFile.Create(options.DataFolder, bufferSize: 1 << 16);
        long first, frameBytes;
        await using (ILedgerJournal journal = store.OpenJournal())
        {
            if (await JournalBlocks.FindLastAsync(journal, cancellationToken) is not { } last)
                return false;
            ulong shared = await FindSharedAsync(options, journal, last.Header.Height, cancellationToken);
            if (shared == last.Header.Height)
                return true;
            if (await store.FindUserAsync(cancellationToken) is { } user)
                throw new OptionException($"--ledger-was-restored: {user}. Stop it first. Nothing was changed.");
            long end = (await JournalBlocks.LocateAsync(journal, shared, cancellationToken))?.Position ?? 0;
            first = end == 0 ? ILedgerJournal.Whole : await journal.GetFirstAsync(cancellationToken);
            if (first != ILedgerJournal.Whole)
                await SaveAsync(journal.ReadBeginningAsync(first, cancellationToken), spool, cancellationToken);
            frameBytes = spool.Length;
            await SaveAsync(
                journal.ReadKeptAsync(cancellationToken).TakeWhile(record => record.Position <= end).Select(static record => record.Bytes),
                spool, cancellationToken);
        }

        DateTimeOffset date = await new RestoreDates(options).ChooseAsync(store, time, cancellationToken);

        // While the clock is behind, the dates of two rewinds differ only in their last digit.
        string aside = string.Create(CultureInfo.InvariantCulture, $"before_{date:yyyyMMddHHmmss_fffffff}");
        await store.BeginRestoreAsync(aside, cancellationToken);
        IEnumerable<JournalRecord> records =
            Load(spool, frameBytes, spool.Length).Select((bytes, index) => new JournalRecord(index == 0 ? 0 : first + index - 1, bytes));
        await using (ILedgerJournal journal = store.OpenJournal())
        {
            await journal.AcquireWriterAsync(cancellationToken);
            await new KeptJournal(records.ToAsyncEnumerable(), first, Load(spool, 0, frameBytes).ToAsyncEnumerable())
                .AppendToAsync(journal, static _ => { }, cancellationToken);
        }

        await store.SaveNoteAsync(new RestoreNote(date), cancellationToken);
        return true;
    }

    /// <summary>
    /// Returns the last height that the journal shares with the first contact, or the height before its first block if none is shared.
    /// A block that the contact has pruned cannot be compared, so it counts as shared only if a later one is.
    /// </summary>
    private static async Task<ulong> FindSharedAsync(
        ServerOptions options, ILedgerJournal journal, ulong last, CancellationToken cancellationToken)
    {
        using FollowerStart follower = new(options);
        using SocketNodeConnector nodes = new();
        LedgerSource contact = follower.Reach((await LedgerFounding.FindAsync(journal, cancellationToken))!, nodes).First();
        try
        {
            BlockHeader head = await contact.GetHeadAsync(cancellationToken);
            if (head.Network != (await JournalBlocks.FindAsync(journal, last, cancellationToken))!.Header.Network)
                throw new OptionException($"--ledger-was-restored: {contact.Url} belongs to another network. Nothing was changed.");
            ulong shared = await JournalBlocks.FindFirstHeightAsync(journal, cancellationToken) - 1;
            for (ulong lower = shared, upper = Math.Min(last, head.Height); lower < upper;)
            {
                ulong middle = upper - (upper - lower) / 2;
                Block? ours = await JournalBlocks.FindAsync(journal, middle, cancellationToken);
                bool? isShared = await HasAsync(contact, ours!.Header, cancellationToken);
                (lower, upper) = isShared == false ? (lower, middle - 1) : (middle, upper);
                shared = isShared == true ? middle : shared;
            }

            return shared;
        }
        catch (LedgerApiException ex)
        {
            throw new OptionException($"--ledger-was-restored: cannot compare with {contact.Url}. {ex.Message} Nothing was changed.");
        }
    }

    /// <summary>Returns null if the contact has pruned the block at that height.</summary>
    private static async Task<bool?> HasAsync(LedgerSource contact, BlockHeader block, CancellationToken cancellationToken)
    {
        try
        {
            BlockRange theirs = await contact.GetBlocksAsync(block.Height, limit: 1, TimeSpan.Zero, cancellationToken);
            return theirs.Blocks.FirstOrDefault()?.Header == block;
        }
        catch (LedgerApiException ex) when (ex.Reason == LedgerSource.NotKept)
        {
            return null;
        }
    }

    private static async Task SaveAsync(IAsyncEnumerable<ReadOnlyMemory<byte>> pieces, Stream spool, CancellationToken cancellationToken)
    {
        await foreach (ReadOnlyMemory<byte> piece in pieces.WithCancellation(cancellationToken))
        {
            await spool.WriteAsync(BitConverter.GetBytes(piece.Length), cancellationToken);
            await spool.WriteAsync(piece, cancellationToken);
        }
    }

    /// <summary>Reads the pieces in a part of the spool. Another part may be read in between.</summary>
    private static IEnumerable<ReadOnlyMemory<byte>> Load(Stream spool, long offset, long end)
    {
        using BinaryReader reader = new(spool, Encoding.UTF8, leaveOpen: true);
        while (offset < end)
        {
            spool.Position = offset;
            byte[] piece = reader.ReadBytes(reader.ReadInt32());
            offset = spool.Position;
            yield return piece;
        }
    }
}
