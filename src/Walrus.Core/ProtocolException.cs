namespace Walrus.Core;

/// <summary>The base class for all exceptions that are caused by input that violates the protocol.</summary>
internal abstract class ProtocolException : Exception
{
    /// <summary>Creates the exception with a message.</summary>
    protected ProtocolException(string message) : base(message) { }

    /// <summary>Creates the exception with a message and its cause.</summary>
    protected ProtocolException(string message, Exception inner) : base(message, inner) { }
}
