using System.Runtime.CompilerServices;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Storage.Journals;

namespace Walrus.Grains.Ledger;

/// <summary>
/// A read-only journal for a ledger that another cluster orders, read from that cluster's gateway. The genesis is at position 0, and the
/// block at height h is at position h. The reader executes the blocks and verifies them against the committee's checkpoints as those
/// arrive, so the gateway cannot supply an invalid block.
/// </summary>
/// <param name="ledger">The client for the gateway.</param>
/// <param name="genesis">The network's genesis, from a file that this cluster trusts.</param>
/// <param name="time">The clock used for polling.</param>
public sealed class RemoteLedgerJournal(LedgerClient ledger, Genesis genesis, TimeProvider time) : ILedgerJournal
{
    private const int FetchedAhead = 8;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <inheritdoc/>
    public ValueTask<long> AcquireWriterAsync(CancellationToken cancellationToken = default) => throw NotOurs();

    /// <inheritdoc/>
    public ValueTask ReleaseWriterAsync() => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public ValueTask<long> AppendAsync(
        long expectedPosition, IReadOnlyList<ReadOnlyMemory<byte>> records,
        CancellationToken cancellationToken = default) => throw NotOurs();

    /// <inheritdoc/>
    public async IAsyncEnumerable<JournalRecord> ReadAsync(
        long from, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(from);
        if (from == 0)
            yield return Record(0, new JournalEntry.Founding(genesis));
        long head = await GetHeadAsync(cancellationToken);
        long next = Math.Max(1, from);
        Queue<(long Height, Task<Block> Block)> coming = new();
        while (next < head || coming.Count > 0)
        {
            while (coming.Count < FetchedAhead && next < head)
                coming.Enqueue((next, ledger.GetBlockAsync((ulong)next++, cancellationToken)));
            (long height, Task<Block> block) = coming.Dequeue();
            yield return Record(height, new JournalEntry.Appended(await QueryAsync(block)));
        }
    }

    /// <inheritdoc/>
    public async ValueTask<JournalRecord?> FindAsync(long position, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(position);
        if (position == 0)
            return Record(0, new JournalEntry.Founding(genesis));
        return position < await GetHeadAsync(cancellationToken)
            ? Record(position, new JournalEntry.Appended(await QueryAsync(ledger.GetBlockAsync((ulong)position, cancellationToken))))
            : null;
    }

    /// <inheritdoc/>
    public async ValueTask<long> GetHeadAsync(CancellationToken cancellationToken = default) =>
        PositionAfter((await QueryAsync(ledger.GetInfoAsync(cancellationToken))).HeadHeight);

    /// <inheritdoc/>
    public async ValueTask WaitForAppendAsync(long position, CancellationToken cancellationToken = default)
    {
        while (await GetHeadAsync(cancellationToken) <= position)
            await Task.Delay(PollInterval, time, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Returns the head of a journal whose last block is at <paramref name="height"/>.</summary>
    internal static long PositionAfter(ulong height) => (long)height + 1;

    private static JournalRecord Record(long position, JournalEntry entry) => new(position, BcsFormat.ToBytes(entry));

    /// <summary>Reports gateway failures as I/O errors, because they may be transient like those of a disk or a database.</summary>
    private static async Task<T> QueryAsync<T>(Task<T> asked)
    {
        try
        {
            return await asked;
        }
        catch (LedgerApiException exception)
        {
            throw new IOException($"The cluster that orders the ledger cannot be followed: {exception.Message}", exception);
        }
    }

    private static NotSupportedException NotOurs() => new("Another cluster orders this ledger.");
}
