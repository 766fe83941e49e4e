using System.Collections.ObjectModel;
using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Tls;

/// <summary>The paths of <c>--tls-cert</c> and <c>--tls-key</c>. They may be the same file.</summary>
internal sealed record PemFiles(string Certificate, string Key)
{
    /// <summary>Replaces the certificate's file if the server renews it by itself. It receives the current time.</summary>
    public Action<DateTimeOffset>? Renew { get; init; }
}

/// <summary>A certificate with its chain and private key, read from PEM files and checked.</summary>
internal sealed class PemCertificate
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private const string AnyUsage = "2.5.29.37.0";
    private const string Rsa = "1.2.840.113549.1.1.1";
    private const string EllipticCurve = "1.2.840.10045.2.1";

    private readonly (string Certificate, string Key) _pem;

    private PemCertificate((string, string) pem, SslStreamCertificateContext context) => (_pem, Context) = (pem, context);

    /// <summary>The certificate and the intermediates that a handshake sends.</summary>
    public SslStreamCertificateContext Context { get; }

    public X509Certificate2 Leaf => Context.TargetCertificate;

    /// <summary>Reads the files. Returns <paramref name="known"/> if their content has not changed.</summary>
    /// <exception cref="OptionException">A file is unusable, or clients would reject the certificate.</exception>
    public static PemCertificate Read(PemFiles files, DateTimeOffset now, PemCertificate? known = null)
    {
        // Compare the contents, because replacing a symbolic link may not change any visible timestamp.
        (string Certificate, string Key) pem = (ReadFile("--tls-cert", files.Certificate), ReadFile("--tls-key", files.Key));
        if (known is not null && known._pem == pem)
            return known;

        X509Certificate2Collection chain = ParseChain(files, pem.Certificate);
        if (FindFault(chain[0], now) is { } fault)
            throw new OptionException($"--tls-cert {files.Certificate}: {fault}.");
        X509Certificate2 leaf = AddKey(files, pem.Certificate, pem.Key);
        return new PemCertificate(pem, CreateContext(leaf, [.. chain.Skip(1)]));
    }

    /// <summary>Lists the host names and then the addresses for which a certificate is valid.</summary>
    public static IEnumerable<string> ListNames(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(static names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(static ip => $"{ip}")));

    /// <summary>Formats a certificate's time for messages.</summary>
    public static string Show(DateTime time) => $"{time.ToUniversalTime():yyyy-MM-dd HH:mm} UTC";

    /// <summary>
    /// Prepares a certificate for TLS. On Windows, it is reimported through PKCS #12, because an in-memory key cannot be used there.
    /// </summary>
    public static X509Certificate2 ForServing(X509Certificate2 certificate) => OperatingSystem.IsWindows()
        ? X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null)
        : certificate;

    /// <summary>
    /// Creates a context that sends the whole chain in the file. .NET sends only the shortest path to a trusted root, and omits the
    /// cross-signed certificates that old clients need (dotnet/runtime#59906). The workaround has an effect only with OpenSSL.
    /// </summary>
    private static SslStreamCertificateContext CreateContext(X509Certificate2 leaf, X509Certificate2Collection rest)
    {
        var context = SslStreamCertificateContext.Create(leaf, rest, offline: true);
        X509Certificate2[] path = [.. context.IntermediateCertificates];
        X509Certificate2[] all = [.. path.UnionBy(rest.Where(IsIntermediate), static certificate => certificate.Thumbprint)];
        if (OperatingSystem.IsLinux() && all.Length > path.Length)
            IntermediatesOf(context) = all.AsReadOnly();
        return context;

        bool IsIntermediate(X509Certificate2 certificate) => certificate.Subject != certificate.Issuer && !certificate.Equals(leaf);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "<IntermediateCertificates>k__BackingField")]
    private static extern ref ReadOnlyCollection<X509Certificate2> IntermediatesOf(SslStreamCertificateContext context);

    private static string ReadFile(string option, string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            string cause = Directory.Exists(path) ? "this is a folder, not a file." : ex.Message;
            throw new OptionException($"{option} {path}: {cause}");
        }
    }

    private static X509Certificate2Collection ParseChain(PemFiles files, string pem)
    {
        X509Certificate2Collection chain = [];
        try
        {
            chain.ImportFromPem(pem);
        }
        catch (CryptographicException exception)
        {
            throw new OptionException($"--tls-cert {files.Certificate}: a certificate is damaged. {exception.Message}");
        }

        // The parser skips an incomplete block, such as the end of a file that is still being written.
        int started = pem.AsSpan().Count("-----BEGIN CERTIFICATE-----");
        if (chain.Count > 0 && chain.Count == started)
            return chain;
        string fault = started == 0 ? "the file has no PEM certificate (BEGIN CERTIFICATE)" : "a certificate is incomplete";
        throw new OptionException($"--tls-cert {files.Certificate}: {fault}.");
    }

    private static string? FindFault(X509Certificate2 leaf, DateTimeOffset now)
    {
        if (now > leaf.NotAfter)
            return $"the certificate expired on {Show(leaf.NotAfter)}";
        if (now < leaf.NotBefore)
            return $"the certificate is not valid before {Show(leaf.NotBefore)}";
        if (leaf.GetKeyAlgorithm() is not (Rsa or EllipticCurve))
            return "the certificate's key is neither RSA nor ECDSA";
        OidCollection? usages = leaf.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault()?.EnhancedKeyUsages;
        if (usages?.Cast<Oid>().Any(static usage => usage.Value is ServerAuthentication or AnyUsage) == false)
            return "the certificate is not for servers: its extended key usage lacks serverAuth";
        return null;
    }

    private static X509Certificate2 AddKey(PemFiles files, string certificate, string key)
    {
        if (!key.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
            throw new OptionException($"--tls-key {files.Key}: the file has no PEM private key (BEGIN PRIVATE KEY).");
        if (key.Contains("BEGIN ENCRYPTED", StringComparison.Ordinal) || key.Contains("4,ENCRYPTED", StringComparison.Ordinal))
            throw new OptionException($"--tls-key {files.Key}: the key has a password. Remove it with `openssl pkey`.");
        try
        {
            return ForServing(X509Certificate2.CreateFromPem(certificate, key));
        }
        catch (Exception ex) when (ex is CryptographicException or ArgumentException)
        {
            throw new OptionException(
                $"--tls-key {files.Key}: the key does not match the first certificate in {files.Certificate}, or it is damaged.");
        }
    }
}
