using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using Walrus.Core.Signatures;

namespace Walrus.Client.StorageNodes;

/// <summary>Secures connections to the storage node that has one network key. Nothing is sent to a server that lacks the key.</summary>
/// <param name="networkKey">The node's key on the ledger.</param>
/// <param name="warn">Gets the first refusal, and the next one only after a connection has succeeded.</param>
internal sealed class PinnedTls(ReadOnlyMemory<byte> networkKey, Action<string>? warn)
{
    /// <summary>A node that accepts a connection is alive, but it may be busy.</summary>
    public static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);

    private int _hasWarned;

    /// <summary>Runs the handshake on a new connection, which it closes if that fails.</summary>
    /// <exception cref="AuthenticationException">The server shows another key, or does not speak TLS.</exception>
    public async Task<Stream> SecureAsync(Stream connection, DnsEndPoint server, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte>? shown = null;
        SslClientAuthenticationOptions options = new()
        {
            TargetHost = server.Host,
            ApplicationProtocols = [SslApplicationProtocol.Http11],
            CertificateChainPolicy = NetworkKey.CreateOfflinePolicy(),
            // The session cache is shared by all nodes of one host name.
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
        catch (Exception failure)
        {
            await secured.DisposeAsync().ConfigureAwait(false);
            if (failure is AuthenticationException)
                throw Refuse(server, shown, failure);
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
