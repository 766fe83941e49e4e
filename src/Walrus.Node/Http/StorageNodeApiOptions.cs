using Walrus.Core.Buffers;

namespace Walrus.Node.Http;

/// <summary>Limits of a storage node's HTTP API.</summary>
internal sealed record StorageNodeApiOptions
{
    /// <summary>The maximum time that a confirmation request waits for the blob's registration.</summary>
    public TimeSpan ConfirmationWait { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The maximum number of confirmation requests that wait at a time. Further requests are handled without waiting.</summary>
    public int ConfirmationWaiters { get; init; } = 256;

    /// <summary>The maximum total size of the request bodies in memory, in bytes.</summary>
    public long BodyMemory { get; init; } = MemoryPlan.Current.NodeBufferBytes;

    /// <summary>The maximum time that a request waits for memory for its body before it is rejected with 429.</summary>
    public TimeSpan BodyMemoryWait { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The maximum number of concurrent requests for recovery or decoding symbols. Further requests get 503.</summary>
    public int SymbolRequests { get; init; } = 64;

    /// <summary>The maximum number of inconsistency proofs that are verified concurrently. Further requests get 503.</summary>
    public int ProofRequests { get; init; } = 4;

    /// <summary>The maximum number of concurrent shard synchronisation responses. Further requests get 503.</summary>
    public int SyncRequests { get; init; } = 16;
}
