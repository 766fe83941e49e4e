using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Reading;

/// <summary>Counts the bytes of valid slivers that each node served for one read. This class is thread-safe.</summary>
internal sealed class ServedTally
{
    private readonly ConcurrentDictionary<ObjectId, long> _bytes = new();

    /// <summary>The number of bytes served, by node id.</summary>
    public IReadOnlyDictionary<ObjectId, long> Bytes => _bytes;

    internal void Add(ObjectId node, long bytes) => _bytes.AddOrUpdate(node, bytes, (_, before) => before + bytes);

    internal void Add(IEnumerable<FetchedSliver> slivers)
    {
        foreach (IGrouping<CommitteeMember, FetchedSliver> share in slivers.GroupBy(static sliver => sliver.Node!))
            Add(share.Key.NodeId, share.Sum(static sliver => (long)sliver.Sliver.Data.Length));
    }
}
