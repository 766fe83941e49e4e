using System.Buffers;
using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.StaticFiles;
using Walrus.Client.Text;

namespace Walrus.Dashboard.Buckets.Files;

internal enum PreviewKind { Other, Picture, Video, Audio, Pdf }

/// <summary>
/// Describes how a browser can preview a file. The preview link forces <c>MediaType</c>, so a stored web page never runs, regardless of its
/// name.
/// </summary>
internal sealed record PreviewType(PreviewKind Kind, string? MediaType)
{
    private static readonly FileExtensionContentTypeProvider Extensions = new()
    {
        Mappings = { [".avif"] = "image/avif", [".flac"] = "audio/flac", [".ogg"] = "audio/ogg", [".opus"] = "audio/ogg" },
    };

    /// <summary>Uses the stored content type, and falls back to the file extension because many tools store no type.</summary>
    public static PreviewType Of(string key, string? storedType = null)
    {
        string? type = storedType?.Split(';')[0].Trim().ToLowerInvariant();
        if (type is null or "" or "binary/octet-stream" or "application/octet-stream")
            Extensions.TryGetContentType(key, out type);
        PreviewKind kind = type?.Split('/') switch
        {
            ["image", "png" or "jpeg" or "gif" or "webp" or "avif" or "bmp" or "svg+xml" or "x-icon"] => PreviewKind.Picture,
            ["video", "mp4" or "webm" or "ogg" or "quicktime"] => PreviewKind.Video,
            ["audio", "mpeg" or "mp4" or "aac" or "ogg" or "webm" or "flac" or "wav" or "x-wav" or "x-m4a"] => PreviewKind.Audio,
            ["application", "pdf"] => PreviewKind.Pdf,
            _ => PreviewKind.Other,
        };
        return new PreviewType(kind, kind == PreviewKind.Other ? null : type);
    }

    /// <summary>Whether a text that starts with these bytes is UTF-8, and may have more than ASCII.</summary>
    public static bool NeedsUtf8(byte[] start, bool isWhole) => !(isWhole && Ascii.IsValid(start))
        && Utf8.ToUtf16(start, new char[start.Length], out _, out _, replaceInvalidSequences: false, isWhole)
            != OperationStatus.InvalidData;

    /// <summary>Decodes the start of a file as text. Returns null if it is not text.</summary>
    public static string? ReadText(byte[] start) => TextFile.TryDecodeStart(start, isWhole: false);
}
