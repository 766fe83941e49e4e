using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers;

/// <summary>The blob that holds a store's random id.</summary>
internal sealed class AzureIdentity(BlobClient blob)
{
    /// <summary>Returns the existing id, or creates one. If several processes race to create it, one of them wins.</summary>
    public async Task<Guid> FindOrCreateAsync(Func<Guid> newId, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                byte[] bytes = (await blob.DownloadContentAsync(cancellationToken)).Value.Content.ToArray();
                return LogFormat.TryRead(bytes, blob.Name, number: 0, out Guid storeId)
                    ? storeId
                    : throw new StorageFormatException($"{blob.Name} is not the identity of a sliver store.");
            }
            catch (RequestFailedException ex) when (ex.Status == 404)
            {
                await TryCreateAsync(newId(), cancellationToken);
            }
        }
    }

    /// <summary>Replaces the id.</summary>
    public Task ReplaceAsync(Guid storeId, CancellationToken cancellationToken) =>
        blob.UploadAsync(BinaryData.FromBytes(LogFormat.Header(storeId, number: 0)), overwrite: true, cancellationToken);

    private async Task TryCreateAsync(Guid storeId, CancellationToken cancellationToken)
    {
        try
        {
            var options = new BlobUploadOptions { Conditions = new BlobRequestConditions { IfNoneMatch = ETag.All } };
            await blob.UploadAsync(BinaryData.FromBytes(LogFormat.Header(storeId, number: 0)), options, cancellationToken);
        }
        catch (RequestFailedException ex) when (AzureErrors.IsConditionNotMet(ex))
        {
            // Another process created the blob first, so the next read returns its id.
        }
    }
}
