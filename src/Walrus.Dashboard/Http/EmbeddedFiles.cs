using System.IO.Compression;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;

namespace Walrus.Dashboard.Http;

/// <summary>
/// Serves the scripts, styles and images that are embedded in this assembly. Their URLs contain a content hash, so browsers can cache them
/// forever and still load new files after an upgrade.
/// </summary>
internal static class EmbeddedFiles
{
    private const string Folder = "assets";
    private const int HashLength = 12;

    private static readonly Dictionary<string, EmbeddedFile> Files = typeof(EmbeddedFiles).Assembly.GetManifestResourceNames()
        .Where(static name => name.StartsWith($"{Folder}/", StringComparison.Ordinal))
        .Select(static name => new EmbeddedFile(name))
        .ToDictionary(static file => file.Name, StringComparer.Ordinal);

    /// <summary>Returns a file's URL, relative to the dashboard's root.</summary>
    /// <exception cref="KeyNotFoundException">There is no such file.</exception>
    public static string UrlOf(string name) => $"{Folder}/{Files[name].Hash}/{name}";

    internal static void MapEmbeddedFiles(this IEndpointRouteBuilder routes) =>
        routes.MapMethods(
            $"/{Folder}/{{hash}}/{{name}}", [HttpMethods.Get, HttpMethods.Head], static (string hash, string name, HttpContext http) =>
            {
                if (!Files.TryGetValue(name, out EmbeddedFile? file) || file.Hash != hash)
                    return Results.NotFound();
                http.Response.Headers.CacheControl = "public, max-age=31536000, immutable";
                http.Response.Headers.Vary = HeaderNames.AcceptEncoding;
                if (!http.Request.Headers.AcceptEncoding.ToString().Contains("br", StringComparison.Ordinal))
                    return Results.Bytes(file.Content, file.ContentType);
                http.Response.Headers.ContentEncoding = "br";
                return Results.Bytes(file.Packed, file.ContentType);
            }).AllowAnonymous();

    private sealed class EmbeddedFile
    {
        private readonly Lazy<byte[]> _packed;

        public EmbeddedFile(string resource)
        {
            Name = resource[(Folder.Length + 1)..];
            using Stream stream = typeof(EmbeddedFiles).Assembly.GetManifestResourceStream(resource)!;
            Content = new byte[stream.Length];
            stream.ReadExactly(Content);
            Hash = Convert.ToHexStringLower(SHA256.HashData(Content))[..HashLength];
            _packed = new Lazy<byte[]>(Pack);
        }

        public string Name { get; }

        public string Hash { get; }

        public byte[] Content { get; }

        /// <summary>The Brotli-compressed content, which is computed on first use.</summary>
        public byte[] Packed => _packed.Value;

        public string ContentType => Path.GetExtension(Name) switch
        {
            ".css" => "text/css; charset=utf-8",
            ".js" => "text/javascript; charset=utf-8",
            ".svg" => "image/svg+xml",
            string other => throw new InvalidOperationException($"No content type is known for the extension {other}."),
        };

        private byte[] Pack()
        {
            using MemoryStream packed = new();
            using (BrotliStream brotli = new(packed, CompressionLevel.Optimal))
                brotli.Write(Content);
            return packed.ToArray();
        }
    }
}
