using System.Text;
using System.Text.RegularExpressions;
using Walrus.Cli.Output;
using Walrus.Client.Text;
using Walrus.Core.Encoding;
using Walrus.Ledger.Accounts;

namespace Walrus.Cli.Storing;

/// <summary>Keeps keys from being published by mistake. They are known by their content, so a copy under another name counts.</summary>
internal static partial class SecretFiles
{
    public const string Override = "--allow-secrets";

    private const int SampleBytes = 16 << 10, MaxNamed = 3;

    // A key file is the base64 form of a flag and 32 bytes.
    private const int KeyLength = 33;
    private const byte AccountFlag = 0, ProtocolFlag = 4;

    /// <summary>Opens files. It refuses those that hold keys, and warns of those that often hold secrets.</summary>
    /// <exception cref="CommandFailedException">One holds a key, or is missing.</exception>
    public static InputFiles OpenChecked(string[] paths, CommandConsole console)
    {
        InputFiles files = Open(paths, console);
        try
        {
            Check(files, console);
            return files;
        }
        catch
        {
            files.Dispose();
            throw;
        }
    }

    private static InputFiles Open(string[] paths, CommandConsole console)
    {
        try
        {
            return new InputFiles(paths, console);
        }
        catch (IOException)
        {
            // A running server locks some files of its folder. That the folder holds keys matters more.
            using InputFiles keys = new([.. paths.Where(static path => Path.GetExtension(path) == ".key")], console);
            Check(keys, console);
            throw;
        }
    }

    /// <exception cref="CommandFailedException">A path is given.</exception>
    public static void RequireNone(string[] secret)
    {
        if (secret.Length == 0)
            return;
        string named = string.Join(", ", secret.Take(MaxNamed).Select(static path => $"'{path}'"));
        string more = secret.Length > MaxNamed ? $" and {secret.Length - MaxNamed} more" : "";
        throw new CommandFailedException(
            $"Anyone can read what is stored, and there are secret keys in {named}{more}.",
            $"Nothing was stored. Leave these files out, or publish them with {Override}.");
    }

    private static void Check(InputFiles files, CommandConsole console)
    {
        RequireNone([.. files.All.Where(static file => IsSecret(file.Source)).Select(static file => file.Path)]);
        foreach (string path in files.All.Select(static file => FindSuspect(file.Path)).OfType<string>().Distinct())
            console.Error.WriteLine($"Warning: '{path.Visible()}' may hold secrets, and anyone can read what is stored.");
    }

    public static bool IsSecret(IBlobSource content)
    {
        byte[] start = ReadSample(content, 0);
        if (start.AsSpan().StartsWith("PK"u8))
            return IsBackup(content);
        string text = TextFile.Decode(start).Trim();
        return IsKey(text) || AccountKeyFile.Parse(text) is not null || PrivatePem().IsMatch(text) || S3Secret().IsMatch(text);
    }

    private static bool IsKey(string text)
    {
        Span<byte> key = stackalloc byte[KeyLength];
        return Convert.TryFromBase64String(text, key, out int length) && length == KeyLength && key[0] is AccountFlag or ProtocolFlag;
    }

    /// <summary>A document or a program that only mentions a key has no such lines.</summary>
    [GeneratedRegex(@"^-----BEGIN [A-Z ]*PRIVATE KEY-----\r?\n([A-Za-z0-9+/]{40}|Proc-Type:)", RegexOptions.Multiline)]
    private static partial Regex PrivatePem();

    [GeneratedRegex("""^(export |set |\$env:)?AWS_SECRET_ACCESS_KEY ?= ?['"]?[^\s$<'"]{8}""", RegexOptions.Multiline)]
    private static partial Regex S3Secret();

    /// <summary>A ZIP archive ends with the names of its entries, and these two are the last of a backup.</summary>
    private static bool IsBackup(IBlobSource archive)
    {
        string end = Encoding.Latin1.GetString(ReadSample(archive, Math.Max(0, archive.Length - SampleBytes)));
        return Has(end, "backup.json") && Has(end, "SHA256SUMS");
    }

    /// <summary>The path of a <c>.env</c> file, or of the <c>.git</c> folder that a file is in; null for others.</summary>
    private static string? FindSuspect(string path)
    {
        string[] names = path.Split(Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar);
        if (Array.IndexOf(names, ".git") is >= 0 and int git)
            return string.Join(Path.DirectorySeparatorChar, names[..(git + 1)]);
        return Path.GetExtension(path) == ".env" || names[^1].StartsWith(".env.", StringComparison.Ordinal) ? path : null;
    }

    private static byte[] ReadSample(IBlobSource content, long offset)
    {
        byte[] sample = new byte[Math.Min(SampleBytes, content.Length - offset)];
        content.Read(offset, sample);
        return sample;
    }

    private static bool Has(string text, string part) => text.Contains(part, StringComparison.Ordinal);
}
