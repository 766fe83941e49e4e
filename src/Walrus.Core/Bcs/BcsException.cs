namespace Walrus.Core.Bcs;

/// <summary>Thrown when bytes are not the canonical BCS encoding of the expected type.</summary>
internal sealed class BcsException : ProtocolException
{
    /// <summary>Creates the exception with a message that describes the error and its position.</summary>
    public BcsException(string message) : base(message) { }
}
