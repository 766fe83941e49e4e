using Azure;
using Azure.Storage.Blobs;
using Walrus.Storage.Bookmarks;

namespace Walrus.Storage.Azure.Slivers;

/// <summary>A bookmark that is stored in a blob next to a store's slivers.</summary>
/// <param name="container">The store's container.</param>
/// <param name="prefix">The prefix of the store's blob names.</param>
internal sealed class AzureLedgerBookmark(BlobContainerClient container, string prefix) : ILedgerBookmark
{
    private readonly BlobClient _blob = container.GetBlobClient(prefix + "ledger");

    /// <inheritdoc/>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            return (await _blob.DownloadContentAsync(cancellationToken)).Value.Content.ToMemory();
        }
        catch (RequestFailedException ex) when (ex.Status == 404)
        {
            return null;
        }
        catch (Exception ex) when (AzureErrors.IsFailure(ex))
        {
            throw AzureErrors.Unreachable(_blob.Uri, ex);
        }
    }

    /// <inheritdoc/>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> place, CancellationToken cancellationToken = default)
    {
        try
        {
            await _blob.UploadAsync(BinaryData.FromBytes(place), overwrite: true, cancellationToken);
        }
        catch (Exception ex) when (AzureErrors.IsFailure(ex))
        {
            throw AzureErrors.Unreachable(_blob.Uri, ex);
        }
    }
}
