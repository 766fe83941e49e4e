using Walrus.Core.Buffers;

namespace Walrus.Node.Pending;

/// <summary>Limits the uploads that a node buffers for blobs whose registration it has not seen yet.</summary>
internal sealed record PendingUploadOptions
{
    private readonly long? _bytes;

    /// <summary>
    /// How long the node waits for the registration. If zero, nothing is buffered and uploads of unregistered blobs are rejected.
    /// </summary>
    public TimeSpan Retention { get; init; }

    /// <summary>The maximum number of buffered blobs, each with its metadata.</summary>
    public int Blobs { get; init; } = 512;

    /// <summary>The maximum number of buffered slivers across all blobs.</summary>
    public int Slivers { get; init; } = 4096;

    /// <summary>The maximum size of a buffered sliver, in bytes.</summary>
    public int LongestSliver { get; init; } = 4 << 20;

    /// <summary>The maximum total size of all buffered metadata and slivers, in bytes.</summary>
    public long Bytes { get => _bytes ?? MemoryPlan.Current.NodeBufferBytes; init => _bytes = value; }
}
