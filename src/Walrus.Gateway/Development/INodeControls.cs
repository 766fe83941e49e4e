using Walrus.Grains.Contracts.Nodes;

namespace Walrus.Gateway.Development;

/// <summary>The actions of the development controls on the storage nodes of the cluster.</summary>
public interface INodeControls
{
    /// <summary>The nodes, in order of their index.</summary>
    Task<IReadOnlyList<ControlledNode>> ListAsync(CancellationToken cancellation);

    /// <summary>The node answers nothing from now on. False: there is no node of this index.</summary>
    /// <exception cref="NotSupportedException">The node's process does not run, or takes no controls.</exception>
    Task<bool> StopAsync(int index, CancellationToken cancellation);

    /// <summary>The node answers again. False: there is no node of this index.</summary>
    /// <exception cref="NotSupportedException">The node's process does not run or takes no controls, or its port is taken.</exception>
    Task<bool> StartAsync(int index, CancellationToken cancellation);

    /// <summary>Damages what the node stores, or how it answers. False: there is no node of this index.</summary>
    /// <exception cref="NotSupportedException">
    /// The node's process is down or takes no controls, or its store cannot simulate damage.
    /// </exception>
    Task<bool> InjectAsync(int index, NodeFault fault, CancellationToken cancellation);
}

/// <summary>A storage node as developers and operators see it.</summary>
/// <param name="Index">Position in the genesis.</param>
/// <param name="NodeId">Its object on the ledger, as text.</param>
/// <param name="Name">Its name.</param>
/// <param name="Url">Where it listens.</param>
/// <param name="State"><see cref="Running"/> or <see cref="Stopped"/>.</param>
/// <param name="Shards">Its shards in the current committee.</param>
/// <param name="Status">Its status, as named in HTTP API 7.7; null while it is stopped.</param>
/// <param name="Backlog">Certified blobs of which it lacks something; null while it is stopped.</param>
public sealed record ControlledNode(
    int Index, string NodeId, string Name, Uri Url, string State, IReadOnlyList<int> Shards, string? Status, int? Backlog)
{
    /// <summary>How far it is in reading over what it holds; null while it is stopped.</summary>
    public ScrubState? Scrub { get; init; }

    /// <summary>State of a node that answers.</summary>
    public const string Running = "running";

    /// <summary>State of a node that was stopped or drained, or whose process does not run.</summary>
    public const string Stopped = "stopped";
}
