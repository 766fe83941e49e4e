namespace Walrus.Core.Signatures;

/// <summary>Thrown when bytes are not a valid BLS12-381 signature, or when a signature does not match its message and keys.</summary>
internal sealed class InvalidSignatureException : ProtocolException
{
    /// <summary>Creates the exception with a message.</summary>
    public InvalidSignatureException(string message) : base(message) { }
}
