using Walrus.Client.Buffers;
using Walrus.Core.Identifiers;

namespace Walrus.Client.StorageNodes;

/// <summary>An unverified sliver from a shard sync response. The caller disposes it.</summary>
/// <param name="Blob">The blob to which the sender claims the sliver belongs.</param>
/// <param name="Axis">Whether the sliver is primary or secondary.</param>
/// <param name="Body">The BCS-encoded SliverData, as it is stored.</param>
internal sealed record SyncedSliver(BlobId Blob, Axis Axis, PooledBytes Body) : IDisposable
{
    /// <inheritdoc/>
    public void Dispose() => Body.Dispose();
}
