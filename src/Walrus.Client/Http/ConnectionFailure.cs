using System.Net.Sockets;

namespace Walrus.Client.Http;

/// <summary>The exceptions with which .NET reports a failed HTTP connection.</summary>
internal static class ConnectionFailure
{
    /// <summary>
    /// Whether the connection was refused, reset or cut. Only <see cref="HttpRequestException"/> is documented. But a body that breaks off
    /// throws <see cref="IOException"/>, and a connection that is reset right after it was made throws a bare
    /// <see cref="SocketException"/>.
    /// </summary>
    public static bool IsBroken(Exception failure) => failure is HttpRequestException or IOException or SocketException;

    /// <summary>The cause in one sentence. For a failed TLS handshake, .NET's own message only refers to the inner exception.</summary>
    public static string Describe(Exception failure) => failure switch
    {
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
            $"The TLS handshake failed. {failure.GetBaseException().Message}",
        _ => failure.Message,
    };

    /// <summary>Also counts a timeout, which shows as a cancellation that the <paramref name="caller"/> did not request.</summary>
    public static bool IsBrokenOrTimedOut(Exception failure, CancellationToken caller) =>
        IsBroken(failure) || failure is OperationCanceledException && !caller.IsCancellationRequested;
}
