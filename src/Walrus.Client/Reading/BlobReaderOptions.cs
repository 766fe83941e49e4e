using Walrus.Core.Buffers;

namespace Walrus.Client.Reading;

/// <summary>Limits for reads from the storage nodes.</summary>
internal sealed record BlobReaderOptions
{
    /// <summary>
    /// The timeout of the availability probe before a read. The timeout restarts whenever any node responds to a request.
    /// </summary>
    public TimeSpan RollCallLimit { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The delay after which the availability probe queries all nodes instead of the minimum number.</summary>
    public TimeSpan RollCallPatience { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The maximum bytes to prefetch. One sliver is always fetched, and so is the last sliver if its padding is checked.</summary>
    public int WindowBytes { get; init; } = MemoryPlan.Current.ReadWindowBytes;

    /// <summary>The maximum number of slivers to prefetch.</summary>
    public int WindowSlivers { get; init; } = 512;

    /// <summary>The number of concurrent requests while a blob is rebuilt from the available slivers.</summary>
    public int GatheringRequests { get; init; } = 32;

    /// <summary>
    /// The time after which a response is considered slow, and other nodes are queried too. For slivers, the transfer time at
    /// <see cref="SlowTransfer"/> is added. The threshold grows while most nodes respond slowly.
    /// </summary>
    public TimeSpan SlowAfter { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The rate, in bytes per second, below which a transfer is considered slow.</summary>
    public long SlowTransfer { get; init; } = 4 << 20;

    /// <summary>The period after a failure during which a node is queried only after the other nodes.</summary>
    public TimeSpan Suspicion { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The interval at which a recently unreachable node is retried, if other nodes can replace it.</summary>
    public TimeSpan Retrial { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a read waits for memory without any being released. The total wait is at most six times this value.</summary>
    public TimeSpan MemoryWait { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The number of blobs whose metadata is cached. Each entry takes 66 bytes per shard.</summary>
    public int CachedMetadata { get; init; } = 128;
}
