using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Serving;

/// <summary>A certificate that the server has made for itself, with its private key. Both are in PEM format.</summary>
/// <param name="Names">The host names and addresses that the operator has asked for.</param>
internal sealed record SelfSignedCertificate(string[] Names, DateTimeOffset Ends, string Certificate, string Key)
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    // Each new certificate must be configured as trusted in every application, so the lifetime is long.
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(3650), RenewalPeriod = TimeSpan.FromDays(14);
    private static readonly string[] LocalNames = ["localhost", "127.0.0.1", "::1"];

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
    /// Returns the existing certificate if it has these host names and is not about to expire. Otherwise makes a new one.
    /// </summary>
    public static SelfSignedCertificate For(string[] names, SelfSignedCertificate? existing, DateTimeOffset now) =>
        existing is not null && existing.Names.ToHashSet(StringComparer.OrdinalIgnoreCase).SetEquals(names)
        && existing.Ends - now > RenewalPeriod
            ? existing
            : Create(names, now);

    private static bool IsName(string name)
    {
        string host = name.StartsWith("*.", StringComparison.Ordinal) ? name[2..] : name;
        return Uri.CheckHostName(host) == UriHostNameType.Dns || (IPAddress.TryParse(name, out IPAddress? ip) && $"{ip}" == name);
    }

    private static SelfSignedCertificate Create(string[] names, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

        // Clients look up trusted certificates by subject, so each server needs a different subject. Therefore use a random one.
        string subject = $"CN=Walrus {RandomNumberGenerator.GetHexString(16, lowercase: true)}";
        CertificateRequest request = new(subject, key, HashAlgorithmName.SHA256);
        X509SubjectKeyIdentifierExtension keyId = new(request.PublicKey, critical: false);
        request.CertificateExtensions.Add(keyId);
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(keyId));
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerAuthentication)], critical: false));
        request.CertificateExtensions.Add(ListNames(names.Union(LocalNames)));

        // Backdate the certificate by a day, for clients whose clock is behind.
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now + Lifetime);
        return new SelfSignedCertificate(
            names, now + Lifetime, $"{certificate.ExportCertificatePem()}\n", $"{key.ExportPkcs8PrivateKeyPem()}\n");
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
}
