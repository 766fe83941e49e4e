namespace Walrus.Core.Quilts;

/// <summary>Thrown when files cannot be packed into a quilt.</summary>
internal sealed class QuiltRefusedException : ProtocolException
{
    /// <summary>Creates the exception with a reason and a message.</summary>
    public QuiltRefusedException(QuiltRefusal reason, string message) : base(message) => Reason = reason;

    /// <summary>The reason.</summary>
    public QuiltRefusal Reason { get; }
}
