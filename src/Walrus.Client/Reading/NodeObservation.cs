using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Reading;

/// <summary>The kinds of node failure that a reader can observe.</summary>
internal enum NodeObservationKind
{
    /// <summary>The node could not be reached, or had an internal error.</summary>
    Unreachable,

    /// <summary>The node lacks data that it should store.</summary>
    Missing,

    /// <summary>The node returned data that failed verification, which a correct node never does.</summary>
    Wrong,
}

/// <summary>A node failure that a reader observed.</summary>
/// <param name="Node">The node.</param>
/// <param name="Kind">The kind of failure.</param>
/// <param name="Blob">The blob that was read.</param>
/// <param name="Pair">The pair of the requested sliver, or null for a metadata request.</param>
/// <param name="Axis">The axis of the requested sliver, or null for a metadata request.</param>
/// <param name="Cause">The exception.</param>
internal sealed record NodeObservation(
    CommitteeMember Node, NodeObservationKind Kind, BlobId Blob, SliverPairIndex? Pair, Axis? Axis, StorageNodeException Cause);

/// <summary>Observes node failures during reads, so that repairs can be queued. It must be thread-safe and return quickly.</summary>
internal interface INodeObserver
{
    /// <summary>Called when a request to a node fails.</summary>
    void Observe(NodeObservation observation);
}
