namespace Walrus.Client.StorageNodes;

/// <summary>
/// Thrown when a node's response is too long, cannot be decoded, or fails verification. A correct node never causes this.
/// </summary>
internal sealed class InvalidNodeAnswerException : StorageNodeException
{
    /// <summary>Creates the exception with a message that describes the invalid response.</summary>
    public InvalidNodeAnswerException(Uri node, string message, Exception? inner = null) : base(node, message, inner) { }
}
