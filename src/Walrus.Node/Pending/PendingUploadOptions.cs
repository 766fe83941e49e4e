namespace Walrus.Node.Pending;

/// <summary>Limits the uploads that a node buffers for blobs whose registration it has not seen yet.</summary>
public sealed record PendingUploadOptions
{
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
    public long Bytes { get; init; } = 512 << 20;
}
