using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Walrus.Client.Http;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Tls;

/// <summary>
/// TLS for the gateway, S3 and the dashboard. Each handshake uses the current certificate, so renewals do not affect open connections.
/// </summary>
internal sealed class ListenerTls(PemFiles files, TimeProvider time)
{
    private const int StreamsPerConnection = 32;
    private const int StreamWindow = 1 << 20;

    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);
    private static readonly byte[] UseHttps = FormatRefusal();

    private volatile PemCertificate _current = PemCertificate.Read(files, time.GetUtcNow());

    public PemFiles Files => files;

    /// <summary>The certificate that new connections get.</summary>
    public X509Certificate2 Certificate => _current.Leaf;

    /// <summary>The host names and addresses in the certificate, without wildcards.</summary>
    public IEnumerable<string> Names => PemCertificate.ListNames(Certificate).Where(static name => !name.StartsWith('*'));

    /// <summary>The certificate's names, and the domain of each of its wildcards.</summary>
    public IEnumerable<string> Domains => PemCertificate.ListNames(Certificate).Select(static name => name.TrimStart('*', '.'));

    /// <summary>The certificate for calls from this process and from other processes in the cluster.</summary>
    public InternalTls Internal { get; } = new();

    /// <summary>Reloads the certificate if its files have changed.</summary>
    /// <exception cref="OptionException">The files are unusable. The previous certificate stays in use.</exception>
    public void Reload() => _current = PemCertificate.Read(files, time.GetUtcNow(), _current);

    /// <summary>Adds TLS to a listener.</summary>
    public void Use(ListenOptions listener) => Use(listener, prefersHttp1: false);

    /// <summary>
    /// Adds TLS to a listener. S3 prefers HTTP/1.1, which is all that Amazon offers. With HTTP/2, Go's client cannot repeat an upload that
    /// exceeded the limit on streams. A client that offers only HTTP/2 still gets it.
    /// </summary>
    public void Use(ListenOptions listener, bool prefersHttp1)
    {
        // Queued uploads are not read, so they must not exhaust the flow control window of other streams on the same connection.
        Http2Limits http2 = listener.KestrelServerOptions.Limits.Http2;
        http2.MaxStreamsPerConnection = StreamsPerConnection;
        http2.InitialStreamWindowSize = StreamWindow;
        http2.InitialConnectionWindowSize = StreamsPerConnection * StreamWindow;

        listener.Use(next => connection => RequireTlsAsync(connection, next));
        listener.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = HandshakeTimeout,
            OnConnection = handshake => ValueTask.FromResult(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = Select(handshake.ClientHelloInfo.ServerName),
                ApplicationProtocols = prefersHttp1 ? [SslApplicationProtocol.Http11, SslApplicationProtocol.Http2] : null,
            }),
        });
    }

    /// <summary>
    /// Returns a host that clients can verify: the address if the certificate covers it, or else a name from the certificate.
    /// </summary>
    public string HostFor(IPAddress address)
    {
        X509Certificate2 certificate = Certificate;
        string[] local = IPAddress.IsLoopback(address) ? [$"{address}", "localhost"] : [$"{address}"];
        return local.Where(host => certificate.MatchesHostname(host)).Concat(Names).FirstOrDefault($"{address}");
    }

    private SslStreamCertificateContext Select(string name) => name == InternalTls.ServerName ? Internal.Context : _current.Context;

    /// <summary>Responds to cleartext HTTP with an explanation. A failed handshake would only close the connection.</summary>
    private static async Task RequireTlsAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        switch (await PeekAsync(connection.Transport.Input))
        {
            case >= (byte)'A' and <= (byte)'Z':
                await connection.Transport.Output.WriteAsync(UseHttps);
                break;
            case not null:
                await next(connection);
                break;
        }
    }

    /// <summary>Returns the first byte, or null if the client disconnects or sends nothing, as TCP probes do.</summary>
    private static async Task<byte?> PeekAsync(PipeReader input)
    {
        using CancellationTokenSource silence = new(HandshakeTimeout);
        try
        {
            ReadOnlySequence<byte> received = (await input.ReadAsync(silence.Token)).Buffer;
            byte? first = received.IsEmpty ? null : received.FirstSpan[0];
            input.AdvanceTo(received.Start);
            return first;
        }
        catch (Exception ex) when (ex is OperationCanceledException or IOException)
        {
            return null;
        }
    }

    private static byte[] FormatRefusal()
    {
        ErrorEnvelope error = new(ErrorStatus.InvalidArgument, "HTTPS_REQUIRED", ErrorDomains.Daemon, "this port speaks TLS: use https://");
        byte[] body = error.ToJsonUtf8();
        string head = string.Create(
            CultureInfo.InvariantCulture,
            $"HTTP/1.1 400 Use HTTPS\r\nContent-Type: application/json\r\nContent-Length: {body.Length}\r\nConnection: close\r\n\r\n");
        return [.. Encoding.ASCII.GetBytes(head), .. body];
    }
}
