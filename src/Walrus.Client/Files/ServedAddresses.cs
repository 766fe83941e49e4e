using System.Security.Cryptography.X509Certificates;

namespace Walrus.Client.Files;

/// <summary>The addresses at which commands on the same machine can reach a server started by <c>walrus serve</c>.</summary>
/// <param name="Certificate">The PEM file with the server's certificate, or null for cleartext.</param>
internal sealed record ServedAddresses(Uri Gateway, Uri S3, string? Certificate)
{
    public static ServedAddresses? TryParse(string text)
    {
        ILookup<string, string> values = text.Split('\n', StringSplitOptions.TrimEntries)
            .Select(static line => line.Split('=', 2))
            .ToLookup(static pair => pair[0], static pair => pair[^1]);
        return FindUrl("GATEWAY") is { } gateway && FindUrl("S3") is { } s3
            ? new ServedAddresses(gateway, s3, values["CERTIFICATE"].FirstOrDefault())
            : null;

        Uri? FindUrl(string name) =>
            Uri.TryCreate(values[name].FirstOrDefault(), UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https" ? url : null;
    }

    public string Format() => $"GATEWAY={Gateway}\nS3={S3}\n{(Certificate is null ? "" : $"CERTIFICATE={Certificate}\n")}";

    /// <summary>
    /// Configures a handler to bypass proxies. If the server has a certificate, the handler accepts only that certificate, and needs no
    /// certificate authority or DNS name.
    /// </summary>
    public void Configure(SocketsHttpHandler handler)
    {
        handler.UseProxy = false;
        if (Certificate is not null)
            handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => shown is not null && IsIn(Certificate, shown);
    }

    private static bool IsIn(string file, X509Certificate certificate)
    {
        string pem = string.Concat(File.ReadAllText(file).Where(static letter => !char.IsWhiteSpace(letter)));
        return pem.Contains($"-{Convert.ToBase64String(certificate.GetRawCertData())}-", StringComparison.Ordinal);
    }
}
