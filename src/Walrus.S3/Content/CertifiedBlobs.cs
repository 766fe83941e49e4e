using Walrus.Client.Reading;
using Walrus.Client.S3;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Blobs;
using Walrus.Runtime.Http;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.S3.Content;

/// <summary>Lists and reads the certified blobs of every account, for a complete backup.</summary>
internal sealed class CertifiedBlobs(LedgerReplica replica, BlobServices blobs)
{
    private const int BlobsPerPage = 1000;

    private readonly Aggregator _aggregator = blobs.Aggregator.WithoutSizeLimit();

    /// <summary>Lists the next page, in the order of the ids.</summary>
    public async Task<S3CertifiedBody[]> ListAsync(BlobId? after, CancellationToken cancellationToken)
    {
        await replica.RequireKnownBlocksAsync(cancellationToken);
        return replica.Read(machine => machine.CertifiedBlobs(after, BlobsPerPage)
            .Select(blob => new S3CertifiedBody(blob, machine.EncodingOf(blob), long.CreateSaturating(machine.FindSize(blob) ?? 0)))
            .ToArray());
    }

    /// <summary>Copies a blob. Its errors tell a blob that is gone or unreadable from a server that can read none just now.</summary>
    public async Task CopyAsync(
        BlobId blob, bool isVerified, Action<long> announceLength, Stream destination, CancellationToken cancellationToken)
    {
        Aggregator aggregator = isVerified ? _aggregator : _aggregator.WithoutVerification();
        try
        {
            VerifiedBlobMetadata metadata = await aggregator.FindAsync(blob, cancellationToken);
            announceLength(metadata.UnencodedLength);
            if (metadata.UnencodedLength == 0)
                return;

            // The backup computes the id itself, so this reads a range, which gets no check of the encoding.
            ByteRange whole = new(0, metadata.UnencodedLength);
            await using BlobRead read = await aggregator.OpenAsync(metadata, whole, ConsistencyCheck.Default, cancellationToken);
            await read.CopyToAsync(destination, cancellationToken);
        }
        catch (RefusalException refusal) when (refusal.StatusCode == 404)
        {
            throw S3Exception.NoSuchKey(blob.ToString());
        }
        catch (RefusalException refusal) when (refusal.StatusCode == 451)
        {
            throw new S3Exception(refusal.StatusCode, S3RunBody.Blocked, "The blob is blocked.");
        }
        catch (BlobUnavailableException exception)
        {
            throw new S3Exception(503, S3RunBody.Unreadable, exception.Message);
        }
        catch (InconsistentBlobException exception)
        {
            throw new S3Exception(409, S3RunBody.Inconsistent, exception.Message);
        }
    }
}
