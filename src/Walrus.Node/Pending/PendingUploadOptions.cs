namespace Walrus.Node.Pending;

/// <summary>How much a node keeps of blobs whose registration it has not seen yet.</summary>
public sealed record PendingUploadOptions
{
    /// <summary>How long it waits for the registration; zero: nothing is kept, and uploads are refused until then.</summary>
    public TimeSpan Retention { get; init; }

    /// <summary>Blobs at a time, each with its metadata.</summary>
    public int Blobs { get; init; } = 512;

    /// <summary>Slivers of all these blobs.</summary>
    public int Slivers { get; init; } = 4096;

    /// <summary>Longest sliver in bytes.</summary>
    public int LongestSliver { get; init; } = 4 << 20;

    /// <summary>Bytes of all metadata and slivers.</summary>
    public long Bytes { get; init; } = 512 << 20;
}
