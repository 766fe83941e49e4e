using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Walrus.System.Tests.S3Clients.Places;

/// <summary>
/// An nginx proxy with a self-signed certificate. It streams requests to the servers in round-robin order, and skips any that are down.
/// </summary>
internal sealed class TlsProxy(string folder) : IAsyncDisposable
{
    public string CertificateFile => Path.Combine(folder, "certificate.pem");

    public static async Task<TlsProxy> StartAsync(string folder, int port, int[] servers)
    {
        TlsProxy proxy = new(Directory.CreateDirectory(folder).FullName);
        proxy.WriteCertificate();
        await File.WriteAllTextAsync(Path.Combine(folder, "nginx.conf"), $$"""
            pid pid;
            error_log log;
            # s5cmd sends over 256 requests at once, and each takes two connections.
            events { worker_connections 2048; }
            http {
              access_log off;
              {{string.Join(' ', new[] { "client_body", "proxy", "fastcgi", "uwsgi", "scgi" }.Select(static kind => $"{kind}_temp_path {kind};"))}}
              upstream s3 {
                {{string.Join(' ', servers.Select(static server => $"server 127.0.0.1:{server} max_fails=0;"))}}
                keepalive 32;
              }
              server {
                listen 127.0.0.1:{{port}} ssl;
                ssl_certificate certificate.pem;
                ssl_certificate_key key.pem;
                client_max_body_size 0;
                ignore_invalid_headers off;
                location / {
                  proxy_pass http://s3;
                  proxy_http_version 1.1;
                  proxy_set_header Host $http_host;
                  proxy_set_header Connection "";
                  proxy_set_header X-Forwarded-For $remote_addr;
                  proxy_set_header X-Forwarded-Proto $scheme;
                  proxy_request_buffering off;
                  proxy_buffering off;
                  proxy_read_timeout 5m;
                }
              }
            }
            """);
        await proxy.RunAsync();
        return proxy;
    }

    public HttpClient CreateHttpClient()
    {
        X509ChainPolicy policy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile(CertificateFile);
        return new HttpClient(new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = policy } })
        {
            Timeout = TimeSpan.FromMinutes(5),
        };
    }

    public async ValueTask DisposeAsync() => await RunAsync("-s", "stop");

    private void WriteCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        CertificateRequest request = new("CN=127.0.0.1", key, HashAlgorithmName.SHA256) { CertificateExtensions = { names.Build() } };
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(CertificateFile, certificate.ExportCertificatePem());
        File.WriteAllText(Path.Combine(folder, "key.pem"), key.ExportPkcs8PrivateKeyPem());
    }

    private async Task RunAsync(params string[] arguments)
    {
        ProcessExitStatus nginx = await Process.RunAsync("/usr/sbin/nginx", ["-p", folder, "-c", "nginx.conf", "-e", "log", .. arguments]);
        if (nginx.ExitCode != 0)
            Assert.Fail(await File.ReadAllTextAsync(Path.Combine(folder, "log")));
    }
}
