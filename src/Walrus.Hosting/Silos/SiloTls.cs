using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Connections.Security;
using Walrus.Core.Signatures;
using Walrus.Ledger.Founding;

namespace Walrus.Hosting.Silos;

/// <summary>
/// Mutual TLS between the silos of a cluster that uses a cluster secret. All silos derive the same key, and accept only peers that have it.
/// A process without the secret can therefore neither call an actor nor impersonate one.
/// </summary>
internal sealed partial class SiloTls(ClusterSecret secret)
{
    private const string HostName = "silo.walrus.internal";

    private readonly NetworkKey _key = NetworkKey.FromSeed(secret.Derive("tls/silo"));
    private ILogger _logger = NullLogger.Instance;
    private int _hasWarned;

    /// <summary>Makes both sides of a connection show a certificate, and checks the peer's only with <paramref name="accepts"/>.</summary>
    public static void Configure(TlsOptions tls, NetworkKey key, Func<X509Certificate2, bool> accepts)
    {
        SslStreamCertificateContext certificate = key.CreateCertificate(HostName);
        tls.LocalCertificate = certificate.TargetCertificate;
        tls.ClientCertificateMode = RemoteCertificateMode.RequireCertificate;
        tls.RemoteCertificateMode = RemoteCertificateMode.RequireCertificate;
        tls.RemoteCertificateValidation = (peer, _, _) => accepts(peer);
        tls.OnAuthenticateAsServer = (_, server) =>
        {
            var options = (SslServerAuthenticationOptions)server.SslServerAuthenticationOptions;
            (options.ServerCertificate, options.ServerCertificateSelectionCallback) = (null, null);
            options.ServerCertificateContext = certificate;
            (options.CertificateChainPolicy, options.AllowTlsResume) = (NetworkKey.CreateOfflinePolicy(), false);
        };
        tls.OnAuthenticateAsClient = (_, client) =>
        {
            var options = (SslClientAuthenticationOptions)client.SslClientAuthenticationOptions;
            (options.TargetHost, options.ClientCertificateContext) = (HostName, certificate);
            (options.CertificateChainPolicy, options.AllowTlsResume) = (NetworkKey.CreateOfflinePolicy(), false);
        };
    }

    public void AddTo(ISiloBuilder silo)
    {
        silo.Services.AddOptions<Orleans.Configuration.SiloConnectionOptions>()
            .Configure<ILogger<SiloTls>>((_, logger) => _logger = logger);
        silo.UseTls(tls => Configure(tls, _key, Accepts));
    }

    private bool Accepts(X509Certificate2 peer)
    {
        bool isMember = NetworkKey.PublicKeyOf(peer).Span.SequenceEqual(_key.PublicKey.Span);
        // Warn only once, because a rejected process keeps retrying.
        if (Interlocked.Exchange(ref _hasWarned, isMember ? 0 : 1) == 0 && !isMember)
            LogRefused(_logger, ClusterSecret.Variable);
        return isMember;
    }

    [LoggerMessage(1, LogLevel.Warning, "Refused a process whose certificate is not this cluster's. All hosts need the same {Variable}.")]
    private static partial void LogRefused(ILogger logger, string variable);
}
