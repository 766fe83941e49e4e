using System.Collections.Concurrent;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Nodes;

namespace Walrus.Node.Healing;

/// <summary>
/// A sample of the blobs that a node of this process had to heal but could not read from the network. Most nodes lack an unreadable blob
/// and try to heal it, so examples are found without a user request or a search. This class is thread-safe.
/// </summary>
internal sealed class UnreadableBlobs
{
    private const int MaxExamples = 8;

    private readonly ConcurrentDictionary<BlobId, LocalNode> _full = new(), _columns = new();

    /// <summary>The sampled blobs, each with a node that lacks it. Full blobs have a sample of their own.</summary>
    public KeyValuePair<BlobId, LocalNode>[] Examples => [.. _full.ToArray(), .. _columns.ToArray()];

    /// <summary>
    /// Adds a blob, unless nodes are withholding it deliberately because it is blocked or a storage challenge is running.
    /// </summary>
    public void Add(LocalNode node, BlobUnavailableException failure, bool hasColumns)
    {
        if (failure.NodesRefusing(StorageNodeReason.ForbiddenBlob).Any() || HeldRead.Explains(failure))
            return;
        ConcurrentDictionary<BlobId, LocalNode> sample = hasColumns ? _columns : _full;
        if (sample.Count < MaxExamples)
            sample.TryAdd(failure.BlobId, node);
    }

    /// <summary>Removes a blob that has been read successfully or is no longer live.</summary>
    public void Remove(BlobId blob)
    {
        _full.TryRemove(blob, out _);
        _columns.TryRemove(blob, out _);
    }
}
