using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Walrus.Support.Servers;

/// <summary>A private certificate authority. An intermediate signs the certificates, so the server must send the whole chain.</summary>
public sealed class TestAuthority
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UtcNow.AddYears(-2), End = Start.AddYears(10);

    private readonly ECDsa _intermediateKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly X509Certificate2 _root, _intermediate;

    public TestAuthority()
    {
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        _root = RequestAuthority("root", rootKey).CreateSelfSigned(Start, End);
        _intermediate = RequestAuthority("intermediate", _intermediateKey).Create(_root, Start, End, NewSerial());
    }

    public string RootPem => _root.ExportCertificatePem();

    /// <summary>Cross-signs the root of a newer authority, for clients that trust only this one. Returns the rest of the chain.</summary>
    public string CrossSign(TestAuthority newer)
    {
        CertificateRequest request = new(newer._root.SubjectName, newer._root.PublicKey, HashAlgorithmName.SHA256);
        foreach (X509Extension extension in newer._root.Extensions)
            request.CertificateExtensions.Add(extension);
        using X509Certificate2 signed = request.Create(
            _intermediate.SubjectName, X509SignatureGenerator.CreateForECDsa(_intermediateKey), Start, End, NewSerial());
        return $"{signed.ExportCertificatePem()}\n{_intermediate.ExportCertificatePem()}\n";
    }

    /// <summary>Issues a certificate that is valid for 90 days. By default, the validity period began one day ago.</summary>
    public IssuedCertificate Issue(string host = "localhost", bool isRsa = false, int daysLeft = 89, string usage = "1.3.6.1.5.5.7.3.1")
    {
        using AsymmetricAlgorithm key = isRsa ? RSA.Create(2048) : ECDsa.Create(ECCurve.NamedCurves.nistP384);
        CertificateRequest request = new(new X500DistinguishedName("CN=walrus"), new PublicKey(key), HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        if (IPAddress.TryParse(host, out IPAddress? address))
            names.AddIpAddress(address);
        else
            names.AddDnsName(host);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], critical: false));

        DateTimeOffset end = DateTimeOffset.UtcNow.AddDays(daysLeft);
        using X509Certificate2 leaf = request.Create(
            _intermediate.SubjectName, X509SignatureGenerator.CreateForECDsa(_intermediateKey), end.AddDays(-90), end, NewSerial());
        string chain = $"{leaf.ExportCertificatePem()}\n{_intermediate.ExportCertificatePem()}\n";
        return new IssuedCertificate(
            chain, key is RSA rsa ? rsa.ExportRSAPrivateKeyPem() : key.ExportPkcs8PrivateKeyPem(), leaf.Thumbprint);
    }

    /// <summary>Creates a client that trusts only this authority's root and uses only HTTP/2.</summary>
    /// <param name="shown">Receives the thumbprint of the server certificate in each handshake.</param>
    public HttpClient CreateClient(Action<string>? shown = null)
    {
        SocketsHttpHandler handler = new() { UseProxy = false };
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { _root },
            RevocationMode = X509RevocationMode.NoCheck,
        };
        handler.SslOptions.AllowTlsResume = false;
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
        {
            shown?.Invoke(certificate!.GetCertHashString());
            return errors == System.Net.Security.SslPolicyErrors.None;
        };
        return new HttpClient(handler)
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
    }

    private static byte[] NewSerial() => [1, .. RandomNumberGenerator.GetBytes(8)];

    private static CertificateRequest RequestAuthority(string name, ECDsa key) =>
        new($"CN=Test {name} {Guid.NewGuid()}", key, HashAlgorithmName.SHA256)
        {
            CertificateExtensions =
        {
            X509BasicConstraintsExtension.CreateForCertificateAuthority(),
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true),
        },
        };
}

/// <summary>A certificate chain and its private key, in PEM format.</summary>
public sealed record IssuedCertificate(string Chain, string Key, string Thumbprint)
{
    /// <summary>Installs <c>tls.crt</c> and <c>tls.key</c> in a folder by swapping a link to a new subfolder, as Kubernetes does.</summary>
    /// <returns>The server options that specify the files.</returns>
    public string[] Install(string folder)
    {
        string version = Directory.CreateDirectory(Path.Combine(folder, $"..{Guid.NewGuid():N}")).FullName;
        foreach ((string name, string text) in new[] { ("tls.crt", Chain), ("tls.key", Key) })
        {
            File.WriteAllText(Path.Combine(version, name), text);
            if (!File.Exists(Path.Combine(folder, name)))
                File.CreateSymbolicLink(Path.Combine(folder, name), Path.Combine("..data", name));
        }

        // .NET cannot move a directory symlink over an existing one.
        Directory.CreateSymbolicLink(Path.Combine(folder, "..new"), version);
        Posix.Rename(Path.Combine(folder, "..new"), Path.Combine(folder, "..data"));
        return ["--tls-cert", Path.Combine(folder, "tls.crt"), "--tls-key", Path.Combine(folder, "tls.key")];
    }
}
