using System.Globalization;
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
            await SaveAsync(journal, end, spool, cancellationToken);
        }

        DateTimeOffset date = await new RestoreDates(options).ChooseAsync(store, time, cancellationToken);

        // While the clock is behind, the dates of two rewinds differ only in their last digit.
        string aside = string.Create(CultureInfo.InvariantCulture, $"before_{date:yyyyMMddHHmmss_fffffff}");
        await store.BeginRestoreAsync(aside, cancellationToken);
        await using (ILedgerJournal journal = store.OpenJournal())
            await LoadAsync(spool, journal, cancellationToken);
        await store.SaveNoteAsync(new RestoreNote(date), cancellationToken);
        return true;
    }

    /// <summary>
    /// Returns the last height that the journal shares with the first contact, or the height before its first block if none is shared.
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
            ulong upper = Math.Min(last, head.Height);
            while (shared < upper)
            {
                ulong middle = upper - (upper - shared) / 2;
                BlockRange theirs = await contact.GetBlocksAsync(middle, limit: 1, TimeSpan.Zero, cancellationToken);
                Block? ours = await JournalBlocks.FindAsync(journal, middle, cancellationToken);
                (shared, upper) = theirs.Blocks.FirstOrDefault()?.Header == ours!.Header ? (middle, upper) : (shared, middle - 1);
            }

            return shared;
        }
        catch (LedgerApiException ex)
        {
            throw new OptionException($"--ledger-was-restored: cannot compare with {contact.Url}. {ex.Message} Nothing was changed.");
        }
    }

    private static async Task SaveAsync(ILedgerJournal journal, long end, Stream spool, CancellationToken cancellationToken)
    {
        await foreach (JournalRecord record in journal.ReadAsync(0, cancellationToken))
        {
            if (record.Position > end)
                return;
            await spool.WriteAsync(BitConverter.GetBytes(record.Bytes.Length), cancellationToken);
            await spool.WriteAsync(record.Bytes, cancellationToken);
        }
    }

    private static async Task LoadAsync(Stream spool, ILedgerJournal journal, CancellationToken cancellationToken)
    {
        const int BatchBytes = 4 << 20;
        long position = await journal.AcquireWriterAsync(cancellationToken);
        using BinaryReader reader = new(spool);
        for (spool.Position = 0; spool.Position < spool.Length;)
        {
            List<ReadOnlyMemory<byte>> batch = [];
            for (long end = Math.Min(spool.Position + BatchBytes, spool.Length); spool.Position < end;)
                batch.Add(reader.ReadBytes(reader.ReadInt32()));
            position = await journal.AppendAsync(position, batch, cancellationToken);
        }
    }
}
