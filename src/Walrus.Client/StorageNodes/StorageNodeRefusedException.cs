using Walrus.Client.Http;

namespace Walrus.Client.StorageNodes;

/// <summary>Thrown when a node returns an error response, either with a protocol reason or as a bare HTTP error.</summary>
internal sealed class StorageNodeRefusedException : StorageNodeException
{
    /// <summary>Creates the exception for a response with an error status.</summary>
    /// <param name="node">The base URL of the node.</param>
    /// <param name="httpStatus">The HTTP status code.</param>
    /// <param name="envelope">The error envelope, if the body contains one.</param>
    public StorageNodeRefusedException(Uri node, int httpStatus, ErrorEnvelope? envelope)
        : base(node, envelope is null ? $"HTTP {httpStatus}" : $"{envelope.Reason}: {envelope.Message}")
    {
        HttpStatus = httpStatus;
        Envelope = envelope;
        Reason = StorageNodeReasons.Parse(envelope?.Reason);
    }

    /// <summary>The HTTP status code.</summary>
    public int HttpStatus { get; }

    /// <summary>The node's error envelope, or null if the body did not contain one.</summary>
    public ErrorEnvelope? Envelope { get; }

    /// <summary>The protocol's reason code.</summary>
    public StorageNodeReason Reason { get; }

    /// <summary>Whether a retry may succeed, because the node is overloaded or had an internal error.</summary>
    public bool IsTransient => HttpStatus is 429 or >= 500;

    /// <summary>
    /// Whether the node reported that its store is not writable. Its disk is full, read-only or failing, so a quick retry will not help.
    /// </summary>
    public bool IsUnwritable => Envelope is { } said && StorageNodeReasons.SaysUnwritable(said);
}
