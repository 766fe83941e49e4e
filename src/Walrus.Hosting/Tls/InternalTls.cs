using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Walrus.Hosting.Tls;

/// <summary>
/// TLS for calls within a cluster: from the dashboard to S3, and between gateways. These calls use IP addresses, which the operator's
/// certificate rarely covers. Callers therefore request and pin a certificate that the process generates at startup.
/// </summary>
/// <remarks>
/// The fingerprint is in the silo's metadata. Internal calls therefore need no authority, and survive the expiry or renewal of the
/// operator's certificate.
/// </remarks>
internal sealed class InternalTls
{
    /// <summary>The server name with which a caller requests this certificate.</summary>
    public const string ServerName = "walrus-internal.invalid";

    public InternalTls()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        X509Certificate2 certificate = new CertificateRequest($"CN={ServerName}", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        Context = SslStreamCertificateContext.Create(PemCertificate.ForServing(certificate), additionalCertificates: null, offline: true);
        Fingerprint = FingerprintOf(certificate);
    }

    public SslStreamCertificateContext Context { get; }

    public string Fingerprint { get; }

    /// <summary>
    /// Makes a handler accept an https server only if <paramref name="isTrusted"/> accepts its certificate's fingerprint.
    /// </summary>
    public static Action<SocketsHttpHandler> Pin(Predicate<string> isTrusted) =>
        handler => handler.ConnectCallback = (to, cancellationToken) => ConnectAsync(to, isTrusted, cancellationToken);

    private static async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext to, Predicate<string> isTrusted, CancellationToken cancellationToken)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(to.DnsEndPoint, cancellationToken);
            NetworkStream stream = new(socket, ownsSocket: true);
            // The handler skips its own TLS handshake if the callback returns an SslStream.
            bool isSecure = to.InitialRequestMessage.RequestUri!.Scheme == Uri.UriSchemeHttps;
            return isSecure ? await AuthenticateAsync(stream, isTrusted, cancellationToken) : stream;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static async Task<Stream> AuthenticateAsync(Stream stream, Predicate<string> isTrusted, CancellationToken cancellationToken)
    {
        SslStream tls = new(stream);
        SslClientAuthenticationOptions options = new()
        {
            TargetHost = ServerName,
            CertificateChainPolicy = new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck },
            RemoteCertificateValidationCallback = (_, shown, _, _) => shown is not null && isTrusted(FingerprintOf(shown)),
        };
        try
        {
            await tls.AuthenticateAsClientAsync(options, cancellationToken);
            return tls;
        }
        catch (Exception ex) when (ex is AuthenticationException or IOException or OperationCanceledException)
        {
            await tls.DisposeAsync();
            throw;
        }
    }

    private static string FingerprintOf(X509Certificate certificate) => certificate.GetCertHashString(HashAlgorithmName.SHA256);
}
