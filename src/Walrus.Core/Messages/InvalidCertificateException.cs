namespace Walrus.Core.Messages;

/// <summary>Thrown when a certificate is not valid.</summary>
internal sealed class InvalidCertificateException : ProtocolException
{
    /// <summary>Creates the exception with one of <see cref="CertificateReasons"/> and a message.</summary>
    public InvalidCertificateException(string reason, string message) : base(message) => Reason = reason;

    /// <summary>Creates the exception with one of <see cref="CertificateReasons"/> and the exception that caused it.</summary>
    public InvalidCertificateException(string reason, ProtocolException inner) : base(MessageOf(inner), inner) => Reason = reason;

    /// <summary>The error name with which the ledger rejects the certificate.</summary>
    public string Reason { get; }

    private static string MessageOf(ProtocolException inner)
    {
        ArgumentNullException.ThrowIfNull(inner);
        return inner.Message;
    }
}
