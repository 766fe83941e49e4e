namespace Walrus.Core.Signatures;

/// <summary>Thrown when bytes or a string do not contain a valid key.</summary>
internal sealed class InvalidKeyException : ProtocolException
{
    /// <summary>Creates the exception with a message.</summary>
    public InvalidKeyException(string message) : base(message) { }
}
