using Walrus.Client.Buffers;
using Walrus.Client.Reading;
using Walrus.Core.Slivers;

namespace Walrus.Client.Quilts;

/// <summary>Adjacent columns of a quilt, with their memory lease. Disposing the batch releases the memory.</summary>
internal sealed class ColumnBatch(int count, MemoryLease lease) : IDisposable
{
    private readonly Sliver[] _slivers = new Sliver[count];
    private readonly FetchedSliver?[] _fetched = new FetchedSliver?[count];

    /// <summary>The columns, in order.</summary>
    public IReadOnlyList<Sliver> Slivers => _slivers;

    /// <summary>Adds a fetched column, and takes ownership of its buffer.</summary>
    public void Put(int place, FetchedSliver sliver) => (_slivers[place], _fetched[place]) = (sliver.Sliver, sliver);

    /// <summary>Adds a recovered column.</summary>
    public void Put(int place, Sliver sliver) => _slivers[place] = sliver;

    public void Dispose()
    {
        foreach (FetchedSliver? sliver in _fetched)
            sliver?.Dispose();
        lease.Dispose();
    }
}
