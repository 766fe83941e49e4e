using Microsoft.AspNetCore.Http;
using Walrus.Client.Collections;
using Walrus.Client.Quilts;

namespace Walrus.Gateway.Collections;

/// <summary>Serves the compressed files of a web build, which the browser decodes.</summary>
internal static class CompressedFiles
{
    private static readonly (string Extension, string Coding)[] Codings = [(".br", "br"), (".gz", "gzip")];

    // Unity requests files of these types by their compressed names, and expects the browser to decompress them. Other compressed files,
    // such as data.csv.gz, are sent unchanged. So are files whose uncompressed version also exists, because the page then decompresses them
    // itself.
    private static readonly string[] Parts = [".js", ".wasm", ".data", ".symbols.json"];

    /// <summary>Chooses the requested file or a compressed variant, and returns it with its content type and encoding.</summary>
    public static async ValueTask<(ManifestFile File, string? Coding)> ChooseAsync(
        HttpRequest request, Manifest collection, ManifestFile file)
    {
        CancellationToken aborted = request.HttpContext.RequestAborted;
        foreach ((string extension, string coding) in Codings)
        {
            if (file.Path.EndsWith(extension, StringComparison.Ordinal) && file.Path[..^extension.Length] is var inner
                && Array.Exists(Parts, part => inner.EndsWith(part, StringComparison.Ordinal))
                && await collection.FindAsync(inner, aborted) is null)
                return (file with { ContentType = FileTypes.Find(inner) ?? "application/octet-stream" }, coding);

            if (request.Headers.Range.Count == 0 && Accepts(request, coding)
                && await collection.FindAsync(file.Path + extension, aborted) is { } smaller)
                return (smaller with { ContentType = file.ContentType }, coding);
        }

        return (file, null);
    }

    private static bool Accepts(HttpRequest request, string coding) => request.GetTypedHeaders().AcceptEncoding
        .Any(accepted => accepted.Quality is not 0 && accepted.Value.Equals(coding, StringComparison.OrdinalIgnoreCase));
}
