using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Microsoft.AspNetCore.StaticFiles;
using Walrus.Client.Collections;
using Walrus.Client.Quilts;
using Walrus.Client.Reading;
using Walrus.Gateway.Payments;

namespace Walrus.Gateway.Collections;

/// <summary>
/// Corrects the content types that clients guess when they publish. The guessed types are part of a collection's id, so the clients'
/// content type mappings cannot change. A type that differs from the guess was chosen by the publisher and is left unchanged.
/// </summary>
internal sealed partial class ServedTypes(BlobPieces pieces, ReadPayments payments)
{
    private const string Unknown = "application/octet-stream", Utf8Suffix = "; charset=utf-8";

    // Browsers scan this many bytes for a page's character set.
    private const int SampleBytes = 1024;

    // ASP.NET Core's content type mappings, with additions and corrections.
    private static readonly FileExtensionContentTypeProvider Table = new()
    {
        Mappings =
        {
            [".7z"] = "application/x-7z-compressed",
            [".cjs"] = "text/javascript; charset=utf-8",
            [".epub"] = "application/epub+zip",
            [".geojson"] = "application/geo+json",
            [".heic"] = "image/heic",
            [".jsonld"] = "application/ld+json",
            [".jxl"] = "image/jxl",
            [".m3u8"] = "application/vnd.apple.mpegurl",
            [".m4s"] = "video/iso.segment",
            [".mkv"] = "video/x-matroska",
            [".mpd"] = "application/dash+xml",
            [".toml"] = "application/toml",
            [".ts"] = "video/mp2t",
            [".yaml"] = "application/yaml",
            [".yml"] = "application/yaml",
        },
    };

    public static string ByName(ManifestFile file) =>
        file.ContentType == Unknown && IsGuessed(file) && Table.TryGetContentType(file.Path, out string? type) ? type : file.ContentType;

    /// <summary>
    /// Determines a file's content type. The content is inspected only for cached files, that is, small files when reads are free.
    /// </summary>
    public async ValueTask<string> FindAsync(ManifestFile file, CancellationToken cancellationToken)
    {
        if (!IsGuessed(file) || !file.ContentType.EndsWith(Utf8Suffix, StringComparison.Ordinal)
            || file is not { Size: <= FileSender.MaxCachedBytes, Chunks: [var chunk, ..] } || payments.HasPrice)
            return ByName(file);

        ByteRange sample = new(chunk.Offset, Math.Min(chunk.Length, SampleBytes));
        ReadOnlyMemory<byte> start = await pieces.ReadAsync(chunk.Blob, sample, cancellationToken);
        return HasOtherCharset(file.ContentType, start.Span) ? file.ContentType[..^Utf8Suffix.Length] : file.ContentType;
    }

    private static bool IsGuessed(ManifestFile file) => file.ContentType == (FileTypes.Find(file.Path) ?? Unknown);

    /// <summary>
    /// Returns whether the file uses a character set other than UTF-8. The response must then omit the character set, because the header
    /// would override the file's own declaration.
    /// </summary>
    private static bool HasOtherCharset(string type, ReadOnlySpan<byte> start)
    {
        Span<char> letters = stackalloc char[SampleBytes];
        OperationStatus status = Utf8.ToUtf16(start, letters, out _, out int count, replaceInvalidSequences: false, isFinalBlock: false);
        if (status == OperationStatus.InvalidData)
            return true;

        // Trust the file's declared character set only if the sample is pure ASCII. Valid non-ASCII UTF-8 shows that the file is UTF-8.
        bool canDeclare = type is $"text/html{Utf8Suffix}" or $"text/css{Utf8Suffix}";
        return canDeclare && Ascii.IsValid(start) && OtherDeclaration().IsMatch(letters[..count]);
    }

    [GeneratedRegex(
        """(<meta\s[^<>]*charset\s*=|^@charset)[\s"']*(?!utf-?8)[-\w]+[\s"';/>]""",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex OtherDeclaration();
}
