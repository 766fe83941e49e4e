using Walrus.Gateway.Development;
using Walrus.Grains.Contracts.Nodes;

namespace Walrus.Gateway.Administration;

/// <summary>An operator's actions on the storage nodes of the cluster, whichever process hosts them.</summary>
public interface INodeAdministration
{
    /// <summary>The nodes, in order of their index.</summary>
    Task<IReadOnlyList<ControlledNode>> ListAsync(CancellationToken cancellation);

    /// <summary>
    /// The node finishes the requests that it has, and takes no more until it is resumed or its process is started again. False: there is
    /// no node of this index.
    /// </summary>
    /// <exception cref="NotSupportedException">The node's process does not run.</exception>
    Task<bool> DrainAsync(int index, CancellationToken cancellation);

    /// <summary>A drained node takes requests again. False: there is no node of this index.</summary>
    /// <exception cref="NotSupportedException">The node's process does not run, or its port is taken.</exception>
    Task<bool> ResumeAsync(int index, CancellationToken cancellation);

    /// <summary>
    /// The node reads over everything it holds, from now on or after the present walk. False: there is no node of this index.
    /// </summary>
    /// <exception cref="NotSupportedException">The node is drained, or its process does not run.</exception>
    Task<bool> ScrubAsync(int index, CancellationToken cancellation);

    /// <summary>The node's result if a storage challenge were held now; null: there is no node of this index.</summary>
    /// <exception cref="NotSupportedException">The node's process does not run.</exception>
    Task<RehearsalReport?> RehearseAsync(int index, CancellationToken cancellation);
}
