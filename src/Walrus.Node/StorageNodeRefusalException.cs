using System.Collections.Immutable;
using Walrus.Client.StorageNodes;

namespace Walrus.Node;

/// <summary>A storage node declines a request for a reason of the protocol.</summary>
public sealed class StorageNodeRefusalException : Exception
{
    /// <summary>Creates a refusal with a message.</summary>
    public StorageNodeRefusalException(StorageNodeReason reason, string message) : base(message) => Reason = reason;

    /// <summary>The machine-readable reason.</summary>
    public StorageNodeReason Reason { get; }

    /// <summary>Details by name, as <c>INVALID_EPOCH</c> has them.</summary>
    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;
}
