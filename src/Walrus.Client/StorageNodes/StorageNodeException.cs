namespace Walrus.Client.StorageNodes;

/// <summary>The base class for failures of a request to one storage node.</summary>
internal abstract class StorageNodeException : Exception
{
    private protected StorageNodeException(Uri node, string message, Exception? inner = null)
        : base($"{node}: {message}", inner) => Node = node;

    /// <summary>The base URL of the node.</summary>
    public Uri Node { get; }
}
