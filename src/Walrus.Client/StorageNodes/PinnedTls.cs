using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using Walrus.Core.Signatures;

namespace Walrus.Client.StorageNodes;

/// <summary>Secures connections to a storage node by pinning its network key. Nothing is sent to a server that lacks the key.</summary>
/// <param name="networkKey">The node's key on the ledger.</param>
/// <param name="warn">Receives a warning when a server is rejected. It is not repeated until a connection has succeeded.</param>
internal sealed class PinnedTls(ReadOnlyMemory<byte> networkKey, Action<string>? warn)
{
    /// <summary>The timeout for the TLS handshake. It allows for a node that has accepted the connection but is busy.</summary>
    public static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);

    private int _hasWarned;

    /// <summary>Runs the handshake on a new connection, and closes the connection if it fails.</summary>
    /// <exception cref="AuthenticationException">The server presents a different key, or does not support TLS.</exception>
    public async Task<Stream> SecureAsync(Stream connection, DnsEndPoint server, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte>? shown = null;
        SslClientAuthenticationOptions options = new()
        {
            TargetHost = server.Host,
            ApplicationProtocols = [SslApplicationProtocol.Http11],
            CertificateChainPolicy = NetworkKey.CreateOfflinePolicy(),
            // Resumption is disabled, because all nodes with the same host name would share the session cache.
            AllowTlsResume = false,
            RemoteCertificateValidationCallback = (_, certificate, _, _) => IsPinned((shown = NetworkKey.PublicKeyOf(certificate)).Value),
        };
        BatchingSslStream secured = new(connection);
        try
        {
            await secured.AuthenticateAsClientAsync(options, cancellationToken).ConfigureAwait(false);
            Volatile.Write(ref _hasWarned, 0);
            return secured;
        }
        catch (Exception exception)
        {
            await secured.DisposeAsync().ConfigureAwait(false);
            if (exception is AuthenticationException)
                throw Refuse(server, shown, exception);
            throw;
        }
    }

    private bool IsPinned(ReadOnlyMemory<byte> key) => key.Span.SequenceEqual(networkKey.Span);

    private AuthenticationException Refuse(DnsEndPoint server, ReadOnlyMemory<byte>? shown, Exception failure)
    {
        string fault = shown switch
        {
            { IsEmpty: true } => "its certificate has no P-256 key",
            { } key when !IsPinned(key) => $"it shows the network key {Convert.ToBase64String(key.Span)}",
            _ => $"the TLS handshake failed ({failure.GetBaseException().Message.TrimEnd('.')})",
        };
        string message = $"Refused the storage node at {server.Host}:{server.Port}: {fault}, "
            + $"but the ledger has the network key {Convert.ToBase64String(networkKey.Span)}.";
        if (Interlocked.Exchange(ref _hasWarned, 1) == 0)
            warn?.Invoke(message);
        return new AuthenticationException(message, failure);
    }
}
