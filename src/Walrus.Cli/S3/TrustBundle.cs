using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Walrus.Core.Files;

namespace Walrus.Cli.S3;

/// <summary>
/// Writes a file with a server's certificate and all authorities that the shell has trusted so far. Tools take only one such file, so the
/// certificate alone would break every other HTTPS connection.
/// </summary>
internal static class TrustBundle
{
    private static readonly string[] Variables = ["SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "AWS_CA_BUNDLE"];

    /// <summary>Returns the path of the bundle. It is named after its content, so a repeated call returns the same file.</summary>
    public static string Write(string certificateFile, string folder, Func<string, string?> variables)
    {
        using X509Store system = new(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        X509Certificate2Collection trusted = system.Certificates;
        foreach (string? file in Variables.Select(variables).Where(File.Exists).Append(certificateFile))
            trusted.ImportFromPemFile(file!);

        IEnumerable<string> blocks = trusted.Select(static certificate => $"{certificate.ExportCertificatePem()}\n").Distinct();
        string content = string.Concat(blocks.Order(StringComparer.Ordinal));
        string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(content)), 0, 8);
        string path = Path.Combine(folder, $"authorities-{hash}.pem");
        if (!File.Exists(path))
            DurableFile.Create(path, Encoding.ASCII.GetBytes(content));
        return path;
    }
}
