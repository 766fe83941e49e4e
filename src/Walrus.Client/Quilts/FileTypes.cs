using System.Collections.Frozen;

namespace Walrus.Client.Quilts;

/// <summary>
/// Maps file names to media types. Gateways disable content sniffing, so browsers would not load styles or scripts without a type.
/// </summary>
internal static class FileTypes
{
    /// <summary>The quilt file tag whose value gateways return as the <c>Content-Type</c>.</summary>
    public const string Tag = "content-type";

    private static readonly FrozenDictionary<string, string> Types = new Dictionary<string, string>
    {
        // Web content.
        [".html"] = "text/html; charset=utf-8",
        [".htm"] = "text/html; charset=utf-8",
        [".xhtml"] = "application/xhtml+xml",
        [".css"] = "text/css; charset=utf-8",
        [".js"] = "text/javascript; charset=utf-8",
        [".mjs"] = "text/javascript; charset=utf-8",
        [".json"] = "application/json",
        [".map"] = "application/json",
        [".wasm"] = "application/wasm",
        [".webmanifest"] = "application/manifest+json",

        // Text and documents.
        [".txt"] = "text/plain; charset=utf-8",
        [".md"] = "text/markdown; charset=utf-8",
        [".csv"] = "text/csv; charset=utf-8",
        [".vtt"] = "text/vtt; charset=utf-8",
        [".xml"] = "application/xml",
        [".rss"] = "application/rss+xml",
        [".atom"] = "application/atom+xml",
        [".pdf"] = "application/pdf",
        [".zip"] = "application/zip",
        [".gz"] = "application/gzip",

        // Images.
        [".svg"] = "image/svg+xml",
        [".png"] = "image/png",
        [".apng"] = "image/apng",
        [".jpg"] = "image/jpeg",
        [".jpeg"] = "image/jpeg",
        [".gif"] = "image/gif",
        [".webp"] = "image/webp",
        [".avif"] = "image/avif",
        [".bmp"] = "image/bmp",
        [".ico"] = "image/x-icon",

        // Fonts.
        [".woff"] = "font/woff",
        [".woff2"] = "font/woff2",
        [".ttf"] = "font/ttf",
        [".otf"] = "font/otf",

        // Audio and video.
        [".mp3"] = "audio/mpeg",
        [".m4a"] = "audio/mp4",
        [".ogg"] = "audio/ogg",
        [".oga"] = "audio/ogg",
        [".opus"] = "audio/ogg",
        [".wav"] = "audio/wav",
        [".flac"] = "audio/flac",
        [".mp4"] = "video/mp4",
        [".m4v"] = "video/mp4",
        [".webm"] = "video/webm",
        [".ogv"] = "video/ogg",
        [".mov"] = "video/quicktime",

        // 3D models and textures.
        [".glb"] = "model/gltf-binary",
        [".gltf"] = "model/gltf+json",
        [".usdz"] = "model/vnd.usdz+zip",
        [".ktx"] = "image/ktx",
        [".ktx2"] = "image/ktx2",

        // Datasets.
        [".parquet"] = "application/vnd.apache.parquet",
        [".arrow"] = "application/vnd.apache.arrow.file",
        [".jsonl"] = "application/jsonl",
        [".tsv"] = "text/tab-separated-values; charset=utf-8",
    }.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the media type for a file name, or null if its extension is unknown.</summary>
    public static string? Find(string name) => Types.GetValueOrDefault(Path.GetExtension(name));
}
