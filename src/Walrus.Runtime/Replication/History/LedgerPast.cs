using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Ledger;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Stores;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Runtime.Replication.History;

/// <summary>
/// Reconstructs the ledger's state at a past block by replaying blocks from the nearest snapshot or the genesis. To limit the cost, it
/// builds one state at a time and replays at most <see cref="MostBlocks"/> blocks.
/// </summary>
/// <param name="journal">The journal to read blocks from.</param>
/// <param name="snapshots">The stored snapshots, or null if there are none.</param>
internal sealed class LedgerPast(
    LedgerFounding founding, ILedgerJournal journal, LedgerReplica replica, ILedgerSnapshots? snapshots = null) : IDisposable
{
    /// <summary>The maximum number of blocks to replay.</summary>
    public const long MostBlocks = 2000;

    // An anonymous request must not be able to fill the disk with a second copy of a large state.
    private const int MaxSnapshotMiB = 64;

    private readonly SemaphoreSlim _lock = new(1, 1);

    /// <summary>Runs a query on the state after the block at a height.</summary>
    /// <exception cref="LedgerPastException">The block does not exist yet, or no stored state is close enough before it.</exception>
    /// <exception cref="IOException">The journal cannot be read now.</exception>
    public async Task<T> ReadAsync<T>(ulong height, Func<LedgerMachine, T> query, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        ulong head = replica.Read(static machine => machine.Head.Height);
        if (height > head)
            throw new LedgerPastException($"Block {height} does not exist yet: the last one is {head}.");
        await _lock.WaitAsync(cancellation);
        try
        {
            return await Task.Run(() => replica.StateFolder?.WithScratchAsync(QueryAsync) ?? QueryAsync(store: null), cancellation);
        }
        catch (JournalPrunedException exception)
        {
            throw new LedgerPastException(exception.Message);
        }
        catch (StateStoreException exception)
        {
            throw new IOException(exception.Message, exception);
        }
        finally
        {
            _lock.Release();
        }

        async Task<T> QueryAsync(StoreOptions? store) => query(await RebuildAsync(height, store, cancellation));
    }

    /// <inheritdoc/>
    public void Dispose() => _lock.Dispose();

    private async Task<LedgerMachine> RebuildAsync(ulong height, StoreOptions? store, CancellationToken cancellationToken)
    {
        (ulong start, SavedSnapshot? snapshot) = await FindStartAsync(height, cancellationToken);
        if (height - start > MostBlocks)
            throw new LedgerPastException($"The nearest state that is kept before block {height} is that of block {start}. "
                + $"No more than {MostBlocks} blocks can be replayed.");
        if (snapshot is null && height > 0 && await JournalBlocks.FindFirstHeightAsync(journal, cancellationToken) > 1)
            throw new LedgerPastException($"The journal begins at a snapshot, and no state is kept from before block {height}.");
        if (snapshot is not null && store is not null)
            RequireSmall(snapshot, cancellationToken);
        LedgerMachine machine = snapshot is null
            ? founding.CreateMachine(store)
            : founding.RestoreMachine(snapshot.ReadFrames(cancellationToken), store);
        if (machine.Head.Height == height)
            return machine;
        await foreach (JournalRecord record in journal.ReadAsync(snapshot?.Position ?? 1, cancellationToken))
        {
            if (BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is not JournalEntry.Appended appended)
                continue;
            machine.Apply(appended.Block);
            if (machine.Head.Height == height)
                return machine;
        }

        throw new LedgerPastException($"The journal ends before block {height}.");
    }

    private static void RequireSmall(SavedSnapshot snapshot, CancellationToken cancellationToken)
    {
        long bytes = 0;
        foreach (ReadOnlyMemory<byte> frame in snapshot.ReadFrames(cancellationToken))
        {
            bytes += frame.Length;
            if (bytes > MaxSnapshotMiB << 20)
                throw new LedgerPastException($"The ledger is too large to replay here: its snapshot has over {MaxSnapshotMiB} MiB.");
        }
    }

    /// <summary>
    /// Returns the height and snapshot of the newest stored state at or below a height. The snapshot is null for the genesis.
    /// </summary>
    private async Task<(ulong Height, SavedSnapshot? Snapshot)> FindStartAsync(ulong height, CancellationToken cancellationToken)
    {
        foreach (SavedSnapshot snapshot in await SavedSnapshot.ListAsync([snapshots, replica.OfferedSnapshots], cancellationToken))
        {
            if (await FindHeightAsync(snapshot, cancellationToken) is { } kept && kept <= height)
                return (kept, snapshot);
        }

        return (0, null);
    }

    /// <summary>Reads a snapshot's height from its first frame. Returns null if the snapshot is damaged or missing.</summary>
    private static async Task<ulong?> FindHeightAsync(SavedSnapshot snapshot, CancellationToken cancellationToken)
    {
        try
        {
            return (await snapshot.ReadHeaderAsync(cancellationToken)).Head.Height;
        }
        catch (Exception ex) when (ex is ProtocolException or StorageException or FileNotFoundException)
        {
            // Fall back to the previous snapshot, as startup does.
        }

        return null;
    }
}

/// <summary>Thrown when the ledger's state at a past height cannot be reconstructed.</summary>
internal sealed class LedgerPastException(string message) : Exception(message);
