namespace Walrus.Client.StorageNodes;

/// <summary>The kinds of transport failure.</summary>
internal enum UnreachableKind
{
    /// <summary>No connection could be made.</summary>
    Refused,

    /// <summary>The connection broke before the response was complete.</summary>
    Broken,

    /// <summary>The response was not complete within the timeout.</summary>
    TimedOut,
}

/// <summary>Thrown when a node cannot be reached or disconnects during a response. The request may still have been processed.</summary>
internal sealed class NodeUnreachableException : StorageNodeException
{
    /// <summary>Creates the exception for a transport failure.</summary>
    public NodeUnreachableException(Uri node, UnreachableKind kind, string message, Exception? inner = null)
        : base(node, message, inner) => Kind = kind;

    /// <summary>The kind of failure.</summary>
    public UnreachableKind Kind { get; }
}
