using Walrus.Core.Bcs;

namespace Walrus.Ledger.Stores;

/// <summary>
/// A ledger's access to its store. It collects a block's changes into one batch, and wraps every failure in a
/// <see cref="StateStoreException"/>. Reads may run concurrently with each other, but not with changes. Reads do not see unsaved changes.
/// </summary>
internal sealed class StoreSession(StoreOptions options, IStateView? view = null)
{
    private const int ChangesPerRestoreBatch = 8192;
    private const int EntriesPerProgress = 1024;

    private readonly IStateReader _reader = (IStateReader?)view ?? options.Store;
    private readonly BcsWriter _writer = new();
    private List<StateChange> _batch = [];
    private int _changes;
    private long _restoreEntries;
    private Exception? _failure;

    /// <summary>Raised before a save, so that tables and cells can add their changes to the batch.</summary>
    public event Action? Saving;

    public event Action? EpochBegan;

    /// <summary>
    /// Whether the store was empty. If so, tables write their contents to it. Otherwise, they load their contents from it.
    /// </summary>
    public bool IsNew { get; init; }

    /// <summary>
    /// Whether a snapshot is being restored. If so, changes are saved whenever many have accumulated, and before each scan.
    /// </summary>
    public bool IsRestoring { get; set; }

    public StoreOptions Options => options;

    public byte[]? Find(byte[] key)
    {
        RequireIntact();
        return Guard(() => _reader.Find(key));
    }

    /// <summary>Reads a value that must exist.</summary>
    public T Get<T>(byte[] key, ValueFormat<T> format) => Decode(Get(key), format);

    public byte[] Get(byte[] key) => Find(key) ?? throw Unusable($"an entry of {(Section)key[0]} is missing");

    public IEnumerable<(TKey Key, byte[] Value)> Scan<TKey>(Section section, KeyFormat<TKey> keys) =>
        Scan(section, keys, default!, keys.Last);

    /// <summary>Streams the entries between two inclusive bounds.</summary>
    public IEnumerable<(TKey Key, byte[] Value)> Scan<TKey>(
        Section section, KeyFormat<TKey> keys, TKey first, TKey last, bool descending = false)
    {
        RequireIntact();
        if (IsRestoring)
            Save();
        using IEnumerator<StateEntry> entries =
            Guard(() => _reader.Scan(keys.Encode(section, first), [.. keys.Encode(section, last), 0], descending).GetEnumerator());
        Func<bool> moveNext = entries.MoveNext;
        while (Guard(moveNext))
        {
            (byte[] key, byte[] value) = entries.Current;
            if (key.Length != 1 + keys.Length)
                throw Unusable($"a key of {section} is damaged");
            CountProgress();
            yield return (keys.Read(key.AsSpan(1)), value);
        }
    }

    public IStateView OpenView()
    {
        RequireIntact();
        return Guard(options.Store.OpenView);
    }

    public T Decode<T>(byte[] bytes, ValueFormat<T> format)
    {
        try
        {
            BcsReader reader = new(bytes);
            T value = format.Read(ref reader);
            reader.End();
            return value;
        }
        catch (Exception ex) when (ex is not (StateStoreException or OperationCanceledException or OutOfMemoryException))
        {
            throw Unusable($"a value of type {typeof(T).Name} is damaged", ex);
        }
    }

    /// <summary>Sets a key, or deletes it if the value is null. Returns the value's length.</summary>
    public int Put<T>(byte[] key, T? value, ValueFormat<T> format) where T : class
    {
        _writer.Clear();
        if (value is not null)
            format.Write(value, _writer);
        Put(key, value is null ? null : _writer.ToArray());
        return _writer.Written.Length;
    }

    public void Put(byte[] key, byte[]? value) => _batch.Add(new StateChange(key, value));

    public void DeleteRange(byte[] first, byte[] end) => _batch.Add(new StateChange(first, Value: null, end));

    /// <summary>Counts a change, and saves periodically during a restore to limit its memory use. Call it after each change.</summary>
    public void CountChange()
    {
        CountProgress();
        if (IsRestoring && ++_changes >= ChangesPerRestoreBatch)
            Save();
    }

    public void Save()
    {
        RequireIntact();
        Saving?.Invoke();
        List<StateChange> batch = _batch;
        (_batch, _changes) = ([], 0);
        if (batch.Count == 0)
            return;
        Guard(() =>
        {
            options.Store.Write(batch);
            return true;
        });
    }

    public void BeginEpoch() => EpochBegan?.Invoke();

    /// <summary>
    /// Makes all further reads and writes fail. Called when a block could not be saved, because the state in memory then no longer matches
    /// the store.
    /// </summary>
    public void Abandon(Exception cause) => _failure ??= cause;

    public void RequireIntact()
    {
        if (_failure is { } cause)
            throw new StateStoreException($"The ledger must be reopened, because a block was not saved. {cause.Message}", cause);
    }

    /// <summary>Reports that the store's contents are unusable, and returns the exception to throw.</summary>
    public StateStoreException Unusable(string reason, Exception? cause = null) => Report(StateStoreException.Unusable(reason, cause));

    private void CountProgress()
    {
        if (IsRestoring && ++_restoreEntries % EntriesPerProgress == 0)
            options.Progress?.Invoke(_restoreEntries);
    }

    private T Guard<T>(Func<T> access)
    {
        try
        {
            return access();
        }
        catch (StateStoreException exception)
        {
            Report(exception);
            throw;
        }
        catch (Exception ex) when (ex is not OperationCanceledException)
        {
            throw Report(new StateStoreException($"The ledger's store failed: {ex.Message}", ex));
        }
    }

    private StateStoreException Report(StateStoreException failure)
    {
        options.Failed?.Invoke(failure);
        return failure;
    }
}
