using System.Runtime.CompilerServices;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage;
using Walrus.Storage.Events;

namespace Walrus.Runtime.Replication.History;

/// <summary>The result of a search for a block's hash or a transaction's digest.</summary>
/// <param name="Height">The block that was found, or null.</param>
/// <param name="Receipt">The transaction that was found, or null.</param>
/// <param name="Oldest">The lowest height that the search covered.</param>
/// <param name="HasOlder">Whether a search below <paramref name="Oldest"/> could find more.</param>
internal sealed record ReceiptSearch(ulong? Height, TransactionReceipt? Receipt, ulong Oldest, bool HasOlder);

/// <summary>
/// Says what became of a transaction or a proposal, for as long as this process keeps the events. Every method throws
/// <see cref="EventsUnreadableException"/> if the log is damaged, or its device has failed.
/// </summary>
internal sealed class ReceiptBook(LedgerReplica replica, ReceiptLog log)
{
    // Anybody can search, so one search reads about this many bytes. They hold a month of an idle network, or 140,000 transactions.
    private const ulong Budget = 8 << 20;
    private const ulong BytesPerRun = 32;
    private const ulong FirstWindow = 64;

    /// <summary>Returns the receipt of each of a block's transactions, or null where it is not kept.</summary>
    public async Task<TransactionReceipt?[]> OfBlockAsync(Block block, CancellationToken cancellationToken)
    {
        TransactionEffects?[] recent =
            replica.Read(machine => block.Transactions.Select(signed => machine.FindEffects(signed.Digest)).ToArray());
        if (recent.Contains(null) && await FindAsync(block.Header.Height, cancellationToken) is { } kept
            && kept.Hash == block.Header.ComputeHash())
            return [.. kept.Transactions];
        return [.. recent.Select(static effects => effects is null ? null : TransactionReceipt.Of(effects))];
    }

    /// <summary>Searches for a block's hash or a transaction's digest, downwards from the block below <paramref name="before"/>.</summary>
    /// <param name="from">The lowest height that is of interest.</param>
    public async Task<ReceiptSearch> SearchAsync(Bytes32 key, ulong from, ulong before, CancellationToken cancellationToken)
    {
        if (replica.Read(machine => machine.FindEffects(new TransactionDigest(key))) is { } recent)
            return new ReceiptSearch(recent.Height, TransactionReceipt.Of(recent), recent.Height, HasOlder: false);
        ulong end = Math.Min(before, (await CatchUpAsync(cancellationToken)).Next);
        for (ulong window = FirstWindow, spent = 0; spent < Budget && Math.Max(from, log.First) is var floor && floor < end;)
        {
            ulong start = end - Math.Min(window, end - floor);
            (ReceiptSearch? found, ulong bytes) = await GuardAsync(start, () => ScanAsync(key, start, end, cancellationToken));
            if (found is not null)
                return found;
            // Blocks that were deleted during the scan do not count as searched.
            if (start < log.First)
                break;
            (end, spent, window) = (start, spent + bytes, bytes < Budget / 8 ? 2 * window : Math.Max(1, window / 2));
        }

        return new ReceiptSearch(Height: null, Receipt: null, end, HasOlder: end > Math.Max(from, log.First));
    }

    /// <summary>Returns the height of the last block that decided a proposal, or 0 if none is known.</summary>
    public async Task<ulong> FindLastDecisionAsync(CancellationToken cancellationToken) =>
        (await CatchUpAsync(cancellationToken)).LastDecision;

    /// <summary>Lists the proposals that a block and those before it decided, newest first. It reads no other blocks.</summary>
    public async IAsyncEnumerable<DecidedProposal> ListDecidedAsync(
        ulong lastDecision, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (ulong height = lastDecision; height > 0 && await FindAsync(height, cancellationToken) is { } block;)
        {
            foreach (DecidedProposal proposal in block.Proposals)
                yield return proposal;
            height = block.EarlierDecision;
        }
    }

    private async Task<ReceiptLog.Progress> CatchUpAsync(CancellationToken cancellationToken)
    {
        ReceiptLog.Progress progress = await log.WaitForAsync(replica.Read(static machine => machine.Head.Height), cancellationToken);
        return progress.Failure is { } failure ? throw new EventsUnreadableException(failure) : progress;
    }

    private async Task<BlockReceipts?> FindAsync(ulong height, CancellationToken cancellationToken) =>
        height < (await log.WaitForAsync(height, cancellationToken)).Next && height >= log.First
            ? await GuardAsync(height, () => log.ReadAsync(height, cancellationToken))
            : null;

    private async Task<(ReceiptSearch? Found, ulong Bytes)> ScanAsync(
        Bytes32 key, ulong start, ulong end, CancellationToken cancellationToken)
    {
        byte[] pattern = key.ToArray();
        ulong bytes = 0;
        await foreach (EventRun run in log.ReadFromAsync(start, cancellationToken))
        {
            if (run.Height >= end)
                break;
            bytes += BytesPerRun + (ulong)run.Bytes.Length;
            if (run.Bytes.Span.IndexOf(pattern) < 0)
                continue;
            BlockReceipts block = BcsFormat.FromBytes<BlockReceipts>(run.Bytes.Span);
            TransactionReceipt? receipt = block.Transactions.FirstOrDefault(known => known.Digest.Bytes == key);
            if (receipt is not null || block.Hash == key)
                return (new ReceiptSearch(run.Height, receipt, run.Height, HasOlder: false), bytes);
        }

        return (null, bytes);
    }

    /// <summary>Runs a read that begins at a height. Returns the default value if that block has just been deleted.</summary>
    private async Task<T?> GuardAsync<T>(ulong height, Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (Exception ex) when (ex is FileNotFoundException or ArgumentOutOfRangeException && height < log.First)
        {
            return default;
        }
        catch (Exception ex) when (ex is StorageException or IOException or BcsException)
        {
            throw new EventsUnreadableException(ex);
        }
    }
}
