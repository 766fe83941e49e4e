using System.Security.Cryptography;

namespace Walrus.Storage.Slivers;

/// <summary>Settings of an <see cref="EmbeddedSliverStore"/>.</summary>
public sealed record EmbeddedStoreOptions
{
    /// <summary>
    /// A new segment file is started before one would grow beyond this many bytes (256 MiB); a longer record gets its own.
    /// </summary>
    public int SegmentBytes { get; init; } = 256 << 20;

    /// <summary>Writes that may wait for the store's writer; further ones wait for room.</summary>
    public int QueueLength { get; init; } = 1024;

    /// <summary>Bytes that fill a write, and the maximum for slivers that share a record (4 MiB).</summary>
    public int BatchBytes { get; init; } = 4 << 20;

    /// <summary>
    /// The newest bytes of the segments, synced already, that the system's cache is left with for reads that follow a write closely
    /// (64 MiB). Older ones are read from the disk, and cached as they are read.
    /// </summary>
    public long CachedTailBytes { get; init; } = 64 << 20;

    /// <summary>
    /// Most bytes a second that are read and written again to free the space of what was deleted around them (16 MiB).
    /// </summary>
    public long RewriteBytesPerSecond { get; init; } = 16 << 20;

    /// <summary>Clock of that rate.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Makes the store's identity; from the operating system's generator.</summary>
    public Func<Guid> NewId { get; init; } = () => new Guid(RandomNumberGenerator.GetBytes(16));
}
