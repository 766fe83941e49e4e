using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers;

/// <summary>Stores each entry as one Azure blob with a log record header and the payload. Service errors are not translated.</summary>
internal sealed class AzureEntries(BlobContainerClient container, AzureNames names, Guid storeId)
{
    private readonly uint _seed = LogFormat.SeedOf(storeId);

    /// <summary>Creates an entry, unless it already exists.</summary>
    /// <returns>The entry's ETag, or null if it already exists.</returns>
    public async Task<ETag?> CreateAsync(EntryKey key, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken)
    {
        using var bytes = new PooledPayload(LogRecordHeader.Length, payload.Length);
        payload.CopyTo(bytes.Memory);
        new LogRecordHeader(LogRecordKind.Put, key, payload.Length, Checksum.Of(payload.Span), default, default)
            .Write(bytes.Whole.Span, _seed);
        try
        {
            return await UploadAsync(key, bytes.Whole, new BlobRequestConditions { IfNoneMatch = ETag.All }, cancellationToken);
        }
        catch (RequestFailedException ex) when (AzureErrors.IsConditionNotMet(ex))
        {
            return null;
        }
    }

    /// <summary>Returns the length and ETag of an existing entry.</summary>
    public async Task<AzureHeld> DescribeAsync(EntryKey key, CancellationToken cancellationToken)
    {
        BlobProperties properties = (await Blob(key).GetPropertiesAsync(cancellationToken: cancellationToken)).Value;
        return AzureHeld.Of(properties.ContentLength, properties.ETag);
    }

    /// <summary>Reads an entry. Returns null if it is missing, incomplete, damaged or not the expected entry.</summary>
    public async Task<PooledPayload?> ReadAsync(EntryKey key, int length, CancellationToken cancellationToken)
    {
        var bytes = new PooledPayload(LogRecordHeader.Length, length);
        try
        {
            using BlobDownloadStreamingResult result = await Blob(key).DownloadStreamingAsync(cancellationToken: cancellationToken);
            int read = await result.Content.ReadAtLeastAsync(bytes.Whole, bytes.Whole.Length, throwOnEndOfStream: false, cancellationToken);
            if (read == bytes.Whole.Length && await result.Content.ReadAsync(new byte[1], cancellationToken) == 0 && IsEntry(bytes, key))
                return bytes;
        }
        catch (RequestFailedException ex) when (ex.Status == 404)
        {
            // Another caller has deleted the entry.
        }
        catch
        {
            bytes.Dispose();
            throw;
        }
        bytes.Dispose();
        return null;
    }

    /// <summary>Deletes an entry. If an ETag is given, the entry is deleted only if it still matches.</summary>
    public async Task DeleteAsync(EntryKey key, ETag? tag, CancellationToken cancellationToken)
    {
        try
        {
            await Blob(key)
                .DeleteIfExistsAsync(conditions: new BlobRequestConditions { IfMatch = tag }, cancellationToken: cancellationToken);
        }
        catch (RequestFailedException ex) when (ex.Status == 412)
        {
            // The entry has been replaced in the meantime.
        }
    }

    /// <summary>Flips bits in one byte of the payload, if the entry still has this ETag.</summary>
    public async Task<ETag> FlipAsync(EntryKey key, ETag tag, int index, byte mask, CancellationToken cancellationToken)
    {
        byte[] bytes = (await Blob(key).DownloadContentAsync(cancellationToken)).Value.Content.ToArray();
        bytes[LogRecordHeader.Length + index] ^= mask;
        return await UploadAsync(key, bytes, new BlobRequestConditions { IfMatch = tag }, cancellationToken);
    }

    private BlobClient Blob(EntryKey key) => container.GetBlobClient(names.Entry(key));

    private async Task<ETag> UploadAsync(
        EntryKey key, ReadOnlyMemory<byte> bytes, BlobRequestConditions conditions, CancellationToken cancellationToken)
    {
        // Upload in a single request, so that the write is atomic.
        var options = new BlobUploadOptions
        {
            Conditions = conditions,
            TransferOptions = new Azure.Storage.StorageTransferOptions
            {
                InitialTransferSize = SliverStoreLimits.PayloadBytesMax + LogRecordHeader.Length,
            },
        };
        using Stream stream = BinaryData.FromBytes(bytes).ToStream();
        return (await Blob(key).UploadAsync(stream, options, cancellationToken)).Value.ETag;
    }

    private bool IsEntry(PooledPayload bytes, EntryKey key) =>
        LogRecordHeader.TryRead(bytes.Whole.Span, _seed, default, out LogRecordHeader header)
        && header.Kind == LogRecordKind.Put && header.Key == key && header.PayloadLength == bytes.Memory.Length
        && Checksum.Of(bytes.Memory.Span) == header.PayloadChecksum;
}
