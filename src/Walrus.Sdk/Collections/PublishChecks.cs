using System.Buffers;
using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Walrus.Client.Collections;

namespace Walrus.Sdk;

/// <summary>
/// Checks the files for likely mistakes before anything is uploaded. The TypeScript client makes the same checks, and
/// <c>tests/vectors/publishing.json</c> ensures that both produce the same messages.
/// </summary>
internal static partial class PublishChecks
{
    private const int MaxWarnings = 20, MaxPointerBytes = 1024, SampleBytes = 1 << 20, BlockBytes = 16 << 10;

    /// <summary>Runs all checks. The files must be sorted and have valid paths.</summary>
    /// <exception cref="FolderException"><c>_headers</c> contains a password.</exception>
    public static void Run(CollectionFile[] files, Action<string> warn, CancellationToken cancellationToken)
    {
        Array.ForEach(files, RequireNoPassword);
        Dictionary<string, CollectionFile> byPath = files.ToDictionary(static file => file.Path);
        List<string> warnings = files is [] ? ["There are no files to publish."] : [];
        if (ReadRules(byPath.GetValueOrDefault(SiteFiles.Headers), warnings) is { } headers)
            SiteFiles.ReadHeaders(headers, warnings.Add);
        if (ReadRules(byPath.GetValueOrDefault(SiteFiles.Redirects), warnings) is { } redirects)
            SiteFiles.ReadRedirects(redirects, warnings.Add);
        if (ReadRules(byPath.GetValueOrDefault(SiteResources.Name), warnings) is { } resources)
            warnings.AddRange(SiteResources.Check(resources));
        Report(warnings, warn);

        // Each kind of warning has its own limit, so that many warnings of one kind cannot hide another kind.
        PortablePaths portable = new();
        Func<CollectionFile, string?>[] checks =
            [file => portable.Check(file.Path), CheckName, CheckContent, file => CheckCompressed(file, byPath)];
        foreach (Func<CollectionFile, string?> check in checks)
        {
            IEnumerable<CollectionFile> remaining = files.TakeWhile(_ => !cancellationToken.IsCancellationRequested);
            Report([.. remaining.Select(check).OfType<string>()], warn);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>
    /// Throws if a <c>_headers</c> file contains a password. Misplaced files are checked too, because they are also public. NUL characters
    /// are removed first, so that ASCII text is found in any mix of encodings.
    /// </summary>
    private static void RequireNoPassword(CollectionFile file)
    {
        if (Path.GetFileName(file.Path) is not (SiteFiles.Headers or "_headers.txt"))
            return;
        using Stream content = file.Open();
        string text = Encoding.ASCII.GetString(ReadStart(content, Chunk.MaxBytes)).Replace("\0", "", StringComparison.Ordinal);
        if (Password().IsMatch(text))
        {
            throw new FolderException(
                $"{file.Path} sets Basic-Auth, but a site is public, and anyone could read the password. Remove that line.",
                "Nothing was stored.");
        }
    }

    private static void Report(List<string> warnings, Action<string> warn)
    {
        foreach (string warning in warnings.Take(MaxWarnings))
            warn(warning);
        if (warnings.Count > MaxWarnings)
            warn($"Further warnings of this kind are not shown: {warnings.Count - MaxWarnings}.");
    }

    private static string? ReadRules(CollectionFile? file, List<string> warnings)
    {
        if (file is null)
            return null;

        using Stream content = file.Open();
        if (content.Length <= SiteFiles.MaxBytes)
            return PublishedText.Decode(ReadStart(content, SiteFiles.MaxBytes));
        warnings.Add($"{file.Path} is skipped: it is larger than {SiteFiles.MaxBytes >> 10} KiB.");
        return null;
    }

    private static string? CheckName(CollectionFile file)
    {
        if (file.Path is "_headers.txt" or "_redirects.txt" or ".walrusignore.txt")
            return $"'{file.Path}' has no effect. Remove '.txt' from its name.";
        string name = file.Path[(file.Path.LastIndexOf('/') + 1)..];
        return name is ['.', '_', ..] ? $"'{file.Path}' looks like macOS metadata. To leave such files out, ignore '._*'." : null;
    }

    private static string? CheckContent(CollectionFile file)
    {
        string type = file.ContentType ?? CollectionLayout.GuessType(file.Path, []);
        bool claimsUtf8 = type.EndsWith("charset=utf-8", StringComparison.Ordinal) || type == "application/json";
        using Stream content = file.Open();
        if (!claimsUtf8 && content.Length > MaxPointerBytes)
            return null;

        ReadOnlySpan<byte> start = ReadStart(content, SampleBytes);
        if (start.Length <= MaxPointerBytes && start.StartsWith("version https://git-lfs.github.com/spec/v1"u8))
            return $"'{file.Path}' is a Git LFS pointer, not the file itself. Run 'git lfs pull'.";
        return claimsUtf8 && !IsUtf8(start, isWhole: start.Length == content.Length)
            ? $"'{file.Path}' is not in UTF-8, so readers may get wrong characters. Convert it."
            : null;
    }

    private static bool IsUtf8(ReadOnlySpan<byte> start, bool isWhole) => Utf8.IsValid(start)
        || Utf8.ToUtf16(start, new char[start.Length], out _, out _, replaceInvalidSequences: false, isFinalBlock: isWhole)
            == OperationStatus.NeedMoreData;

    /// <summary>
    /// Returns a warning if a compressed file differs from its original. A gateway serves <c>app.js.gz</c> in place of <c>app.js</c>, so a
    /// stale compressed file would hide an update.
    /// </summary>
    private static string? CheckCompressed(CollectionFile file, Dictionary<string, CollectionFile> byPath)
    {
        string extension = Path.GetExtension(file.Path);
        if (extension is not (".gz" or ".br") || !byPath.TryGetValue(file.Path[..^extension.Length], out CollectionFile? plain))
            return null;

        using Stream expected = plain.Open();
        using Stream unpacked = extension == ".gz"
            ? new GZipStream(file.Open(), CompressionMode.Decompress)
            : new BrotliStream(file.Open(), CompressionMode.Decompress);
        return UnpacksTo(unpacked, expected)
            ? null
            : $"'{file.Path}' does not match '{plain.Path}', but browsers get it instead. Rebuild or remove it.";
    }

    private static bool UnpacksTo(Stream unpacked, Stream expected)
    {
        Span<byte> found = new byte[BlockBytes], wanted = new byte[BlockBytes];
        try
        {
            while (unpacked.ReadAtLeast(found, BlockBytes, throwOnEndOfStream: false) is > 0 and int count)
            {
                int available = expected.ReadAtLeast(wanted, BlockBytes, throwOnEndOfStream: false);
                if (!found[..count].SequenceEqual(wanted[..available]))
                    return false;
            }

            return expected.ReadByte() < 0;
        }
        catch (Exception ex) when (ex is InvalidDataException or InvalidOperationException)
        {
            return false;
        }
    }

    private static ReadOnlySpan<byte> ReadStart(Stream content, int limit)
    {
        byte[] start = new byte[Math.Min(content.Length, limit)];
        return start.AsSpan(0, content.ReadAtLeast(start, start.Length, throwOnEndOfStream: false));
    }

    /// <summary>Matches a <c>Basic-Auth</c> header, even inside a comment, because the whole file is public.</summary>
    [GeneratedRegex(@"(^|[^\w-])Basic-Auth\s*:", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Password();
}
