namespace Walrus.Core.Metadata;

/// <summary>Metadata does not belong to its blob id, or not to a network of this many shards.</summary>
public sealed class InvalidMetadataException : ProtocolException
{
    /// <summary>Creates the exception with a reason and a message.</summary>
    public InvalidMetadataException(MetadataFault fault, string message) : base(message) => Fault = fault;

    /// <summary>The reason.</summary>
    public MetadataFault Fault { get; }
}
