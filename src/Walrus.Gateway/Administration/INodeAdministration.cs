using Walrus.Gateway.Development;
using Walrus.Runtime.Contracts;

namespace Walrus.Gateway.Administration;

/// <summary>Administrative operations on the cluster's storage nodes, regardless of which process hosts them.</summary>
internal interface INodeAdministration
{
    /// <summary>Lists the nodes, ordered by index.</summary>
    Task<IReadOnlyList<ControlledNode>> ListAsync(CancellationToken cancellation);

    /// <summary>
    /// Drains a node. The node finishes its current requests and accepts no more until it is resumed or its process restarts. Returns false
    /// if no node has this index.
    /// </summary>
    /// <exception cref="NotSupportedException">The node's process is not running.</exception>
    Task<bool> DrainAsync(int index, CancellationToken cancellation);

    /// <summary>Resumes a drained node. Returns false if no node has this index.</summary>
    /// <exception cref="NotSupportedException">The node's process is not running, or its port is in use.</exception>
    Task<bool> ResumeAsync(int index, CancellationToken cancellation);

    /// <summary>
    /// Starts a scrub of all of a node's data, either now or after the current scrub. Returns false if no node has this index.
    /// </summary>
    /// <exception cref="NotSupportedException">The node is drained, or its process is not running.</exception>
    Task<bool> ScrubAsync(int index, CancellationToken cancellation);

    /// <summary>Returns the result that the node would get in a storage challenge now, or null if no node has this index.</summary>
    /// <exception cref="NotSupportedException">The node's process is not running.</exception>
    Task<RehearsalReport?> RehearseAsync(int index, CancellationToken cancellation);
}
