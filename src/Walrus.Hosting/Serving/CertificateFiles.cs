using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Walrus.Client.Files;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Tls;

namespace Walrus.Hosting.Serving;

/// <summary>
/// Keeps the files in <c>tls/</c> current for <c>--self-signed</c>. If the operator has put other files there, they are served as they
/// are, and never overwritten.
/// </summary>
internal sealed class CertificateFiles(ServedFolder folder, SelfSignedCertificate own, string[] names)
{
    private const UnixFileMode Readable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private static readonly string[] LocalNames = ["localhost", "127.0.0.1", "::1"];

    /// <summary>The file that applications must trust.</summary>
    public string TrustedFile => own.AuthorityKey is null ? folder.CertificateFile : folder.AuthorityFile;

    /// <summary>Whether each of the two files is missing or was written by the server.</summary>
    public bool AreOwn
    {
        get
        {
            (string? certificate, string? key) = (Read(folder.CertificateFile), Read(folder.CertificateKeyFile));
            if (key is null || key == own.Key)
                return certificate is null || Parse(certificate) is { } alone && SelfSignedCertificate.HasIssued(alone);
            return certificate is not null && Parse(certificate, key) is { } pair && SelfSignedCertificate.HasIssued(pair);
        }
    }

    /// <summary>Creates the files' keeper. The certificate covers every name under which S3 and the dashboard are reached.</summary>
    public static CertificateFiles For(ServedFolder folder, SelfSignedCertificate own, ServerOptions options)
    {
        IEnumerable<string> domains = options.S3Settings.Domains.Except(LocalNames).SelectMany(static name => new[] { name, $"*.{name}" });
        IEnumerable<string?> all = [.. own.Names, options.S3Url?.IdnHost, options.DashboardUrl?.IdnHost, .. domains, .. LocalNames];
        return new CertificateFiles(folder, own, [.. all.OfType<string>().Select(ToAscii).Distinct()]);
    }

    /// <summary>Writes what is missing, and replaces the certificate if its names have changed or it is due for renewal.</summary>
    public void Update(DateTimeOffset now)
    {
        if (!AreOwn)
            return;
        if (own.AuthorityKey is not null && Read(folder.AuthorityFile) != own.Certificate)
            Publish(folder.AuthorityFile, own.Certificate);

        string? present = Read(folder.CertificateFile);
        PrivateFile.Write(folder.CertificateKeyFile, own.Key);
        if (own.AuthorityKey is null ? present != own.Certificate : !IsCurrent(present, now))
            Publish(folder.CertificateFile, own.AuthorityKey is null ? own.Certificate : own.Issue(names, now));
    }

    private static string? Read(string file) => File.Exists(file) ? File.ReadAllText(file) : null;

    private static string ToAscii(string name) =>
        name.All(char.IsAscii) ? name.ToLowerInvariant() : new IdnMapping().GetAscii(name).ToLowerInvariant();

    /// <summary>Returns null if the text is no certificate, or if the key does not belong to it.</summary>
    private static X509Certificate2? Parse(string certificate, string? key = null)
    {
        try
        {
            return key is null ? X509Certificate2.CreateFromPem(certificate) : X509Certificate2.CreateFromPem(certificate, key);
        }
        catch (Exception ex) when (ex is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    private static void Publish(string file, string text)
    {
        PrivateFile.Write(file, text);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, Readable);
    }

    private bool IsCurrent(string? chain, DateTimeOffset now) =>
        chain is not null && chain.EndsWith(own.Certificate, StringComparison.Ordinal) && Parse(chain, own.Key) is { } leaf
        && PemCertificate.ListNames(leaf).ToHashSet().SetEquals(names)
        && now >= leaf.NotBefore && now <= leaf.NotAfter - (leaf.NotAfter - leaf.NotBefore) / 3;
}
