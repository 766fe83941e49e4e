using System.Security.Cryptography;

namespace Walrus.Storage.Slivers.Embedded;

/// <summary>Settings of an <see cref="EmbeddedSliverStore"/>.</summary>
internal sealed record EmbeddedStoreOptions
{
    /// <summary>The maximum size of a segment file in bytes (256 MiB). A longer record gets a segment of its own.</summary>
    public int SegmentBytes { get; init; } = 256 << 20;

    /// <summary>The maximum number of writes that are queued for the store's writer. Further writes wait for space in the queue.</summary>
    public int QueueLength { get; init; } = 1024;

    /// <summary>The target size of one write in bytes, and the maximum size of the slivers that share a record (4 MiB).</summary>
    public int BatchBytes { get; init; } = 4 << 20;

    /// <summary>
    /// The number of most recently synced bytes that stay in the page cache, for reads that closely follow a write (64 MiB). Older data is
    /// read from the disk, and cached on demand.
    /// </summary>
    public long CachedTailBytes { get; init; } = 64 << 20;

    /// <summary>The maximum number of bytes per second that are rewritten to reclaim the space of deleted data (16 MiB).</summary>
    public long RewriteBytesPerSecond { get; init; } = 16 << 20;

    /// <summary>The clock that is used to limit the rewrite rate.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Generates the store's id. The default uses the operating system's random number generator.</summary>
    public Func<Guid> NewId { get; init; } = () => new Guid(RandomNumberGenerator.GetBytes(16));
}
