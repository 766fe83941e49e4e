namespace Walrus.Core.Messages;

/// <summary>Thrown when bytes are not a protocol message of the expected type.</summary>
internal sealed class InvalidMessageException : ProtocolException
{
    /// <summary>Creates the exception with a message.</summary>
    public InvalidMessageException(string message) : base(message) { }
}
