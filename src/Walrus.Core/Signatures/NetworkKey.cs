using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Walrus.Core.Signatures;

/// <summary>
/// The P-256 key with which a storage node proves its identity in TLS. The public key is recorded on the ledger, and clients accept any
/// certificate that contains it, regardless of its issuer, host name or validity period.
/// </summary>
internal sealed class NetworkKey
{
    private const int ScalarLength = 32;
    private const string CurveOid = "1.2.840.10045.3.1.7";

    private static readonly BigInteger Order =
        BigInteger.Parse(
            "0ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551", NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static readonly DateTimeOffset NotBefore = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset NotAfter = new(4000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly ECParameters _parameters;

    private NetworkKey(ECDsa key)
    {
        _parameters = key.ExportParameters(includePrivateParameters: true);
        PublicKey = Compress(_parameters) ?? throw new InvalidKeyException("The key is not on the curve P-256.");
    }

    /// <summary>The public key in the ledger's format, which is a 33-byte compressed point.</summary>
    public ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>Derives a key from at least 32 secret bytes. The same bytes always give the same key.</summary>
    public static NetworkKey FromSeed(ReadOnlySpan<byte> seed)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(seed.Length, ScalarLength, nameof(seed));
        // The hash is twice as long as the group order, so that the remainder is close to uniform.
        BigInteger wide = new(SHA512.HashData(seed), isUnsigned: true, isBigEndian: true);
        byte[] digits = (wide % (Order - 1) + 1).ToByteArray(isUnsigned: true, isBigEndian: true);
        byte[] scalar = [.. new byte[ScalarLength - digits.Length], .. digits];
        using ECDsa key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = scalar });
        return new NetworkKey(key);
    }

    /// <summary>Reads a private key in PEM format, as OpenSSL writes it.</summary>
    /// <exception cref="InvalidKeyException">The string is not an unencrypted private P-256 key.</exception>
    public static NetworkKey FromPem(string pem)
    {
        try
        {
            using ECDsa key = ECDsa.Create();
            key.ImportFromPem(pem);
            return new NetworkKey(key);
        }
        catch (Exception ex) when (ex is ArgumentException or CryptographicException)
        {
            throw new InvalidKeyException("Expected an unencrypted private P-256 key in PEM format.");
        }
    }

    /// <summary>
    /// Returns a certificate's public key in the format of <see cref="PublicKey"/>, or an empty value if it is not a P-256 key.
    /// </summary>
    public static ReadOnlyMemory<byte> PublicKeyOf(X509Certificate? certificate)
    {
        using ECDsa? key = (certificate as X509Certificate2)?.GetECDsaPublicKey();
        return key is null ? default : Compress(key.ExportParameters(includePrivateParameters: false));
    }

    /// <summary>
    /// Creates the chain policy for a peer whose key is pinned. It loads no root certificates, and never downloads from URLs in the peer's
    /// certificate.
    /// </summary>
    public static X509ChainPolicy CreateOfflinePolicy() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
    };

    /// <summary>Exports the private key in PEM format (PKCS #8).</summary>
    public string ToPem()
    {
        using ECDsa key = ECDsa.Create(_parameters);
        return key.ExportPkcs8PrivateKeyPem();
    }

    /// <summary>
    /// Creates a self-signed certificate with this key, for a server at <paramref name="host"/> or for a client. It does not expire.
    /// </summary>
    public SslStreamCertificateContext CreateCertificate(string host)
    {
        // The official client creates a trust anchor with this name from the key on the ledger, so the issuer name must match.
        string name = string.Concat(PublicKey[..4].ToArray().Select(static part => $"{part:x}")) + ".network.walrus.alt";
        X500DistinguishedNameBuilder subject = new();
        subject.AddCommonName(name);
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName(name);
        if (IPAddress.TryParse(host, out IPAddress? address))
            names.AddIpAddress(address);
        else
            names.AddDnsName(host);

        using ECDsa key = ECDsa.Create(_parameters);
        CertificateRequest request = new(subject.Build(), key, HashAlgorithmName.SHA256) { CertificateExtensions = { names.Build() } };
        return SslStreamCertificateContext.Create(ForThisSystem(request.CreateSelfSigned(NotBefore, NotAfter)), null, offline: true);
    }

    // Returns a certificate that TLS can use on this operating system. On Windows, the certificate is exported and reloaded, because TLS
    // there cannot use a key that exists only in memory.
    private static X509Certificate2 ForThisSystem(X509Certificate2 certificate)
    {
        if (!OperatingSystem.IsWindows())
            return certificate;
        using (certificate)
            return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
    }

    private static byte[]? Compress(ECParameters key) => key is { Curve: { IsNamed: true, Oid: var curve }, Q: { X: { } x, Y: { } y } }
        && (curve.Value == CurveOid || curve.FriendlyName is "nistP256" or "ECDSA_P256")
            ? [(byte)(2 + (y[^1] & 1)), .. x]
            : null;
}
