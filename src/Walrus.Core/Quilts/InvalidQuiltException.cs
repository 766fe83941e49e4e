namespace Walrus.Core.Quilts;

/// <summary>Thrown when a blob is not a version 1 quilt, or when its description of its patches is inconsistent.</summary>
internal sealed class InvalidQuiltException : ProtocolException
{
    /// <summary>Creates the exception with a message.</summary>
    public InvalidQuiltException(string message) : base(message) { }

    /// <summary>Creates the exception with a message and its cause.</summary>
    public InvalidQuiltException(string message, Exception inner) : base(message, inner) { }
}
