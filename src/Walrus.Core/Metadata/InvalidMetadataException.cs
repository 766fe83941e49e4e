namespace Walrus.Core.Metadata;

/// <summary>Thrown when metadata does not match its blob id or the network's shard count.</summary>
internal sealed class InvalidMetadataException : ProtocolException
{
    /// <summary>Creates the exception with a reason and a message.</summary>
    public InvalidMetadataException(MetadataFault fault, string message) : base(message) => Fault = fault;

    /// <summary>The reason.</summary>
    public MetadataFault Fault { get; }
}
