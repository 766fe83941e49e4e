using Walrus.Runtime.Contracts;

namespace Walrus.Gateway.Development;

/// <summary>The operations that the development controls perform on the cluster's storage nodes.</summary>
internal interface INodeControls
{
    /// <summary>Lists the nodes, ordered by index.</summary>
    Task<IReadOnlyList<ControlledNode>> ListAsync(CancellationToken cancellation);

    /// <summary>Stops a node. Returns false if no node has this index.</summary>
    /// <exception cref="NotSupportedException">The node's process is not running or does not accept controls.</exception>
    Task<bool> StopAsync(int index, CancellationToken cancellation);

    /// <summary>Starts a stopped node. Returns false if no node has this index.</summary>
    /// <exception cref="NotSupportedException">
    /// The node's process is not running or does not accept controls, or its port is in use.
    /// </exception>
    Task<bool> StartAsync(int index, CancellationToken cancellation);

    /// <summary>Injects a fault into a node's storage or responses. Returns false if no node has this index.</summary>
    /// <exception cref="NotSupportedException">
    /// The node's process is not running or does not accept controls, or its store cannot simulate damage.
    /// </exception>
    Task<bool> InjectAsync(int index, NodeFault fault, CancellationToken cancellation);
}

/// <summary>Describes a storage node for developers and operators.</summary>
/// <param name="Index">The node's position in the genesis.</param>
/// <param name="NodeId">The id of the node's object on the ledger.</param>
/// <param name="Name">The node's name.</param>
/// <param name="Url">The URL on which the node listens.</param>
/// <param name="State"><see cref="Running"/> or <see cref="Stopped"/>.</param>
/// <param name="Shards">The node's shards in the current committee.</param>
/// <param name="Status">The node's status as defined in HTTP API 7.7, or null if it is stopped.</param>
/// <param name="Backlog">The number of certified blobs for which the node is missing data, or null if it is stopped.</param>
internal sealed record ControlledNode(
    int Index, string NodeId, string Name, Uri Url, string State, IReadOnlyList<int> Shards, string? Status, int? Backlog)
{
    /// <summary>The progress of the node's scrub, or null if the node is stopped.</summary>
    public ScrubState? Scrub { get; init; }

    /// <summary>The state of a node that is serving requests.</summary>
    public const string Running = "running";

    /// <summary>The state of a node that is stopped or drained, or whose process is not running.</summary>
    public const string Stopped = "stopped";
}
