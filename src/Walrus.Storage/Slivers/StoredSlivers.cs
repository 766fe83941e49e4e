using System.Buffers;

namespace Walrus.Storage.Slivers;

/// <summary>The verified slivers from one batch read, in the order of their keys. The bytes are valid until this is disposed.</summary>
internal sealed class StoredSlivers : IDisposable
{
    private readonly Lock _gate = new();
    private readonly ReadOnlyMemory<byte>?[] _slivers;
    private readonly List<IDisposable> _buffers = [];
    private readonly List<SliverCorruptedException> _damaged = [];

    internal StoredSlivers(int count) => _slivers = new ReadOnlyMemory<byte>?[count];

    /// <summary>The number of requested keys.</summary>
    public int Count => _slivers.Length;

    /// <summary>One error for each damaged sliver. The store has dropped these slivers.</summary>
    public IReadOnlyList<SliverCorruptedException> Damaged => _damaged;

    /// <summary>Gets the sliver for the key at <paramref name="index"/>. Returns false if it is missing or damaged.</summary>
    public bool TryGet(int index, out ReadOnlyMemory<byte> bcs)
    {
        bcs = _slivers[index].GetValueOrDefault();
        return _slivers[index].HasValue;
    }

    /// <summary>Returns the buffers to their pool.</summary>
    public void Dispose()
    {
        Array.Clear(_slivers);
        _buffers.ForEach(static buffer => buffer.Dispose());
        _buffers.Clear();
    }

    /// <summary>Takes ownership of a buffer that holds some of the slivers.</summary>
    internal void Own(IDisposable buffer)
    {
        lock (_gate)
            _buffers.Add(buffer);
    }

    internal void Set(int index, ReadOnlyMemory<byte> bcs) => _slivers[index] = bcs;

    internal void Report(SliverCorruptedException damage)
    {
        lock (_gate)
            _damaged.Add(damage);
    }

    /// <summary>Merges in the result of reading the keys at the given positions, and takes ownership of it.</summary>
    internal void Include(StoredSlivers part, IReadOnlyList<int> positions)
    {
        Own(part);
        for (int i = 0; i < positions.Count; i++)
            _slivers[positions[i]] = part._slivers[i];
        lock (_gate)
            _damaged.AddRange(part._damaged);
    }

    /// <summary>Reads one sliver on its own. Safe for concurrent calls with different indexes.</summary>
    internal async ValueTask ReadOneAsync(ISliverStore store, int index, SliverKey key, CancellationToken cancellationToken)
    {
        try
        {
            if (await store.ReadSliverAsync(key, cancellationToken) is not IMemoryOwner<byte> sliver)
                return;
            Own(sliver);
            Set(index, sliver.Memory);
        }
        catch (SliverCorruptedException exception)
        {
            Report(exception);
        }
    }
}
