namespace Walrus.Runtime.Contracts;

/// <summary>Thrown when no live silo hosts the storage node. The call fails instead of activating the grain on another silo.</summary>
[GenerateSerializer, Alias("walrus.node-unavailable")]
internal sealed class NodeUnavailableException : Exception
{
    /// <summary>Creates the exception for the node with this name.</summary>
    public NodeUnavailableException(string node) : base($"No live silo hosts storage node '{node}'.") => Node = node;

    /// <summary>The name of the node.</summary>
    [Id(0)] public string Node { get; }
}
