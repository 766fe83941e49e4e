using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Serving;

/// <summary>
/// What <c>--self-signed</c> has made, in PEM format. Applications trust <c>Certificate</c>. It is a lasting authority that signs the
/// server's certificates, unless release 1.4 made it. Then it is the server's certificate itself.
/// </summary>
/// <param name="Names">The host names and addresses that the operator has asked for.</param>
/// <param name="Key">The private key of the server's certificates.</param>
internal sealed partial record SelfSignedCertificate(string[] Names, DateTimeOffset Ends, string Certificate, string Key)
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    // Apple's systems refuse a server's certificate that lasts more than 825 days, even from a private authority.
    private static readonly TimeSpan AuthorityLifetime = TimeSpan.FromDays(30 * 365), Lifetime = TimeSpan.FromDays(397);
    private static readonly TimeSpan ReplacementPeriod = TimeSpan.FromDays(14);

    // Certificates are backdated, for clients whose clock is behind.
    private static readonly TimeSpan Backdating = TimeSpan.FromDays(1);

    /// <summary>The authority's private key, or null if release 1.4 made the certificate.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AuthorityKey { get; init; }

    /// <summary>Parses a comma-separated list of host names and addresses.</summary>
    /// <exception cref="OptionException">An entry is neither a host name nor an IP address.</exception>
    public static string[] ParseNames(string text)
    {
        string[] names = text.Split(',', StringSplitOptions.TrimEntries);
        return Array.TrueForAll(names, IsName)
            ? names
            : throw new OptionException($"--self-signed {text}: expected host names or IP addresses, such as s3.example.com,192.0.2.7.");
    }

    /// <summary>
    /// Keeps what applications already trust, if it can serve these names and is not about to expire. Otherwise makes a new authority.
    /// </summary>
    public static SelfSignedCertificate For(string[] names, SelfSignedCertificate? existing, DateTimeOffset now) => existing switch
    {
        _ when existing is null || existing.Ends - now <= ReplacementPeriod => CreateAuthority(names, now),
        { AuthorityKey: not null } => existing with { Names = names },
        _ => existing.Names.ToHashSet(StringComparer.OrdinalIgnoreCase).SetEquals(names) ? existing : CreateAuthority(names, now),
    };

    /// <summary>Whether any release of <c>--self-signed</c> has issued the certificate.</summary>
    public static bool HasIssued(X509Certificate2 certificate) => OwnSubject().IsMatch(certificate.Issuer);

    /// <summary>Returns a new certificate for these names, followed by the authority. Trusting that file is therefore enough too.</summary>
    public string Issue(IEnumerable<string> names, DateTimeOffset now)
    {
        using var authority = X509Certificate2.CreateFromPem(Certificate, AuthorityKey);
        using var key = ECDsa.Create();
        key.ImportFromPem(Key);
        CertificateRequest request = CreateRequest("CN=Walrus server", key, X509KeyUsageFlags.DigitalSignature);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
            authority, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        request.CertificateExtensions.Add(ListNames(names));

        using ECDsa signer = authority.GetECDsaPrivateKey()!;
        using X509Certificate2 issued = request.Create(
            authority.SubjectName, X509SignatureGenerator.CreateForECDsa(signer), now - Backdating, now + Lifetime,
            RandomNumberGenerator.GetBytes(16));
        return $"{issued.ExportCertificatePem()}\n{Certificate}";
    }

    private static bool IsName(string name)
    {
        string host = name.StartsWith("*.", StringComparison.Ordinal) ? name[2..] : name;
        return Uri.CheckHostName(host) == UriHostNameType.Dns || (IPAddress.TryParse(name, out IPAddress? ip) && $"{ip}" == name);
    }

    /// <summary>
    /// Makes an authority without name constraints, because it must be able to sign for names that are added later. A plain self-signed
    /// certificate could not gain a name or be renewed without cutting off the applications that trust it.
    /// </summary>
    private static SelfSignedCertificate CreateAuthority(string[] names, DateTimeOffset now)
    {
        using ECDsa signer = ECDsa.Create(ECCurve.NamedCurves.nistP256), key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

        // Clients look up trusted certificates by subject, so each server needs a different subject. Therefore use a random one.
        string subject = $"CN=Walrus {RandomNumberGenerator.GetHexString(16, lowercase: true)}";
        CertificateRequest request = CreateRequest(subject, signer, X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        DateTimeOffset ends = now + AuthorityLifetime;
        using X509Certificate2 authority = request.CreateSelfSigned(now - Backdating, ends);
        return new SelfSignedCertificate(names, ends, $"{authority.ExportCertificatePem()}\n", $"{key.ExportPkcs8PrivateKeyPem()}\n")
        {
            AuthorityKey = $"{signer.ExportPkcs8PrivateKeyPem()}\n",
        };
    }

    private static CertificateRequest CreateRequest(string subject, ECDsa key, X509KeyUsageFlags usage)
    {
        CertificateRequest request = new(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(usage, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerAuthentication)], critical: false));
        return request;
    }

    private static X509Extension ListNames(IEnumerable<string> names)
    {
        SubjectAlternativeNameBuilder list = new();
        foreach (string name in names)
        {
            if (IPAddress.TryParse(name, out IPAddress? address))
                list.AddIpAddress(address);
            else
                list.AddDnsName(name);
        }

        return list.Build();
    }

    [GeneratedRegex("^CN=Walrus [0-9a-f]{16}$")]
    private static partial Regex OwnSubject();
}
