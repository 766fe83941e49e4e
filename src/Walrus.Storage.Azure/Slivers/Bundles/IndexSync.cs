using System.Collections.Concurrent;
using Azure;
using Azure.Storage.Blobs.Models;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Azure.Slivers.Bundles;

/// <summary>
/// Keeps the index consistent with the container, using the <see cref="StoreStamp"/>. If the index has the current stamp, only the newest
/// generations are listed. Otherwise, the index is rebuilt. Not thread-safe.
/// </summary>
internal sealed class IndexSync(BundleContainer container, BundleIndex index)
{
    private const int TablesAtOnce = 16;

    private volatile string? _lostOwnership;

    public Guid Opening { get; } = BundleIndex.NewId();

    /// <summary>The store's generation when it was opened.</summary>
    public uint OpenedAt { get; private set; }

    /// <summary>The reason why this process must stop writing and confirming blobs, or null while it owns the store.</summary>
    public string? LostOwnership => _lostOwnership;

    public int Rebuilds { get; private set; }

    /// <summary>The number of listed bundles whose table is damaged.</summary>
    public int Unreadable { get; private set; }

    /// <summary>Takes ownership of the store, or creates it.</summary>
    /// <exception cref="StorageFormatException">The index refers to slivers in another account, and this account has no store.</exception>
    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        bool hasIndex = index.TryOpen();
        (StoreStamp Stamp, ETag Tag)? found = await container.ReadStampAsync(cancellationToken);
        OpenedAt = found?.Stamp.Generation ?? 0;
        if (found is null)
        {
            RequireSameAccount();
            await container.CreateAsync(cancellationToken);
        }

