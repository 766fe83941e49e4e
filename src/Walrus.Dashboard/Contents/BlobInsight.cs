using Walrus.Client.Text;
using Walrus.Core.Quilts;

namespace Walrus.Dashboard.Contents;

/// <summary>The preview of a blob.</summary>
internal closed record BlobInsight
{
    /// <summary>The blob is text.</summary>
    /// <param name="Beginning">The text, or its beginning.</param>
    /// <param name="IsWhole">Whether this is the complete text.</param>
    public sealed record Text(string Beginning, bool IsWhole) : BlobInsight;

    /// <summary>The blob is an image.</summary>
    /// <param name="Source">The image as a data URL.</param>
    public sealed record Picture(string Source) : BlobInsight;

    /// <summary>The blob is a quilt.</summary>
    /// <param name="Index">The index of the quilt's files.</param>
    public sealed record Files(QuiltIndex Index) : BlobInsight;

    /// <summary>The blob cannot be previewed.</summary>
    /// <param name="Why">The reason to display.</param>
    public sealed record Nothing(string Why) : BlobInsight;

    /// <summary>Creates a text or image preview from the beginning of a blob.</summary>
    /// <param name="beginning">The blob's first bytes.</param>
    /// <param name="size">The blob's total size in bytes.</param>
    public static BlobInsight Of(ReadOnlySpan<byte> beginning, long size)
    {
        bool isWhole = beginning.Length == size;
        return PictureType(beginning) switch
        {
            { } type when isWhole => new Picture($"data:{type};base64,{Convert.ToBase64String(beginning)}"),
            { } => new Nothing("The image is too large to preview."),
            null when ReadText(beginning, isWhole) is { } text => new Text(text, isWhole),
            null => new Nothing("There is no preview for this type of file."),
        };
    }

    private static string? PictureType(ReadOnlySpan<byte> bytes)
    {
        if (bytes.StartsWith((ReadOnlySpan<byte>)[0x89, (byte)'P', (byte)'N', (byte)'G']))
            return "image/png";
        if (bytes.StartsWith((ReadOnlySpan<byte>)[0xFF, 0xD8, 0xFF]))
            return "image/jpeg";
        if (bytes.StartsWith("GIF8"u8))
            return "image/gif";
        return bytes.Length > 12 && bytes.StartsWith("RIFF"u8) && bytes[8..].StartsWith("WEBP"u8) ? "image/webp" : null;
    }

    private static string? ReadText(ReadOnlySpan<byte> bytes, bool isWhole) =>
        TextFile.TryDecodeStart(bytes, isWhole) is { } text && !text.AsSpan().ContainsAnyInRange('\0', '\b') ? text : null;
}
