using System.Text;
using System.Text.RegularExpressions;
using Walrus.Client.Collections;
using Walrus.Client.Encryption;
using Walrus.Core.Encoding;

namespace Walrus.Sdk;

/// <summary>
/// Recognizes key files and backups by their content, even if they have been renamed. Encryption keys are the exception. They look like
/// harmless hashes, so they are recognized only in files named <c>*.key</c>.
/// </summary>
internal static partial class SecretContent
{
    private const int SampleBytes = 16 << 10;

    // A key file is the base64 form of a flag and 32 bytes.
    private const int KeyLength = 33;
    private const byte AccountFlag = 0, ProtocolFlag = 4;

    /// <summary>The ignore patterns of files and folders that usually hold secrets, whatever their content looks like.</summary>
    public static readonly string[] PrivateNames = [".git", ".[eE][nN][vV]", ".[eE][nN][vV].*", ".[eE][nN][vV][rR][cC]"];

    /// <summary>
    /// Whether the name of a missing key file may be the key itself, which no message must repeat. In every format, a key is long and
    /// has no extension.
    /// </summary>
    public static bool MayBeKey(string name) => name.Length >= 32 && !Extension().IsMatch(name);

    public static bool IsSecret(CollectionFile file)
    {
        using Stream content = file.Open();
        return content is FileStream opened && IsSecret(file.Path, new FileBlobSource(opened.SafeFileHandle));
    }

    public static bool IsSecret(string path, IBlobSource content)
    {
        byte[] start = ReadSample(content, 0);
        if (path.EndsWith(".key", StringComparison.OrdinalIgnoreCase) && EncryptionKeyFile.Parse(start) is not null)
            return true;
        string text = PublishedText.Decode(start).Trim();
        if (HasVariables(path, text))
            return true;
        if (start.AsSpan().StartsWith("PK"u8))
            return IsBackup(content);
        return IsKey(text) || SuiKey().IsMatch(text) || PrivatePem().IsMatch(text) || S3Secret().IsMatch(text);
    }

    /// <summary>
    /// Whether a file such as <c>cluster.env</c> is text. Binary textures have that extension too. A plain <c>.env</c> is left to
    /// <see cref="PrivateNames"/>, so that an ignore rule can include it.
    /// </summary>
    private static bool HasVariables(string path, string text) =>
        Path.GetFileName(path).Length > ".env".Length && path.EndsWith(".env", StringComparison.OrdinalIgnoreCase) && !Has(text, "\0");

    private static bool IsKey(string text)
    {
        Span<byte> key = stackalloc byte[KeyLength];
        return Convert.TryFromBase64String(text, key, out int length) && length == KeyLength && key[0] is AccountFlag or ProtocolFlag;
    }

    /// <summary>Matches the start of a Sui keystore, which is a JSON array of keys, or an exported key anywhere.</summary>
    [GeneratedRegex("""^\[\s*"A[A-Za-v][A-Za-z0-9+/]{42}"|suiprivkey1[a-z0-9]{59}""")]
    private static partial Regex SuiKey();

    [GeneratedRegex(@"\.[A-Za-z]{1,8}$")]
    private static partial Regex Extension();

    /// <summary>
    /// Matches a PEM private key. The header must be followed by key data, so that text that only mentions a key does not match.
    /// </summary>
    [GeneratedRegex(@"^-----BEGIN [A-Z ]*PRIVATE KEY-----\r?\n([A-Za-z0-9+/]{40}|Proc-Type:)", RegexOptions.Multiline)]
    private static partial Regex PrivatePem();

    [GeneratedRegex("""^(export |set |\$env:)?AWS_SECRET_ACCESS_KEY ?= ?['"]?[^\s$<'"]{8}""", RegexOptions.Multiline)]
    private static partial Regex S3Secret();

    /// <summary>
    /// Whether a ZIP archive is a backup. It searches the directory at the archive's end for a backup's last two entries.
    /// </summary>
    private static bool IsBackup(IBlobSource archive)
    {
        string end = Encoding.Latin1.GetString(ReadSample(archive, Math.Max(0, archive.Length - SampleBytes)));
        return Has(end, "backup.json") && Has(end, "SHA256SUMS");
    }

    private static byte[] ReadSample(IBlobSource content, long offset)
    {
        byte[] sample = new byte[Math.Min(SampleBytes, content.Length - offset)];
        content.Read(offset, sample);
        return sample;
    }

    private static bool Has(string text, string part) => text.Contains(part, StringComparison.Ordinal);
}
