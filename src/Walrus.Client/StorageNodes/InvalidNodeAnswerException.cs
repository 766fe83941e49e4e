namespace Walrus.Client.StorageNodes;

/// <summary>The node's answer is too long, cannot be decoded, or fails verification. A correct node never sends one.</summary>
public sealed class InvalidNodeAnswerException : StorageNodeException
{
    /// <summary>With a message that names the defect of the answer.</summary>
    public InvalidNodeAnswerException(Uri node, string message, Exception? inner = null) : base(node, message, inner) { }
}
