using System.Collections.Concurrent;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Reading;

/// <summary>Counts the bytes of valid slivers that each node served for one read. This class is thread-safe.</summary>
public sealed class ServedTally
{
    private readonly ConcurrentDictionary<ObjectId, long> _bytes = new();

    /// <summary>The number of bytes served, by node id.</summary>
    public IReadOnlyDictionary<ObjectId, long> Bytes => _bytes;

    internal void Add(ObjectId node, int bytes) => _bytes.AddOrUpdate(node, bytes, (_, before) => before + bytes);
}
