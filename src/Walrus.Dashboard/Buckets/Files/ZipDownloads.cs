using System.IO.Compression;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client.S3;
using Walrus.Client.Text;

namespace Walrus.Dashboard.Buckets.Files;

/// <summary>Streams files and folders to the browser as a ZIP archive, using the viewer's key. Each link can be used once.</summary>
internal sealed partial class ZipDownloads(ILogger<ZipDownloads> logger)
{
    private const string Route = "bucket-downloads", MissingList = "MISSING FILES.txt";

    private readonly TokenTable<Download> _prepared = new(TimeSpan.FromMinutes(1));

    public static void Map(IEndpointRouteBuilder routes) => routes.MapGet(
        $"/{Route}/{{token}}",
        static (string token, HttpContext http) => http.RequestServices.GetRequiredService<ZipDownloads>().SendAsync(token, http));

    /// <summary>Returns a safe entry name that cannot escape the folder into which the archive is extracted.</summary>
    public static string ToEntryName(string path)
    {
        IEnumerable<string> segments = path.TrimEnd('/').Split('/')
            .Select(static segment => segment.Trim('.', ' ') is "" ? "_" : segment.Visible().Replace('\\', '_').Replace(':', '_'));
        return string.Join('/', segments) + (path.EndsWith('/') ? "/" : "");
    }

    /// <summary>Returns the link, relative to the dashboard's root. The keys are in the folder <paramref name="prefix"/>.</summary>
    public string Prepare(BucketClient bucket, string prefix, string[] keys) => $"{Route}/{_prepared.Add(new(bucket, prefix, keys))}";

    private static async Task WriteAsync(Download download, ZipArchive archive, CancellationToken cancellationToken)
    {
        HashSet<string> names = [MissingList];
        StringBuilder missing = new();
        await foreach (BucketEntry[] page in download.Bucket.ExpandAsync(download.Keys, hasVersions: false, cancellationToken))
        {
            foreach (BucketEntry entry in page)
            {
                string wanted = ToEntryName(entry.Key[download.Prefix.Length..]), name = wanted;
                for (int copy = 2; !names.Add(name); copy++)
                    name = $"{wanted.TrimEnd('/')} ({copy})";
                try
                {
                    await download.Bucket.DownloadAsync(entry.Key, modified => OpenAsync(name, modified), cancellationToken);
                }
                catch (S3ClientException ex) when (ex.Code is "NoSuchKey" or "AccessDenied" or "InvalidRequest")
                {
                    missing.Append(entry.Key.Visible()).Append(": ").AppendLine(ex.Message.Visible());
                }
            }
        }

        if (missing.Length == 0)
            return;
        await using Stream list = await OpenAsync(MissingList, modified: null);
        await list.WriteAsync(Encoding.UTF8.GetBytes($"{missing}"), cancellationToken);

        Task<Stream> OpenAsync(string name, DateTimeOffset? modified)
        {
            ZipArchiveEntry entry = archive.CreateEntry(name, CompressionLevel.NoCompression);
            entry.LastWriteTime = modified ?? entry.LastWriteTime;
            return entry.OpenAsync(cancellationToken);
        }
    }

    private async Task SendAsync(string token, HttpContext http)
    {
        if (_prepared.Remove(token) is not { } download)
        {
            http.Response.StatusCode = StatusCodes.Status410Gone;
            await Results.Text("This link has expired. Start the download again.").ExecuteAsync(http);
            return;
        }

        http.Response.ContentType = "application/zip";
        http.Response.Headers.CacheControl = "no-store";
        http.Response.Headers.ContentDisposition = $"attachment; filename*=UTF-8''{Uri.EscapeDataString(download.Name)}.zip";
        try
        {
            // Dispose only on success. Disposing writes the central directory, which would make a truncated archive look complete.
            ZipArchive archive = await ZipArchive.CreateAsync(
                http.Response.BodyWriter.AsStream(), ZipArchiveMode.Create, leaveOpen: true, entryNameEncoding: null, http.RequestAborted);
            await WriteAsync(download, archive, http.RequestAborted);
            await archive.DisposeAsync();
        }
        catch (S3ClientException exception)
        {
            LogFailure(download.Bucket.Name, exception.Message);
            http.Abort();
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "A ZIP download from the bucket {Bucket} failed: {Reason}")]
    private partial void LogFailure(string bucket, string reason);

    private sealed record Download(BucketClient Bucket, string Prefix, string[] Keys)
    {
        /// <summary>The archive's name, which is the name of the only entry or otherwise of the folder.</summary>
        public string Name =>
            (Keys is [string one] ? one : Prefix).Split('/').LastOrDefault(static part => part is not "")?.Visible() ?? Bucket.Name;
    }
}
