namespace Walrus.Core.Quilts;

/// <summary>A blob is not a quilt of version 1, or its description of its patches contradicts itself.</summary>
public sealed class InvalidQuiltException : ProtocolException
{
    /// <summary>Creates the exception with a message.</summary>
    public InvalidQuiltException(string message) : base(message) { }

    /// <summary>Creates the exception with a message and its cause.</summary>
    public InvalidQuiltException(string message, Exception inner) : base(message, inner) { }
}
