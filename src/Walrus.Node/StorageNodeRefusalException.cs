using System.Collections.Immutable;
using Walrus.Client.StorageNodes;

namespace Walrus.Node;

/// <summary>Thrown when a storage node rejects a request for a reason that the protocol defines.</summary>
internal sealed class StorageNodeRefusalException : Exception
{
    /// <summary>Creates a refusal with a message.</summary>
    public StorageNodeRefusalException(StorageNodeReason reason, string message) : base(message) => Reason = reason;

    /// <summary>The machine-readable reason.</summary>
    public StorageNodeReason Reason { get; }

    /// <summary>Named details, such as the epochs of an <c>INVALID_EPOCH</c> error.</summary>
    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;
}
