namespace Walrus.Core;

/// <summary>Base of every error that bad input can cause: what came in does not follow the protocol.</summary>
public abstract class ProtocolException : Exception
{
    /// <summary>Creates the exception with a message.</summary>
    protected ProtocolException(string message) : base(message) { }

    /// <summary>Creates the exception with a message and its cause.</summary>
    protected ProtocolException(string message, Exception inner) : base(message, inner) { }
}
