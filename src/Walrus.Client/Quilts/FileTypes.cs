using System.Collections.Frozen;

namespace Walrus.Client.Quilts;

/// <summary>
/// The media type of a file, by its name: gateways forbid browsers to guess, so that a page without types has no styles and no scripts.
/// </summary>
public static class FileTypes
{
    /// <summary>The tag of a file in a quilt with which gateways answer as its <c>Content-Type</c>.</summary>
    public const string Tag = "content-type";

    private static readonly FrozenDictionary<string, string> Types = new Dictionary<string, string>
    {
        // What pages are made of.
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

        // Texts and documents.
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

        // Pictures.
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

        // Sounds and films.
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

        // Games.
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

    /// <summary>The type of a file of this name, or null if the name does not say.</summary>
    public static string? Find(string name) => Types.GetValueOrDefault(Path.GetExtension(name));
}
