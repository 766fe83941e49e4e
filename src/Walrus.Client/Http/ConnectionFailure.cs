using System.Net.Sockets;
using System.Security.Authentication;

namespace Walrus.Client.Http;

/// <summary>Classifies and describes the exceptions that .NET throws when an HTTP connection fails.</summary>
internal static class ConnectionFailure
{
    private const string CheckCertificate = "Use https:// only with a server that has a certificate, and use a host name that is in it. "
        + "To trust a private authority, name its PEM file in SSL_CERT_FILE (Linux) or add it to the system's trust store.";

    /// <summary>
    /// Whether the connection was refused, reset or dropped. Only <see cref="HttpRequestException"/> is documented, but a truncated body
    /// throws <see cref="IOException"/>, and a reset right after connecting throws a bare <see cref="SocketException"/>.
    /// </summary>
    public static bool IsBroken(Exception failure) => failure is HttpRequestException or IOException or SocketException;

    /// <summary>Whether nothing listens at the server's address. A proxy that is down does not count.</summary>
    public static bool IsRefused(Exception? failure) => failure switch
    {
        null or ProxiedRequestException => false,
        SocketException socket => socket.SocketErrorCode == SocketError.ConnectionRefused,
        _ => IsRefused(failure.InnerException),
    };

    /// <summary>Describes a failure for the user. For TLS failures it uses the inner exception, which has the actual cause.</summary>
    public static string Describe(Exception failure) => failure switch
    {
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
            WithAdvice($"The TLS handshake failed. {failure.GetBaseException().Message}", failure),
        _ => failure.Message,
    };

    /// <summary>Returns advice for a failed TLS handshake, or null for other failures.</summary>
    public static string? AdviseOnTls(Exception failure) => failure.GetBaseException() is AuthenticationException ? CheckCertificate : null;

    /// <summary>Appends any advice for the failure to a message.</summary>
    public static string WithAdvice(string message, Exception failure) =>
        AdviseOnTls(failure) is { } advice ? $"{message.TrimEnd('.')}. {advice}" : message;

    /// <summary>
    /// Whether the connection broke or timed out. A timeout appears as a cancellation that the <paramref name="caller"/> did not request.
    /// </summary>
    public static bool IsBrokenOrTimedOut(Exception failure, CancellationToken caller) =>
        IsBroken(failure) || failure is OperationCanceledException && !caller.IsCancellationRequested;
}
