using System.Net.Sockets;
using System.Security.Authentication;

namespace Walrus.Client.Http;

/// <summary>The exceptions with which .NET reports a failed HTTP connection.</summary>
internal static class ConnectionFailure
{
    private const string CheckCertificate = "Use https:// only with a server that has a certificate, and use a host name that is in it. "
        + "To trust a private authority, name its PEM file in SSL_CERT_FILE (Linux) or add it to the system's trust store.";

    /// <summary>
    /// Whether the connection was refused, reset or cut. Only <see cref="HttpRequestException"/> is documented. But a body that breaks off
    /// throws <see cref="IOException"/>, and a connection that is reset right after it was made throws a bare
    /// <see cref="SocketException"/>.
    /// </summary>
    public static bool IsBroken(Exception failure) => failure is HttpRequestException or IOException or SocketException;

    /// <summary>Whether nothing listens at the server's address. A proxy that is down does not count.</summary>
    public static bool IsRefused(Exception? failure) => failure switch
    {
        null or ProxiedRequestException => false,
        SocketException socket => socket.SocketErrorCode == SocketError.ConnectionRefused,
        _ => IsRefused(failure.InnerException),
    };

    /// <summary>The cause, with any advice. For a failed TLS handshake, .NET's own message only refers to the inner exception.</summary>
    public static string Describe(Exception failure) => failure switch
    {
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
            WithAdvice($"The TLS handshake failed. {failure.GetBaseException().Message}", failure),
        _ => failure.Message,
    };

    /// <summary>The advice after a failed TLS handshake; null for other failures.</summary>
    public static string? AdviseOnTls(Exception failure) => failure.GetBaseException() is AuthenticationException ? CheckCertificate : null;

    /// <summary>A message about the failure, followed by the advice if there is any.</summary>
    public static string WithAdvice(string message, Exception failure) =>
        AdviseOnTls(failure) is { } advice ? $"{message.TrimEnd('.')}. {advice}" : message;

    /// <summary>Also counts a timeout, which shows as a cancellation that the <paramref name="caller"/> did not request.</summary>
    public static bool IsBrokenOrTimedOut(Exception failure, CancellationToken caller) =>
        IsBroken(failure) || failure is OperationCanceledException && !caller.IsCancellationRequested;
}
