using System.Collections.Concurrent;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Grains.Nodes;

namespace Walrus.Node.Healing;

/// <summary>
/// Some of the blobs that a node of this process had to heal, but could not read from the network. If a blob is unreadable, most nodes
/// lack it and try to heal it, so these examples appear without any request and without a search. Safe for concurrent use.
/// </summary>
internal sealed class UnreadableBlobs
{
    private const int MaxExamples = 8;

    private readonly ConcurrentDictionary<BlobId, LocalNode> _examples = new();

    /// <summary>Each blob with a node that lacks it.</summary>
    public KeyValuePair<BlobId, LocalNode>[] Examples => _examples.ToArray();

    /// <summary>Ignores a blob that nodes withhold on purpose: because it is blocked, or for the time of a storage challenge.</summary>
    public void Add(LocalNode node, BlobUnavailableException failure)
    {
        if (failure.NodesRefusing(StorageNodeReason.ForbiddenBlob).Any() || HeldRead.Explains(failure))
            return;
        if (_examples.Count < MaxExamples)
            _examples.TryAdd(failure.BlobId, node);
    }

    /// <summary>Removes a blob that has been read, or that has ended.</summary>
    public void Remove(BlobId blob) => _examples.TryRemove(blob, out _);
}
