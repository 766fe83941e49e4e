using System.Text.Json;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Copies a storage account to a folder and back: <c>KIND/CONTAINER/NAME</c>, where the kind of a blob is <c>Append</c> or <c>Block</c>.
/// The Azure metadata of a blob is in a JSON file beside it.
/// </summary>
internal static class CloudCopy
{
    private const string MetadataSuffix = ".metadata.json";

    public static async Task SaveAsync(string connection, string folder)
    {
        BlobServiceClient account = new(connection);
        await foreach (BlobContainerItem container in account.GetBlobContainersAsync())
        {
            BlobContainerClient blobs = account.GetBlobContainerClient(container.Name);
            await foreach (BlobItem blob in blobs.GetBlobsAsync(BlobTraits.Metadata, BlobStates.None, prefix: null, default))
            {
                string file = Path.Combine(folder, $"{blob.Properties.BlobType}", container.Name, blob.Name);
                Directory.CreateDirectory(Path.GetDirectoryName(file)!);
                await blobs.GetBlobClient(blob.Name).DownloadToAsync(file);
                if (blob.Metadata.Count > 0)
                    await File.WriteAllTextAsync(file + MetadataSuffix, JsonSerializer.Serialize(blob.Metadata));
            }
        }
    }

    public static async Task LoadAsync(string folder, string connection)
    {
        BlobServiceClient account = new(connection);
        IEnumerable<string> files = Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories);
        foreach (string file in files.Where(static file => !file.EndsWith(MetadataSuffix, StringComparison.Ordinal)))
        {
            string[] parts = Path.GetRelativePath(folder, file).Split(Path.DirectorySeparatorChar, 3);
            BlobContainerClient container = account.GetBlobContainerClient(parts[1]);
            await container.CreateIfNotExistsAsync();
            await using FileStream bytes = File.OpenRead(file);
            if (parts[0] == nameof(BlobType.Append))
                await AppendAsync(container.GetAppendBlobClient(parts[2]), bytes);
            else
                await container.GetBlobClient(parts[2]).UploadAsync(bytes);
            if (File.Exists(file + MetadataSuffix))
                await container.GetBlobClient(parts[2]).SetMetadataAsync(ReadMetadata(file + MetadataSuffix));
        }
    }

    private static Dictionary<string, string> ReadMetadata(string file) =>
        JsonSerializer.Deserialize<Dictionary<string, string>>(File.ReadAllText(file))!;

    private static async Task AppendAsync(AppendBlobClient blob, Stream bytes)
    {
        await blob.CreateAsync();
        await blob.AppendBlockAsync(bytes);
    }
}
