namespace Walrus.Client.StorageNodes;

/// <summary>
/// Timeouts for requests to a storage node, measured until the last byte of the response. A read of metadata, slivers or symbols may take
/// up to six times as long while the node keeps sending data for any such read.
/// </summary>
internal sealed record StorageNodeClientOptions
{
    /// <summary>The timeout for statuses, confirmations and metadata.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for slivers, which may be tens of megabytes.</summary>
    public TimeSpan TransferTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The timeout for a shard sync response, including the time that the receiver takes to store its slivers.</summary>
    public TimeSpan SyncTimeout { get; init; } = TimeSpan.FromMinutes(5);
}