        while (true)
        {
            try
            {
                await TakeOverAsync(found, hasIndex, cancellationToken);
                return;
            }
            catch (StoreUnreachableException) when (index is { Failure: not null, IsOnDisk: true })
            {
                // RocksDB detects most damage only on a read. Retry without the index, and reread the stamp, which may have changed.
                (found, hasIndex) = (await container.ReadStampAsync(cancellationToken), false);
            }
        }
    }

    /// <exception cref="StoreUnreachableException">This process no longer owns the store.</exception>
    public async Task<(StoreStamp Stamp, ETag Tag)> RequireOwnershipAsync(CancellationToken cancellationToken)
    {
        if (await container.ReadStampAsync(cancellationToken) is not { } found || !index.Header.Knows(found.Stamp))
            throw LoseOwnership();
        _lostOwnership = null;
        return found;
    }

    /// <summary>
    /// Starts a new generation, which invalidates earlier copies of the index and proves that this process owns the store.
    /// </summary>
    public async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        (StoreStamp stamp, ETag tag) = await RequireOwnershipAsync(cancellationToken);
        await WriteNextAsync(stamp, tag, stamp.Store, cancellationToken);
    }

    /// <summary>Gives the store a new id, which leaves it empty.</summary>
    public async Task WipeAsync(CancellationToken cancellationToken)
    {
        (StoreStamp stamp, ETag tag) = await RequireOwnershipAsync(cancellationToken);
        index.Clear();
        await WriteNextAsync(stamp, tag, BundleIndex.NewId(), cancellationToken);
        await CatchUpAsync(cancellationToken);
    }

    /// <summary>Rebuilds a failed index, or resumes an interrupted rebuild.</summary>
    public async Task RepairAsync(CancellationToken cancellationToken)
    {
        if (index.Failure is not null)
        {
            index.Clear();
            Rebuilds++;
        }

        await AdvanceAsync(cancellationToken);
        await CatchUpAsync(cancellationToken);
    }

    /// <summary>
    /// Throws if the index lists blobs in a different storage location. Otherwise, a wrong connection string could give all nodes empty
    /// stores at once.
    /// </summary>
    private void RequireSameAccount()
    {
        if (index.Header.Location == container.Location || index.GetStatistics().Blobs == 0)
            return;
        throw new StorageFormatException(
            $"This node's slivers are in {index.Header.Location}, but {container.Location} has none. Correct the connection string, "
            + $"or copy them. To rebuild them from the other nodes instead, delete {index.Folder}.");
    }

    private async Task TakeOverAsync((StoreStamp Stamp, ETag Tag)? found, bool hasIndex, CancellationToken cancellationToken)
    {
        StoreStamp stamp = found?.Stamp ?? new StoreStamp { Store = BundleIndex.NewId() };
        if (!hasIndex || !await IsCurrentAsync(stamp, cancellationToken))
        {
            index.Clear();
            Rebuilds += found is null ? 0 : 1;
        }

        await WriteNextAsync(stamp, found?.Tag, stamp.Store, cancellationToken);
        await CatchUpAsync(cancellationToken);
    }

    private async Task<bool> IsCurrentAsync(StoreStamp stamp, CancellationToken cancellationToken)
    {
        if (index.Header.Location != container.Location || !index.Header.Knows(stamp))
            return false;

        // Check that the newest bundle exists, to detect a container that was restored to an earlier time in the same generation.
        BundleName newest = index.Header.Newest;
        return index.Find(newest.Blob).Find(newest) is null || await container.ExistsAsync(newest, cancellationToken);
    }

    /// <summary>Writes the next stamp. It is saved in the index first, so that the index stays valid after a crash at any point.</summary>
    private async Task WriteNextAsync(StoreStamp found, ETag? tag, Guid store, CancellationToken cancellationToken)
    {
        StoreStamp next = new(store, Opening, checked(found.Generation + 1));
        index.Update(header => header with { Location = container.Location, Stamp = found, NextStamp = next });
        index.Persist();
        if (!await container.TryWriteStampAsync(next, tag, cancellationToken))
            throw LoseOwnership();
        index.Update(header => header with { Stamp = next });
    }

    private StoreUnreachableException LoseOwnership() => new(
        _lostOwnership = $"Another process has opened, restored or removed the slivers in {container.Location}. "
            + "Make sure that this node runs only once, and restart it.");

    private async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        (StoreStamp stamp, uint from) = (index.Header.Stamp, index.Header.ReplayFrom);
        await (from == 0 ? ListEverythingAsync(stamp.Store, cancellationToken) : ReplayAsync(stamp, from, cancellationToken));
        index.Update(header => header with { ReplayFrom = stamp.Generation, Continuation = "" });
        index.Persist();
    }

    private async Task ReplayAsync(StoreStamp stamp, uint from, CancellationToken cancellationToken)
    {
        for (uint generation = from; generation < stamp.Generation; generation++)
        {
            string folder = BundleName.FolderOf(stamp.Store, generation);
            await foreach (Page<BlobItem> page in container.ListAsync(folder, continuation: null, cancellationToken))
                await AdoptAsync(page, cancellationToken);
        }
    }

    /// <summary>Lists the whole store. This may exceed a supervisor's startup timeout, so progress is saved for the next start.</summary>
    private async Task ListEverythingAsync(Guid store, CancellationToken cancellationToken)
    {
        string? continuation = index.Header.Continuation is { Length: > 0 } saved ? saved : null;
        await foreach (Page<BlobItem> page in container.ListAsync(BundleName.FolderOf(store), continuation, cancellationToken))
        {
            await AdoptAsync(page, cancellationToken);
            index.Update(header => header with { Continuation = page.ContinuationToken ?? "" });
        }
    }

    private async Task AdoptAsync(Page<BlobItem> page, CancellationToken cancellationToken)
    {
        AzureNames legacy = new(prefix: "", index.Header.Stamp.Store);
        ConcurrentBag<Bundle?> tables = [];
        ParallelOptions options = new() { MaxDegreeOfParallelism = TablesAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(page.Values, options, async (item, token) =>
        {
            string path = container.PathOf(item);
            if (BundleName.TryParse(path) is { } name && !index.IsGarbage(path) && index.Find(name.Blob).Find(name) is null)
                tables.Add(await container.ReadTableAsync(name, item, token));
            else if (legacy.TryParseEnd(path, out _, out _))
                index.SetGarbage(path, true);
        });

        IEnumerable<Bundle> oldestFirst = tables.OfType<Bundle>().OrderBy(static bundle => bundle.Name.Order);
        foreach (IEnumerable<Bundle> ofBlob in oldestFirst.GroupBy(static bundle => bundle.Name.Blob))
            index.Add([.. ofBlob]);
        if (tables.Count(static table => table is null) is > 0 and int unreadable)
        {
            Unreadable += unreadable;
            index.RecordUnreportedLoss();
        }
    }
}
