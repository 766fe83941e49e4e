using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Index;

/// <summary>Guards reader access to an open store's index, and rebuilds the index from the segments when it fails.</summary>
/// <param name="opened">The store as it was opened.</param>
/// <param name="queue">The queue of the store's writer.</param>
/// <param name="currentLog">Returns the current log, which changes when the store is wiped.</param>
internal sealed class StoreIndex(OpenedLog opened, WriteQueue queue, Func<SliverLog> currentLog) : IDisposable
{
    private readonly ReaderWriterLockSlim _lock = new(LockRecursionPolicy.NoRecursion);
    private readonly IndexFiles _files = opened.Files;
    private volatile IndexContents _contents = opened.Contents;
    private long _rebuilds = opened.WasRebuilt ? 1 : 0;
    private long _damaged = opened.Damaged;
    private bool _disposed;

    /// <summary>The number of times that the index was rebuilt.</summary>
    public long Rebuilds => Interlocked.Read(ref _rebuilds);

    /// <summary>The number of damaged ranges that segment scans have found.</summary>
    public long Damaged => Interlocked.Read(ref _damaged);

    /// <inheritdoc cref="IndexFiles.WriteError"/>
    public string? WriteError => _files.WriteError;

    /// <summary>Returns the location of an entry, or null if it is not stored. Do not call this on the write queue.</summary>
    public LogLocation? Find(EntryKey key) => Query(key, static (contents, key) => contents.Catalog.Find(key));

    /// <summary>Queries the index from outside the write queue. If the index is damaged, blocks until it has been rebuilt.</summary>
    /// <exception cref="ObjectDisposedException">The store is closed.</exception>
    public TResult Query<TArgument, TResult>(TArgument argument, Func<IndexContents, TArgument, TResult> question)
    {
        IndexContents asked = _contents;
        try
        {
            return QueryUnderLock(argument, question);
        }
        catch (IndexFailedException exception)
        {
            WaitForRebuild(asked, exception);
            return QueryUnderLock(argument, question);
        }
    }

    /// <summary>Queries the index on the write queue. If the index is damaged, rebuilds it first.</summary>
    public async ValueTask<T> QueryInOrderAsync<T>(Func<IndexContents, T> question)
    {
        try
        {
            return question(_contents);
        }
        catch (IndexFailedException exception)
        {
            await RebuildAsync(_contents, exception);
            return question(_contents);
        }
    }

    /// <summary>
    /// Applies a change that is already in the log. If that fails, rebuilds the index from the log. Must run on the write queue.
    /// </summary>
    /// <returns>False when the index was rebuilt.</returns>
    public async ValueTask<bool> ChangeAsync(Action<IndexContents> change)
    {
        try
        {
            change(_contents);
            return true;
        }
        catch (IndexFailedException exception)
        {
            await RebuildAsync(_contents, exception);
            return false;
        }
    }

    /// <summary>
    /// Applies a change to the index. If the index fails, this method throws and does not rebuild the index. Must run on the write queue.
    /// </summary>
    /// <exception cref="IndexFailedException">The index cannot be written.</exception>
    public void ChangeOrThrow(Action<IndexContents> change) => change(_contents);

    /// <summary>Frees space, and retries with a rebuilt index if the index fails. Must run on the write queue.</summary>
    public async ValueTask ReclaimAsync(Func<LogReclaim, ValueTask> reclaim)
    {
        try
        {
            await reclaim(new LogReclaim(currentLog(), _contents));
        }
        catch (IndexFailedException exception)
        {
            await RebuildAsync(_contents, exception);
            await reclaim(new LogReclaim(currentLog(), _contents));
        }
    }

    /// <summary>Rebuilds the index from the log, while readers continue to use the old index. Must run on the write queue.</summary>
    public ValueTask RebuildAsync(CancellationToken cancellationToken) => RebuildAsync(_contents, failure: null, cancellationToken);

    /// <summary>Starts an empty index for a new store id. Must run on the write queue.</summary>
    public void Reset(Guid storeId)
    {
        try
        {
            Replace(_files.Create(storeId));
        }
        catch (IndexFailedException exception)
        {
            Replace(_files.CreateInMemory(storeId, exception));
        }

        _files.Accept();
    }

    public void Dispose() => Replace(next: null);

    private TResult QueryUnderLock<TArgument, TResult>(TArgument argument, Func<IndexContents, TArgument, TResult> question)
    {
        _lock.EnterReadLock();
        try
        {
            ObjectDisposedException.ThrowIf(_disposed, typeof(EmbeddedSliverStore));
            return question(_contents, argument);
        }
        finally
        {
            _lock.ExitReadLock();
        }
    }

    private void WaitForRebuild(IndexContents failed, IndexFailedException failure) =>
        queue.RunAsync(() => RebuildAsync(failed, failure)).AsTask().GetAwaiter().GetResult();

    private async ValueTask RebuildAsync(IndexContents failed, IndexFailedException? failure, CancellationToken cancellationToken = default)
    {
        if (!ReferenceEquals(_contents, failed))
            return;
        SliverLog log = currentLog();
        var opening = new IndexOpening(_files, log.Snapshot(), [], log.StoreId) { IsRunning = true };
        Replace(await opening.ReplaceAsync(failure, cancellationToken));
        Interlocked.Add(ref _rebuilds, opening.WasRebuilt ? 1 : 0);
        Interlocked.Add(ref _damaged, opening.Recovery.Damaged);
    }

    private void Replace(IndexContents? next)
    {
        _lock.EnterWriteLock();
        try
        {
            _contents.Dispose();
            _contents = next ?? _contents;
            _disposed = next is null;
        }
        finally
        {
            _lock.ExitWriteLock();
        }
    }
}
